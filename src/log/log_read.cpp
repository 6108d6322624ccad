// Reading: from memory near the end, by the indexes elsewhere, by a job where a read would wait for the disk.
#include <algorithm>

#include "cache_probes.hpp"
#include "jackdaw/base/assert.hpp"
#include "log_state.hpp"
#include "lookup.hpp"
#include "txn_index.hpp"
#include "txn_index_check.hpp"

namespace jackdaw::log {

result<read_outcome> partition_log::read(offset from, std::uint32_t max_bytes, offset upper_bound, bool min_one_batch) {
  if (away_) return fail(errc::busy, directory_ + " is being truncated");
  if (from < local_log_start_offset() || from > log_end_) {
    return fail(errc::out_of_range, "offset " + std::to_string(from.value()) + " is outside the range " +
                                        std::to_string(local_log_start_offset().value()) + " to " +
                                        std::to_string(log_end_.value()));
  }
  upper_bound = std::min(upper_bound, log_end_);
  read_outcome out;
  out.slice.truncations = truncations_;
  if (!state_ || from >= upper_bound) return out;
  const segment& last = state_->last();
  if (from >= last.base()) {
    if (const auto start = state_->tail.find(from - last.base()); start && last.has_log_file()) {
      out.slice = read_tail(last, *start, max_bytes, upper_bound, min_one_batch);
      // The tail knows where its batches lie, not that they are still in memory: they may be large, or days old. Only
      // the newest batch goes unchecked: a reader that keeps up asks for it right after its append.
      const bool is_newest = state_->tail.next_boundary(*start, last.size_bytes()) == last.size_bytes();
      if (is_newest && !out.slice.empty()) out.slice.file = state_->tail.newest.source(std::move(out.slice.file));
      if (is_newest || out.slice.empty() || seems_cached(*out.slice.file, out.slice.position, out.slice.size_bytes))
        return out;
    }
  }
  auto found = read_segments(state_->segment_of(from), from, max_bytes, upper_bound, min_one_batch);
  out.slice.file = nullptr;  // beside a job, only a cached slice has its file
  if (found && found->cold) found->slice = std::move(out.slice);
  return found;
}

// The batch tail must remember `start` and everything behind it.
read_slice partition_log::read_tail(const segment& s, std::uint64_t start, std::uint32_t max_bytes, offset upper_bound,
                                    bool min_one_batch) const {
  read_slice slice;
  slice.truncations = truncations_;
  const std::uint64_t limit =
      upper_bound >= log_end_ ? s.size_bytes() : state_->tail.find(upper_bound - s.base()).value_or(s.size_bytes());
  if (start >= limit) return slice;
  std::uint64_t end = limit;
  slice.end = upper_bound;
  if (limit - start > max_bytes) {
    end = state_->tail.boundary_at_or_before(start + max_bytes).value_or(start);
    if (end <= start && min_one_batch) end = state_->tail.next_boundary(start, s.size_bytes());
    end = std::min(end, limit);
    if (start < end && end < limit) slice.end = s.base() + state_->tail.end_offset_at(end);
  }
  slice.more = end < limit;
  if (end <= start) return slice;
  slice.file = s.open_log_file();
  slice.position = start;
  slice.size_bytes = static_cast<std::uint32_t>(end - start);
  JD_ASSERT(slice.file != nullptr && end <= s.size_bytes(), start, end, s.size_bytes(), directory_);
  JD_ASSERT(slice.size_bytes <= max_bytes || min_one_batch, slice.size_bytes, max_bytes, directory_);
  return slice;
}

result<read_outcome> partition_log::read_segments(std::size_t index, offset from, std::uint32_t max_bytes,
                                                  offset upper_bound, bool min_one_batch) {
  for (; index < state_->segments.size(); ++index) {
    use_old_segment(index);
    auto v = state_->segments[index].view(disk_, directory_);
    if (!v) return v.error();
    auto found = make_slice(*v, from, max_bytes, upper_bound, min_one_batch, wait_mode::no_wait);
    if (!found) return found.error();
    read_outcome out;
    if (found->would_block) {
      auto views = owned_views(index);
      if (!views) return views.error();
      out.cold.emplace(std::move(*views), from, max_bytes, upper_bound, min_one_batch, *this);
      return out;
    }
    if (found->past_end && upper_bound > v->end) continue;
    out.slice = std::move(found->slice);
    out.slice.truncations = truncations_;
    return out;
  }
  read_outcome nothing;
  nothing.slice.truncations = truncations_;
  return nothing;
}

result<read_outcome> partition_log::read_checked(offset from, std::uint32_t max_bytes, offset upper_bound,
                                                 bool min_one_batch) {
  upper_bound = std::min(upper_bound, log_end_);
  if (away_ || !state_ || from < local_log_start_offset() || from >= upper_bound)
    return read(from, max_bytes, upper_bound, min_one_batch);
  const std::size_t index = state_->segment_of(from);
  use_old_segment(index);
  auto views = owned_views(index);
  if (!views) return views.error();
  read_outcome out;
  out.cold.emplace(std::move(*views), from, max_bytes, upper_bound, min_one_batch, *this);
  return out;
}

// Views of a segment and the next one: the first may have a gap at its end.
result<std::vector<std::unique_ptr<segment_view>>> partition_log::owned_views(std::size_t index) {
  std::vector<std::unique_ptr<segment_view>> views;
  auto v = state_->segments[index].view(disk_, directory_);
  if (!v) return v.error();
  views.push_back(v->owned());
  // Kafka's compaction can leave empty segments.
  while (index + 1 < state_->segments.size() && state_->segments[index + 1].size_bytes() == 0) ++index;
  if (index + 1 == state_->segments.size()) return views;
  auto next = owned_view(index + 1);
  if (!next) return next.error();
  views.push_back(std::move(*next));
  return views;
}

// At most one segment besides the last keeps its files open.
void partition_log::use_old_segment(std::size_t index) {
  if (index + 1 >= state_->segments.size() || state_->old_in_use == index) return;
  // SIZE_MAX, for none, is above every index.
  if (state_->old_in_use < state_->segments.size() - 1) state_->segments[state_->old_in_use].release_files();
  state_->old_in_use = index;
}

result<std::unique_ptr<segment_view>> partition_log::owned_view(std::size_t index) {
  segment& s = state_->segments[index];
  const bool was_open = s.open_file_count() != 0;
  auto v = s.view(disk_, directory_);
  if (!v) return v.error();
  auto copy = v->owned();
  if (!was_open && index + 1 < state_->segments.size()) s.release_files();
  return copy;
}

timestamp_lookup partition_log::find_timestamp(timestamp_ms target, offset upper_bound) const {
  auto job = std::make_unique<timestamp_lookup::candidates>(disk_, directory_);
  job->target = target;
  job->from = local_log_start_offset();
  job->upper_bound = std::min(upper_bound, log_end_);
  job->is_truncating = away_;
  if (state_) job->take_from(state_->segments);
  return timestamp_lookup(std::move(job));
}

timestamp_lookup partition_log::find_max_timestamp(offset upper_bound) const {
  auto job = std::make_unique<timestamp_lookup::candidates>(disk_, directory_);
  job->wants_largest = true;
  job->from = local_log_start_offset();
  job->upper_bound = std::min(upper_bound, log_end_);
  job->is_truncating = away_;
  if (state_) job->take_from(state_->segments);
  return timestamp_lookup(std::move(job));
}

aborted_lookup partition_log::find_aborted(offset from) const {
  aborted_lookup job(disk_, directory_, from);
  job.is_truncating_ = away_;
  if (!state_) return job;
  const auto segments = std::span(state_->segments).subspan(state_->segment_of(from));
  const segment& first = segments.front();
  for (const segment& s : segments) {
    if (s.aborted_until() >= from) job.indexes_.push_back({s.base(), s.own_aborted()});
    if (s.gap() == gap_state::none) continue;
    // run() looks for transactional batches in the first entry. An empty range of offsets needs no verification.
    if (job.unverified_.empty() && &s != &first)
      job.unverified_.push_back({first.base(), first.base(), first.size_bytes()});
    job.unverified_.push_back({s.base(), s.end(), s.size_bytes()});
  }
  job.unverified_indexes_ = unverified_txn_indexes(segments, from, state_->segments.front().base());
  job.unwritten_ = state_->unwritten_aborts;
  job.compactions_ = state_->compactions;
  return job;
}

bool partition_log::is_current(const aborted_lookup& job) const noexcept {
  return !away_ && (!state_ || state_->compactions == job.compactions_);
}

namespace {

result<segment_view> view_without_gap(disk& d, const std::string& directory, const auto& extent) {
  segment s(extent.base, {});
  s.set_found(extent.end, extent.size_bytes);
  s.expect_no_gap();
  return s.view(d, directory);
}

// Also if the segment cannot be read, or ends before `end`.
bool may_have_transactions(const result<segment_view>& s, offset from, offset end) {
  const auto start = s ? scan_start_for(*s, from, wait_mode::may_wait) : s.error();
  if (!start) return true;
  for (header_scanner headers(*s->log_file, **start, s->size_bytes, wait_mode::may_wait);;) {
    const auto step = headers.next();
    if (!step || *step != scan_step::found) return true;
    if (headers.header().is_transactional() && headers.header().last_offset() >= from) return true;
    if (headers.header().next_offset() >= end) return false;
  }
}

}  // namespace

result<void> aborted_lookup::verify_before(offset end) {
  for (; verified_count_ < unverified_.size() && unverified_[verified_count_].base < end; ++verified_count_) {
    const auto view = view_without_gap(*disk_, directory_, unverified_[verified_count_]);
    if (!view) return view.error().code == errc::not_found ? fail(errc::busy, view.error().detail) : view.error();
    if (auto verified = verify_end(*view); !verified) return verified;
  }
  return {};
}

result<void> aborted_lookup::verify_indexes(offset searched_to, offset upper_bound) {
  for (; verified_index_count_ < unverified_indexes_.size(); ++verified_index_count_) {
    const auto& next = unverified_indexes_[verified_index_count_];
    if (next.base > searched_to || !may_end_transactions_below(*disk_, directory_, next, upper_bound)) break;
    if (auto verified = verify_txn_index(*disk_, directory_, next, unwritten_); !verified) return verified;
  }
  return {};
}

result<std::vector<aborted_transaction>> aborted_lookup::run(offset upper_bound) {
  std::vector<aborted_transaction> found;
  if (is_truncating_) return fail(errc::busy, directory_ + " is being truncated");
  const auto add = [&](const aborted_transaction& one) {
    if (one.last_offset >= from_ && one.first_offset < upper_bound) found.push_back(one);
    // A later marker can't end a transaction that began before this.
    return one.last_stable_offset >= upper_bound;
  };
  offset searched_to{INT64_MAX};
  for (const auto& i : indexes_) {
    auto entries = i.known ? *i.known : txn_index(*disk_, directory_, i.base).read_range(from_, upper_bound);
    if (!entries) return entries.error();
    if (std::ranges::any_of(*entries, add)) {
      searched_to = i.base;
      break;
    }
  }
  if (!unverified_.empty() && unverified_.front().base < searched_to) {
    // A log can have thousands of segments. Unless the result depends on them, each lookup verifies only the next one.
    const bool needs_all =
        may_have_transactions(view_without_gap(*disk_, directory_, unverified_.front()), from_, upper_bound);
    const auto verified = verify_before(needs_all || unverified_.size() < 3 ? searched_to : unverified_[2].base);
    if (!verified && needs_all) return verified.error();
  }
  if (auto verified = verify_indexes(searched_to, upper_bound); !verified) return verified.error();
  for (const auto& one : unwritten_) add(one);
  return found;
}

}  // namespace jackdaw::log
