// Truncates the metadata log on a worker. On shard 0, its fsyncs would delay heartbeats and client requests.
#include <algorithm>
#include <utility>

#include "jackdaw/base/assert.hpp"
#include "raft_log.hpp"

namespace jackdaw::broker {

result<raft_log::truncation_job> raft_log::prepare_truncation(raft_index readable_from) {
  JD_ASSERT(needs_truncation() && !is_truncating(), directory_);
  if (needs_repair()) return fail(errc::io, directory_ + " must be repaired before it is truncated");
  const auto& work = rest_.front();
  const raft_index last = work.reset ? work.reset->index : *work.truncate_from - 1;
  std::vector<raft::entry> retained;
  raft_index next = std::max(readable_from, raft_index{log_->log_start_offset().value() + 1});
  while (!work.reset && next <= last) {
    const auto chunk = entries(next, last, 4 << 20);
    if (!chunk) return chunk.error();
    if (chunk->empty()) return fail(errc::corrupt, "raft entries are missing from " + directory_);
    retained.insert(retained.end(), chunk->begin(), chunk->end());
    next = retained.back().index + 1;
  }
  retained_ = std::move(retained);
  const offset end{last.value()};
  truncation_job job{work.reset ? log_->prepare_restart(end) : log_->prepare_truncation(end), last};
  if (last < synced_.at()) job.mark.emplace(disk_, directory_);
  return job;
}

// The mark is lowered first. Otherwise, a restart would report the truncated entries as lost.
result<void> raft_log::truncation_job::run() {
  if (mark) {
    if (auto lowered = mark->set(last); !lowered) return lowered;
    is_mark_lowered = true;
  }
  return segments.run();
}

result<void> raft_log::truncation_done(truncation_job job, const result<void>& outcome) {
  retained_.reset();
  if (job.is_mark_lowered) synced_.on_replaced(job.last);
  if (auto done = log_->truncation_done(std::move(job.segments), outcome); !done) return done;
  auto& work = rest_.front();
  if (!std::exchange(work.reset, std::nullopt)) work.truncate_from.reset();
  return {};
}

result<std::vector<raft::entry>> raft_log::retained_entries(raft_index from, raft_index to,
                                                            std::size_t max_bytes) const {
  auto at = std::ranges::find(*retained_, from, &raft::entry::index);
  if (at == retained_->end()) return fail(errc::busy, "the metadata log is being truncated");
  std::vector<raft::entry> found;
  for (std::size_t bytes = 0; at != retained_->end() && at->index <= to; ++at) {
    bytes += at->size_bytes();
    if (!found.empty() && bytes > max_bytes) break;
    found.push_back(*at);
  }
  return found;
}

}  // namespace jackdaw::broker
