#include "copy_fetcher.hpp"

#include <algorithm>

#include "context/calls.hpp"
#include "jackdaw/controller/cordon.hpp"
#include "jackdaw/log/lost_start.hpp"
#include "jackdaw/protocol/messages/fetch.hpp"
#include "jackdaw/protocol/removal_mark.hpp"
#include "partitions/partition.hpp"

namespace jackdaw::broker {
namespace {

constexpr broker_id bucket_source{-1};
constexpr std::uint32_t copy_fetch_bytes = 1 << 20;
constexpr duration copy_fetch_timeout = std::chrono::seconds(10);
constexpr std::int64_t sampled_offsets = 16;
constexpr offset never{INT64_MAX};

std::string name_of_source(broker_id source) {
  return source == bucket_source ? "the object store" : "broker " + std::to_string(source.value());
}

std::string name_with_error(broker_id source, const std::string& error) {
  return name_of_source(source) + (error.empty() ? "" : " (" + error + ')');
}

// Without a leader epoch, because the batches show whether the source's log is the same there.
protocol::fetch_request fetch_for_copy(const partition_key& key, offset from) {
  protocol::fetch_request request;
  request.replica_state.replica_id = broker_id{-2};
  request.session_epoch = -1;
  request.max_bytes = copy_fetch_bytes;
  auto& topic = request.topics.emplace_back();
  topic.topic_id = key.topic_id;
  auto& entry = topic.partitions.emplace_back();
  entry.partition = key.partition;
  entry.current_leader_epoch = leader_epoch{-1};
  entry.fetch_offset = from;
  entry.partition_max_bytes = copy_fetch_bytes;
  return request;
}

// For a response without records.
std::optional<offset> where_batches_resume(const protocol::fetch_response::partition_data& entry, offset from) {
  using enum protocol::error_code;
  switch (entry.error_code) {
    case none: return never;
    case offset_out_of_range: return from < entry.log_start_offset ? entry.log_start_offset : never;
    case offset_moved_to_tiered_storage: return entry.last_stable_offset;
    case corrupt_message:
      return entry.high_watermark == no_offset ? std::optional(entry.last_stable_offset) : std::nullopt;
    default: return std::nullopt;
  }
}

std::optional<offset> end_of_first_batch(bytes_view records) {
  const auto first = protocol::batch_iterator(records).next();
  return first && *first && protocol::validate(**first) ? std::optional((*first)->next_offset()) : std::nullopt;
}

// Also if the local log cannot be read there.
task<bool> may_have_records(shard_context& shard, partition* p, log::offset_range offsets) {
  auto found = p->read_checked(std::max(offsets.first, p->log().local_log_start_offset()), 1, offsets.end, true);
  if (!found || !found->cold) co_return !found || !found->slice.empty();
  const auto slice = co_await on_worker(shard, work_class::read, [&] { return found->cold->run(); });
  co_return !slice || !slice->empty() || slice->damaged_at != no_offset;
}

}  // namespace

std::vector<broker_id> copy_fetcher::other_replicas(const partition& p, bool only_in_sync) const {
  const auto* state = shard_.image->find_partition(p.topic_id(), p.name().partition);
  if (state == nullptr) return {};
  std::vector<broker_id> others(state->isr.begin(), state->isr.end());
  for (const auto id : state->replicas) {
    if (!only_in_sync && !state->isr.contains(id)) others.push_back(id);
  }
  std::erase_if(others, [&](broker_id id) {
    const auto* broker = shard_.image->find_broker(id);
    const bool is_given_up = broker == nullptr || (broker->fenced && controller::is_cordoned(*shard_.image, id));
    return id == shard_.node_id() || (is_given_up && state->removing_replicas.contains(id));
  });
  return others;
}

task<copy_fetcher::response> copy_fetcher::read_replica(const log_lease* lease, broker_id replica, offset from) {
  using protocol::error_code;
  const auto* broker = shard_.image->find_broker(replica);
  if (broker == nullptr || broker->fenced) co_return response{};
  const auto request = fetch_for_copy((*lease)->key(), from);
  const auto fetched = co_await call(shard_, to_other_broker(replica), request, shard_.now.steady + copy_fetch_timeout);
  if (!fetched || fetched->body.responses.size() != 1 || fetched->body.responses[0].partitions.size() != 1)
    co_return response{};
  const auto& entry = fetched->body.responses[0].partitions[0];
  const bool is_tiered = entry.error_code == error_code::offset_moved_to_tiered_storage;
  response out;
  out.is_corrupt = entry.error_code == error_code::corrupt_message;
  out.is_out_of_range = entry.error_code == error_code::offset_out_of_range;
  out.is_conclusive = is_tiered || out.is_corrupt || out.is_out_of_range || entry.error_code == error_code::none;
  // The source drops a read that has become outdated.
  const bool is_empty = !entry.records || entry.records->bytes().empty();
  if (entry.error_code == error_code::none && is_empty && from < entry.high_watermark) out.is_conclusive = false;
  out.log_start = entry.log_start_offset;
  out.local_start = is_tiered ? entry.last_stable_offset : entry.log_start_offset;
  if (entry.error_code != error_code::none) out.error = protocol::name_of(entry.error_code);
  if (is_empty || entry.error_code != error_code::none) {
    out.resumes_at = where_batches_resume(entry, from);
    co_return out;
  }
  out.records.assign(entry.records->bytes().begin(), entry.records->bytes().end());
  out.committed = entry.high_watermark;
  if (entry.unknown_tags.find(protocol::removal_mark_tag) != nullptr)
    out.removals_end = protocol::removal_mark::from(entry.unknown_tags).end;
  co_return out;
}

task<copy_fetcher::response> copy_fetcher::read_backup(partition_key key, offset from) {
  auto found = co_await sources_.remote->read_backup(key, from);
  if (!found) co_return response{.error = found.error().detail};
  response out{true, std::move(found->records), found->end};
  if (out.records.empty()) out.resumes_at = found->end;
  co_return out;
}

// All records in the bucket are committed.
task<copy_fetcher::response> copy_fetcher::read_bucket(const log_lease* lease, offset from) {
  const auto key = (*lease)->key();
  if (sources_.remote != nullptr && shard_.image->find_remote_log(key.topic_id, key.partition) == nullptr)
    co_return co_await read_backup(key, from);
  read_terms terms;
  terms.pattern = read_pattern::sample;
  response out;
  for (const auto deadline = shard_.now.steady + copy_fetch_timeout; *lease && shard_.now.steady < deadline;) {
    const auto* remote = shard_.image->find_remote_log(key.topic_id, key.partition);
    out.is_conclusive = remote == nullptr || from < remote->start || from >= remote->end;
    if (out.is_conclusive) out.resumes_at = remote != nullptr && from < remote->start ? remote->start : never;
    if (out.is_conclusive || sources_.remote == nullptr) break;
    out.committed = remote->end;
    const auto found = sources_.remote->read(**lease, {from, remote->end, remote->end, copy_fetch_bytes, true}, terms);
    if (found.status == remote_status::pending) {
      co_await pause(shard_, std::chrono::milliseconds(20));
      continue;
    }
    out.is_conclusive = found.status == remote_status::none;
    if (!out.is_conclusive || found.slice.empty()) break;
    out.records.resize(found.slice.size_bytes);
    const auto got = co_await on_worker(shard_, work_class::read,
                                        [&] { return found.slice.file->read_at(out.records, found.slice.position); });
    out.is_conclusive = got.has_value();
    break;
  }
  co_return out;
}

task<copy_fetcher::response> copy_fetcher::read_source(const log_lease* lease, broker_id source, offset from) {
  return source == bucket_source ? read_bucket(lease, from) : read_replica(lease, source, from);
}

// Copies or skips the next offset. An undecided source is removed, so that it causes at most one timeout.
task<> copy_fetcher::advance(const log_lease* lease, std::vector<broker_id>* sources, std::int64_t stride,
                             fetched_copy* out) {
  using verdict = log::range_copy::verdict;
  const auto all = *sources;
  const offset from = out->copy.next();
  offset next = never;
  for (const auto source : all) {
    const auto read = co_await read_source(lease, source, from);
    if (!lease->is_uncut()) co_return;
    const auto added = out->copy.add({read.records, read.committed, read.removals_end});
    if (added == verdict::accepted) {
      out->source = name_of_source(source);
      co_return;
    }
    if (read.is_conclusive && added == verdict::rejected) {
      next = std::min(next, read.resumes_at.value_or(end_of_first_batch(read.records).value_or(from + stride)));
      continue;
    }
    out->undecided = name_with_error(source, read.error);
    std::erase(*sources, source);
  }
  out->copy.skip(std::max<std::int64_t>(next - from, 1));
}

task<fetched_copy> copy_fetcher::fetch_from(const log_lease* lease, log::corrupt_range range,
                                            std::vector<broker_id> sources, bool is_exhaustive) {
  const std::int64_t stride = is_exhaustive ? 1 : 1 + (range.offsets.end - range.offsets.first) / sampled_offsets;
  fetched_copy out{log::range_copy(range, log::history_of((*lease)->log()))};
  // Missing segments can be restored in parts of any size. Corrupt bytes may need a complete copy to be safe.
  const std::size_t bytes_max = range.size_bytes == 0 ? shard_.server().task_memory_bytes : repair_bytes_max;
  while (!out.copy.is_done() && !sources.empty() && lease->is_uncut() && out.copy.size_bytes() < bytes_max) {
    co_await advance(lease, &sources, stride, &out);
    if (!is_exhaustive && !out.copy.is_safe() && out.copy.size_bytes() > range.size_bytes) break;
  }
  co_return out;
}

// If the first source's copy is not safe, that of a later one may be.
task<fetched_copy> copy_fetcher::fetch(const log_lease* lease, log::corrupt_range range, bool is_exhaustive) {
  auto sources = other_replicas(**lease, false);
  sources.push_back(bucket_source);
  auto first = co_await fetch_from(lease, range, sources, is_exhaustive);
  while (!first.copy.is_safe() && sources.size() > 1 && lease->is_uncut()) {
    sources.erase(sources.begin());
    auto other = co_await fetch_from(lease, range, sources, is_exhaustive);
    if (other.copy.is_safe() && other.copy.has_progress()) co_return other;
    if (first.undecided.empty()) first.undecided = other.undecided;
  }
  co_return first;
}

task<earlier_records> copy_fetcher::find_earlier_records(const log_lease* lease) {
  const offset start = (*lease)->log().log_start_offset();
  const offset end = (*lease)->log().local_log_start_offset();
  auto sources = other_replicas(**lease, false);
  sources.push_back(bucket_source);
  earlier_records out{end};
  for (const auto source : sources) {
    for (offset at = start; at < out.first;) {
      const auto read = co_await read_source(lease, source, at);
      if (!lease->is_uncut()) co_return out;
      // A corrupt batch may still be repaired. Release 0.3.0 does not return its log start offset with
      // OFFSET_OUT_OF_RANGE.
      if (!read.is_conclusive || read.is_corrupt || (read.is_out_of_range && read.log_start == no_offset)) {
        out.undecided = name_with_error(source, read.error);
        break;
      }
      out.deleted_before = std::max(out.deleted_before, read.log_start);
      // The log start offset can be inside the batch, or in a compaction gap before it.
      const auto batch = protocol::batch_iterator(read.records).next();
      if (batch && *batch && (*batch)->base_offset() < end)
        out.first = std::clamp((*batch)->base_offset(), at - std::max((*batch)->last_offset_delta(), 0), at);
      at = std::max(read.resumes_at.value_or(never), at + 1);
    }
  }
  co_return out;
}

// The end of the response's intact batches. Without `allows_gaps`, a gap ends them unless this log has it too.
task<offset> copy_fetcher::verified_end(const log_lease* lease, const response* read, offset from, bool allows_gaps) {
  from = std::max(from, read->local_start);
  protocol::batch_iterator batches(read->records);
  for (auto b = batches.next(); b && *b && protocol::validate(**b) && (*b)->next_offset() > from; b = batches.next()) {
    const log::offset_range gap{from, (*b)->base_offset()};
    if (gap.first < gap.end && !allows_gaps) {
      const bool would_lose = co_await may_have_records(shard_, &**lease, gap);
      if (would_lose || !lease->is_uncut()) break;
    }
    from = (*b)->next_offset();
  }
  co_return from;
}

// After a crash, the high watermark can be below committed records, so the rest of the replica's log must be intact
// too.
task<bool> copy_fetcher::is_intact(const log_lease* lease, broker_id replica, offset from, bool allows_gaps) {
  const offset committed = (*lease)->high_watermark();
  const offset end = (*lease)->log().log_end_offset();
  const offset lost_end = log::has_lost_start((*lease)->log()) ? (*lease)->log().local_log_start_offset() : offset{0};
  while (from < end) {
    const auto read = co_await read_replica(lease, replica, from);
    if (!lease->is_uncut()) co_return false;
    // The replica must not have lost its first segments. To replace those of this log, it must have earlier records.
    const bool has_lost_start =
        !(*lease)->log().config().remote_storage_enable && read.local_start > std::max(from, read.log_start);
    if (has_lost_start || (from < lost_end && read.local_start >= lost_end)) co_return false;
    const offset next = co_await verified_end(lease, &read, from, allows_gaps);
    if (!lease->is_uncut()) co_return false;
    const bool is_at_end = read.is_conclusive && read.resumes_at == never && from >= committed;
    if (next == from) co_return is_at_end;
    from = next;
  }
  co_return true;
}

task<bool> copy_fetcher::has_intact_replica(const log_lease* lease, offset from) {
  const auto replicas = other_replicas(**lease, true);
  for (const auto replica : replicas) {
    const bool has_all = co_await is_intact(lease, replica, from, (*lease)->log().config().cleanup_compact);
    if (has_all || !lease->is_uncut()) co_return has_all;
  }
  co_return false;
}

}  // namespace jackdaw::broker
