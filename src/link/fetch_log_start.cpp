// Confirms a source's log start offset before the mirror deletes or skips any record.
#include <fmt/format.h>

#include <algorithm>
#include <tuple>

#include "jackdaw/link/batch_fetch.hpp"
#include "jackdaw/link/fetch_state.hpp"

namespace jackdaw::link {
namespace {

// For offsets that block no partition. Each check delays the next Fetch by two round trips.
constexpr duration start_check_interval = std::chrono::milliseconds(250);
// Long enough for the source's brokers to learn of a new leader.
constexpr duration lower_epoch_timeout = std::chrono::seconds(30);

bool is_current_leader(const start_check& check, const source_metadata& metadata) {
  const auto* topic = metadata.find(check.topic);
  const auto index = static_cast<std::size_t>(check.key.partition.value());
  if (topic == nullptr || !topic->is_usable() || !topic->may_be(check.topic_id) || index >= topic->partitions.size())
    return false;
  return topic->partitions[index].leader == check.source.leader && topic->partitions[index].epoch == check.source.epoch;
}

// -1 if the entry shows nothing.
offset start_shown_by(const start_check& check, const protocol::fetch_response::partition_data& data) {
  if (data.error_code == protocol::error_code::offset_out_of_range && check.fetch_offset < check.reported.start)
    return check.reported.start;
  if (data.error_code != protocol::error_code::none || data.log_start_offset > data.high_watermark) return no_offset;
  return std::clamp(data.log_start_offset, no_offset, check.reported.start);
}

}  // namespace

protocol::fetch_request start_request(std::span<const start_check> checks, std::int32_t max_bytes) {
  const auto position_of = [](const start_check& c) {
    return batch_position{c.topic, c.topic_id, c.key.partition, c.source.epoch, c.fetch_offset};
  };
  return batch_fetch_request(checks, position_of, max_bytes, max_bytes);
}

std::vector<const protocol::fetch_response::partition_data*> current_leader_entries(
    std::span<const start_check> checks, const protocol::fetch_response& response, const source_metadata& metadata) {
  using entry_ptr = const protocol::fetch_response::partition_data*;
  std::vector<entry_ptr> out(checks.size());
  if (response.error_code != protocol::error_code::none) return out;
  // A response has either topic IDs or names.
  std::map<std::tuple<uuid, std::string_view, partition_id>, entry_ptr> entries;
  for (const auto& topic : response.responses) {
    const auto name = topic.topic_id.is_zero() ? std::string_view(topic.topic) : std::string_view();
    for (const auto& data : topic.partitions) entries[{topic.topic_id, name, data.partition_index}] = &data;
  }
  for (std::size_t i = 0; i < checks.size(); ++i) {
    const auto& check = checks[i];
    auto found = entries.find({check.topic_id, std::string_view(), check.key.partition});
    if (found == entries.end()) found = entries.find({uuid{}, std::string_view(check.topic), check.key.partition});
    if (found != entries.end() && is_current_leader(check, metadata)) out[i] = found->second;
  }
  return out;
}

void fetch_state::report_start(const mirror_key& key, partition& p, const reported_start& reported) {
  // The mirror has already deleted the records below its own log start offset.
  p.source_start = std::max(p.source_start, std::min(reported.start, p.position->log_start));
  p.starts.unconfirmed = reported.start > p.source_start ? std::optional(reported) : std::nullopt;
  if (p.starts.unconfirmed) unconfirmed_starts_.insert(key);
}

bool fetch_state::waits_for_start(const mirror_key& key, partition& p, const row& data, time_point now) {
  const offset end = p.position->log_end;
  if (end <= std::max(p.position->log_start, p.source_start) || data.log_start_offset < end ||
      data.log_start_offset > data.high_watermark || data.diverging_epoch.end_offset >= offset{0})
    return false;
  report_start(key, p, {end, data.high_watermark, true});
  p.is_confirmed = false;
  back_off(key, p, std::chrono::milliseconds(20), now);
  return true;
}

std::vector<start_check> fetch_state::take_start_checks(broker_id leader, time_point now) {
  std::vector<start_check> checks;
  const bool is_due = now - brokers_.at(leader).starts_checked_at >= start_check_interval;
  std::erase_if(unconfirmed_starts_, [&](const mirror_key& key) {
    const auto* p = find(key);
    if (p == nullptr || !p->starts.unconfirmed || !topics_.at(key.topic).source.is_active) return true;
    const auto& reported = *p->starts.unconfirmed;
    if (p->source.leader != leader || !(is_due || reported.is_blocking)) return false;
    // A Fetch at the high watermark returns few records, and stays in range while the log start offset moves.
    const offset at = p->starts.is_omitted_in_fetch ? reported.start - 1 : reported.high_watermark;
    const auto& source = topics_.at(key.topic).source;
    checks.push_back({key, source.name, source.id, p->source, reported, at});
    return false;
  });
  return checks;
}

bool fetch_state::has_lower_epoch(const start_check& check, partition& p, fetch_effects& out, time_point now) {
  auto& starts = p.starts;
  if (check.source.epoch < leader_epoch{0} || check.source.epoch >= starts.highest_epoch) return false;
  if (!starts.lower_epoch_since) starts.lower_epoch_since = now;
  if (now - *starts.lower_epoch_since < lower_epoch_timeout) return true;
  // Neither a topic ID nor a common record can show that this is still the same log.
  const auto& mirror = *p.position;
  if (check.topic_id.is_zero() && mirror.log_start < mirror.log_end && check.reported.start >= mirror.log_end) {
    const auto detail = fmt::format(
        "partition {}: the source's leader epoch decreased from {} to {}, and it has none of the mirror's records",
        check.key.partition.value(), starts.highest_epoch.value(), check.source.epoch.value());
    out.stops.emplace(check.key.topic, mirror_stop{metadata::mirror_state::source_recreated, detail});
    return true;
  }
  starts.highest_epoch = check.source.epoch;
  starts.lower_epoch_since.reset();
  return false;
}

void fetch_state::on_start(const start_check& check, const row* data, const metadata::mirror_skips& stored,
                           fetch_effects& out, time_point now) {
  // The interval starts after the check. Otherwise every Fetch from a distant source would be followed by one.
  if (const auto leader = brokers_.find(check.source.leader); leader != brokers_.end() && !check.reported.is_blocking)
    leader->second.starts_checked_at = now;
  auto* p = find(check.key);
  if (p == nullptr || !p->position || !topics_.at(check.key.topic).source.is_active) return;
  const bool is_usable = data != nullptr && !has_lower_epoch(check, *p, out, now);
  const offset start = is_usable ? start_shown_by(check, *data) : no_offset;
  const bool is_out_of_range = is_usable && data->error_code == protocol::error_code::offset_out_of_range;
  if (is_usable && data->error_code == protocol::error_code::none)
    p->starts.is_omitted_in_fetch = data->log_start_offset < offset{0};
  // An idle fetch session does not repeat the offset, so it is kept until a check has a result.
  if (p->starts.unconfirmed == check.reported && (start != no_offset || is_out_of_range || check.reported.is_blocking))
    p->starts.unconfirmed.reset();
  if (start <= p->source_start) {
    if (check.reported.is_blocking && check.reported.start > p->source_start)
      p->error = fmt::format("the source's leader has not confirmed log start offset {}", check.reported.start.value());
    return;
  }
  if (start > p->fetch_offset()) return on_later_start(check.key, *p, start, stored, now);
  p->source_start = start;
  schedule(check.key, *p, now);
  place(check.key, *p);
}

}  // namespace jackdaw::link
