#include "compaction_round.hpp"

#include "jackdaw/base/assert.hpp"
#include "txn_index.hpp"
#include "txn_index_check.hpp"

namespace jackdaw::log {

result<compaction_job::step> compaction_job::round::run_slice(disk& d, std::uint64_t bytes_max) {
  JD_ASSERT(!ready, directory);
  if (!unverified_indexes.empty()) {
    if (auto verified = verify_last_index(d); !verified) return verified.error();
    return step::more;
  }
  if (!has_aborted) {
    if (auto read = read_aborted(d); !read) return read.error();
  }
  if (!judge) {
    auto complete = keys.run_slice(d, directory, sources, transactions, bytes_max, done.read_bytes);
    if (!complete) return complete.error();
    if (*complete) begin_rewriting();
    return step::more;
  }
  if (!rewrite && !begin_next_segment(d)) {
    keys.release();
    return step::done;
  }
  auto finished = rewrite->run_slice(d, *judge, bytes_max, done);
  if (!finished) return finished.error();
  if (*finished) take_rewritten();
  return ready ? step::segment_ready : step::more;
}

result<void> compaction_job::round::verify_last_index(disk& d) {
  const auto& last = unverified_indexes.back();
  if (!sources.empty() && may_end_transactions_below(d, directory, last, sources.back().end())) {
    auto verified = verify_txn_index(d, directory, last, aborted);
    if (!verified && verified.error().code == errc::corrupt) corrupt_index = last.base;
    if (!verified && verified.error().code != errc::busy) return verified;  // busy: retention has deleted the segment
  }
  unverified_indexes.pop_back();
  return {};
}

// The markers of records in the range may lie in later segments.
result<void> compaction_job::round::read_aborted(disk& d) {
  const auto ends = unverified.verify(d, directory);
  if (ends.corrupt != nullptr) corrupt_index = ends.corrupt->end() - 1;
  if (!ends.outcome) return ends.outcome;
  for (const offset base : txn_indexes) {
    auto entries = txn_index(d, directory, base).read_required();
    if (!entries && entries.error().code == errc::busy) continue;  // retention has deleted the segment
    if (!entries && entries.error().code == errc::corrupt) corrupt_index = base;
    if (!entries) return entries.error();
    aborted.insert(aborted.end(), entries->begin(), entries->end());
  }
  transactions = cleaned_transactions(std::exchange(aborted, {}));
  has_aborted = true;
  return {};
}

void compaction_job::round::begin_rewriting() {
  keys.end_reading();
  done.keys = keys.map().size();
  const auto horizon = add_ms(horizons_start.value_or(now), config->delete_retention_ms);
  filter =
      std::make_unique<batch_filter>(keys.map(), keys.secret(), expired_until.value_or(now), horizon, removal_limit);
  judge = std::make_unique<retention_filter>(*filter, transactions, last_of_producers, keys.end());
  while (!sources.empty() && sources.back().base() >= keys.end()) sources.pop_back();
}

bool compaction_job::round::begin_next_segment(disk& d) {
  // Where there are no records there is nothing to clean.
  while (next < sources.size() && sources[next].size_bytes() == 0) ++next;
  if (next == sources.size()) return false;
  const std::size_t end = group_from(d, next);
  rewrite = std::make_unique<segment_rewrite>(directory, std::span(sources).subspan(next, end - next),
                                              static_cast<std::uint32_t>(config->index_interval_bytes));
  unfinished = sources[next].base();
  next = end;
  return true;
}

// Small segments become one, as long as it and its indexes keep the limits of segments.
std::size_t compaction_job::round::group_from(disk& d, std::size_t first) const {
  const auto index_bytes = [&](const segment& s, const char* suffix) {
    const auto size = d.file_size(segment_path(directory, s.base(), suffix));
    return size ? *size : 0;
  };
  const auto bytes_max = static_cast<std::uint64_t>(config->segment_bytes);
  const auto index_bytes_max = static_cast<std::uint64_t>(config->segment_index_bytes);
  std::uint64_t bytes = 0;
  std::uint64_t offsets = 0;
  std::uint64_t times = 0;
  std::size_t end = first;
  for (; end < sources.size(); ++end) {
    const segment& s = sources[end];
    bytes += s.size_bytes();
    offsets += index_bytes(s, ".index");
    times += index_bytes(s, ".timeindex");
    const bool fits = bytes <= bytes_max && offsets <= index_bytes_max && times <= index_bytes_max &&
                      s.end() - sources[first].base() <= INT32_MAX;
    if (end != first && !fits) break;
  }
  return end;
}

void compaction_job::round::take_rewritten() {
  removed_end = filter->take_removed_end();
  if (rewrite->has_changed()) {
    ready = rewrite->take();
    replaced.assign(rewrite->sources().begin(), rewrite->sources().end());
  } else {
    unfinished.reset();
  }
  rewrite.reset();
}

}  // namespace jackdaw::log
