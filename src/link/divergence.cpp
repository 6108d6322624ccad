#include "jackdaw/link/divergence.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "jackdaw/link/batch_fetch.hpp"
#include "jackdaw/link/fetch_state.hpp"
#include "jackdaw/protocol/record_reader.hpp"

namespace jackdaw::link {
namespace {

// Long enough for the source's brokers to learn of a new leader.
constexpr duration outdated_leader_timeout = std::chrono::seconds(30);
constexpr std::size_t compared_tail_bytes_max = 128 << 20;

std::optional<protocol::batch_view> first_tail_batch(bytes_view records) {
  const auto found = protocol::batch_iterator(records).next();
  return found ? *found : std::nullopt;
}

bool is_same_field(const std::optional<bytes_view>& a, const std::optional<bytes_view>& b) {
  return a && b ? same_bytes(*a, *b) : !a && !b;
}

// Compaction changes a batch's CRC, but not the records that remain.
tail_match compare_common_records(const protocol::batch_view& mirror, const protocol::batch_view& source) {
  protocol::record_reader ours;
  protocol::record_reader theirs;
  ours.limit_unpacked(compared_tail_bytes_max);
  theirs.limit_unpacked(compared_tail_bytes_max);
  if (!ours.open(mirror) || !theirs.open(source)) return tail_match::unknown;
  const auto advance = [](protocol::record_reader& reader, protocol::record_view& record) {
    const auto found = reader.next(record);
    return found && *found;
  };
  auto match = tail_match::unknown;
  protocol::record_view a;
  protocol::record_view b;
  for (bool has_both = advance(ours, a) && advance(theirs, b); has_both;) {
    if (a.offset != b.offset) {
      has_both = a.offset < b.offset ? advance(ours, a) : advance(theirs, b);
      continue;
    }
    if (mirror.producer_id() != source.producer_id() || a.timestamp != b.timestamp || !is_same_field(a.key, b.key) ||
        !is_same_field(a.value, b.value))
      return tail_match::different;
    match = tail_match::same;
    has_both = advance(ours, a) && advance(theirs, b);
  }
  return match;
}

const protocol::fetch_response::partition_data* find_tail_row(const tail_check& check,
                                                              const protocol::fetch_response& response) {
  for (const auto& entry : response.responses) {
    if (entry.topic_id.is_zero() ? entry.topic != check.topic : entry.topic_id != check.topic_id) continue;
    for (const auto& data : entry.partitions) {
      if (data.partition_index == check.key.partition) return &data;
    }
  }
  return nullptr;
}

}  // namespace

protocol::fetch_request tail_request(std::span<const tail_check> checks, std::int32_t max_bytes,
                                     std::int32_t partition_max_bytes) {
  const auto position_of = [](const tail_check& c) {
    return batch_position{c.topic, c.topic_id, c.key.partition, c.source_epoch, c.mirror_end - 1};
  };
  return batch_fetch_request(checks, position_of, max_bytes, partition_max_bytes);
}

result<std::optional<bytes_view>> source_tail(const tail_check& check, const protocol::fetch_response& response) {
  using found = std::optional<bytes_view>;
  if (response.error_code != protocol::error_code::none)
    return fail(errc::closed, source_error("Fetch", response.error_code));
  const auto* data = find_tail_row(check, response);
  if (data == nullptr) return found();
  if (data->error_code == protocol::error_code::offset_out_of_range) return found(bytes_view());
  if (data->error_code != protocol::error_code::none)
    return fail(errc::closed, source_error("Fetch", data->error_code));
  if (const auto batch = first_tail_batch(data->records ? data->records->bytes() : bytes_view()))
    return found(batch->bytes());
  if (data->high_watermark >= check.mirror_end) return found();
  if (check.diverges_at != no_offset) return found(bytes_view());
  return fail(errc::closed, "the source's high watermark is below the mirror's end offset");
}

result<tail_match> compare_tails(bytes_view mirror, bytes_view source, leader_epoch fork_epoch) {
  const auto ours = first_tail_batch(mirror);
  const auto theirs = first_tail_batch(source);
  if (!ours || !theirs) return tail_match::unknown;
  if (!protocol::validate(*ours) || !protocol::validate(*theirs))
    return fail(errc::corrupt, "a batch at the mirror's end offset is corrupt");
  // The link writes empty batches of its own.
  if (ours->record_count() == 0 || theirs->base_offset() > ours->last_offset()) return tail_match::unknown;
  // A higher epoch shows a replaced batch, even if a producer's retry has the same records. Below the fork epoch, it
  // does not: the source copied that batch from here, and raised a missing or decreased epoch.
  if (theirs->leader_epoch() > ours->leader_epoch() && theirs->leader_epoch() >= fork_epoch)
    return tail_match::different;
  if (theirs->base_offset() == ours->base_offset() && theirs->crc() == ours->crc()) return tail_match::same;
  // The link may have replaced an empty marker, which another replica of the source still has in full.
  if (ours->is_control() && theirs->is_control() && ours->producer_id() == theirs->producer_id())
    return tail_match::unknown;
  return compare_common_records(*ours, *theirs);
}

bool fetch_state::needs_tail_check(const mirror_key& key, partition& p, const row& data, fetch_effects& out) {
  const auto& broker = brokers_.at(p.session);
  const auto& point = broker.session.partitions().at(key);
  const auto& mirror = *p.position;
  const auto diverges_at = std::max(data.diverging_epoch.end_offset, no_offset);
  const bool is_validated = broker.validates_epochs && point.last_epoch >= leader_epoch{0};
  const bool has_common_records =
      point.from == mirror.log_end && point.from > std::max(mirror.log_start, p.source_start);
  const verified_source here{p.session, broker.connection, point.source_epoch};
  // An accepted epoch is no proof: an earlier leader may have raised it, and some sources ignore the field.
  const bool is_compared = is_validated ? p.epochs.compared_in == point.source_epoch : p.epochs.verified_in == here;
  if (diverges_at == no_offset && (is_compared || !has_common_records)) {
    p.epochs.compared_in = point.source_epoch;
    p.epochs.verified_in = here;
    p.epochs.shorter_since.reset();
    return false;
  }
  const auto& source = topics_.at(key.topic).source;
  out.tails.push_back({key, source.name, source.id, mirror.log_end, point.source_epoch, diverges_at,
                       is_validated && diverges_at == no_offset, p.session});
  out.record_bytes += data.records ? data.records->size : 0;
  p.is_confirmed = false;
  return true;
}

void fetch_state::on_tail(const tail_check& check, const result<tail_match>& compared, fetch_effects& out,
                          time_point now) {
  // A quota or tiered storage can withhold the batch. That must not block a partition whose epoch is valid.
  const bool is_withheld = !compared && compared.error().code == errc::timed_out && check.is_epoch_accepted;
  const auto match = is_withheld ? result<tail_match>(tail_match::unknown) : compared;
  auto* p = find(check.key);
  if (p == nullptr || !topics_.at(check.key.topic).source.is_active) return;
  if (!match || !p->position || p->position->log_end != check.mirror_end) {
    needs_metadata_ = true;
    return fail(check.key, *p, match ? std::string() : match.error().detail, now);
  }
  const bool is_reported = check.diverges_at != no_offset;
  if (*match == tail_match::different || (is_reported && *match == tail_match::unknown)) {
    const auto detail =
        is_reported ? fmt::format("partition {}: the source lost records from offset {} on; the mirror ends at {}",
                                  check.key.partition.value(), check.diverges_at.value(), check.mirror_end.value())
                    : fmt::format("partition {}: the source has replaced records before the mirror's end offset {}",
                                  check.key.partition.value(), check.mirror_end.value());
    out.stops.emplace(check.key.topic, mirror_stop{metadata::mirror_state::source_truncated, detail});
    return fail(check.key, *p, detail, now);
  }
  p->epochs.compared_in = check.source_epoch;
  if (is_reported) p->epochs.unknown_at_source = p->position->last_epoch;
  // The source does not repeat the ignored response unless the partition joins the session again.
  leave_session(check.key, *p);
  place(check.key, *p);
  if (const auto broker = brokers_.find(check.broker); broker != brokers_.end())
    p->epochs.verified_in = verified_source{check.broker, broker->second.connection, check.source_epoch};
}

bool fetch_state::is_range_inconclusive(partition& p, const fetch_point& fetched, offset start, offset end,
                                        time_point now) {
  if (start < offset{0} || end < start) return false;
  const auto& mirror = *p.position;
  // Kafka also returns OFFSET_OUT_OF_RANGE for an epoch that it does not know, as in a log of message format v1.
  if (fetched.last_epoch >= leader_epoch{0} && start <= fetched.from && fetched.from <= end)
    p.epochs.unknown_at_source = fetched.last_epoch;
  // Either the source's epochs have decreased, or this leader has been replaced and lacks the newer records.
  const bool may_be_outdated = fetched.source_epoch >= leader_epoch{0} && fetched.source_epoch < mirror.last_epoch &&
                               !p.epochs.was_raised(mirror);
  if (end >= mirror.log_end || !may_be_outdated) return false;
  if (!p.epochs.shorter_since) p.epochs.shorter_since = now;
  if (now - *p.epochs.shorter_since >= outdated_leader_timeout) return false;
  p.error = fmt::format("the source's leader epoch {} is below the mirror's last one, {}, and its log is shorter",
                        fetched.source_epoch.value(), mirror.last_epoch.value());
  needs_metadata_ = true;
  return true;
}

}  // namespace jackdaw::link
