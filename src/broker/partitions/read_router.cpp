// Selects the source of each read: the local log, an internal topic, or tiered storage.
#include <algorithm>

#include "context/waits.hpp"
#include "jackdaw/log/compaction.hpp"
#include "partition_reads.hpp"

namespace jackdaw::broker {

void partition_reads::read(read_job_ptr job) {
  const auto& internal = sources_.internal_topics;
  if (internal.empty() || job->reader.is_replica()) return read_logs(std::move(job));
  std::vector<task<>> waits;
  for (const auto& item : job->items) {
    if (std::ranges::find(internal, item.target.topic_id) != internal.end())
      waits.push_back(sources_.internal->wait_until_readable({item.target.topic_id, item.target.partition}));
  }
  if (waits.empty()) return read_logs(std::move(job));
  tasks_.spawn(
      then_call(when_all(std::move(waits)), [this, job = std::move(job)]() mutable { read_logs(std::move(job)); }));
}

// False: the next records are in the local log. The cache is consulted even if the response is full, which starts the
// download for the next fetch and keeps the chunk from being evicted.
bool partition_reads::read_remote(const hosted_partition& p, read_item& item, const read_job& job, offset bound,
                                  room& r) const {
  if (item.is_speculative) r.is_first = false;
  // A speculative read could be dropped after the cache has released its chunk.
  const auto max_bytes = static_cast<std::uint32_t>(item.is_speculative ? 0 : r.grant(item));
  const remote_query query{item.target.fetch_offset, bound, p.log->local_log_start_offset(), max_bytes, r.is_first,
                           r.remote_misses};
  auto found =
      sources_.remote != nullptr ? sources_.remote->read(p, query, job) : remote_records{remote_status::failed};
  if (found.continues_locally) return false;
  item.remote = found.status;
  if (item.remote != remote_status::none) {
    ++r.remote_misses;
    return true;
  }
  take_slice(item, std::move(found.slice), max_bytes != 0 ? max_bytes : std::max(item.target.max_bytes, 0));
  item.aborted = std::move(found.aborted);
  r.use(item, item.records.size);
  return true;
}

task<result<timestamp_match>> partition_reads::search(timestamp_query query) {
  for (auto* p = table_.find(query.key); p != nullptr;) {
    const auto compactions = log::compactions(*p->log);
    const offset local_start = p->log->local_log_start_offset();
    auto lookup = query.target ? p->log->find_timestamp(*query.target, query.upper_bound)
                               : p->log->find_max_timestamp(query.upper_bound);
    auto found = co_await on_worker(shard_, work_class::read, [&] { return lookup.run(); });
    p = table_.find(query.key);
    // Compaction has replaced the files that were searched.
    if (p == nullptr || log::compactions(*p->log) != compactions) continue;
    if (!found || p->log->local_log_start_offset() == p->log->log_start_offset()) co_return found;
    // The lookup skips segments that local retention deletes meanwhile.
    if (p->log->local_log_start_offset() != local_start) continue;
    if (sources_.remote == nullptr) co_return fail(errc::unreachable, "this broker has no remote store");
    auto remote = query;
    remote.upper_bound = std::min(query.upper_bound, local_start);
    found = co_await sources_.remote->search(remote, *found);
    p = table_.find(query.key);
    if (p != nullptr && (!found || !*found || (*found)->at >= p->log->log_start_offset())) co_return found;
  }
  co_return fail(errc::not_leader, "the partition is no longer on this broker");
}

}  // namespace jackdaw::broker
