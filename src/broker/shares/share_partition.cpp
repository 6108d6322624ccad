#include "share_partition.hpp"

#include <algorithm>

#include "jackdaw/base/assert.hpp"

namespace jackdaw::broker {

using metadata::share_batch;

share_partition::share_partition(offset start, const std::vector<share_batch>& stored, const share_limits& limits)
    : start_(start), end_(start), available_from_(start), reported_start_(start) {
  for (const auto& b : stored) {
    JD_ASSERT(b.first >= end_ && b.last >= b.first, b.first.value(), end_.value());
    const auto count = [](offset first, offset last) { return static_cast<std::int32_t>(last - first + 1); };
    if (b.first > end_) runs_.emplace(end_, run{b.first - 1, state::available, 0, count(end_, b.first - 1)});
    // The session that had acquired these records is gone.
    const auto now = b.state == state::acquired ? state::available : b.state;
    const auto& r = runs_.emplace(b.first, run{b.last, now, b.delivery_count, count(b.first, b.last)}).first->second;
    if (r.is_complete()) complete_ += b.last - b.first + 1;
    if (now == state::archiving)
      dead_.push_back({b.first, b.last, b.delivery_count, b.delivery_count < limits.delivery_count});
    end_ = b.last + 1;
  }
  advance();
}

void share_partition::begins() noexcept {
  reported_start_ = no_offset;
  is_untouched_ = true;
}

// ---- runs

bool share_partition::run::is_like(const run& other) const noexcept {
  return now == other.now && delivery_count == other.delivery_count && together == other.together &&
         holder == other.holder && lock_ends == other.lock_ends;
}

share_partition::run_map::const_iterator share_partition::run_of(offset at) const {
  auto next = runs_.upper_bound(at);
  JD_ASSERT(next != runs_.begin(), at.value(), start_.value());
  return --next;
}

// Makes a run begin at `at`, if a run has this offset.
void share_partition::split(offset at) {
  if (at <= start_ || at >= end_) return;
  const auto found = runs_.upper_bound(at);
  auto before = std::prev(found);
  if (before->first == at) return;
  run rest = before->second;
  before->second.last = at - 1;
  runs_.emplace_hint(found, at, std::move(rest));
}

// Joins neighbours that are alike, from the run before `first` to the one behind `last`.
void share_partition::join(offset first, offset last) {
  auto at = runs_.lower_bound(first);
  if (at != runs_.begin()) --at;
  while (at != runs_.end() && at->first <= last) {
    const auto next = std::next(at);
    if (next == runs_.end()) return;
    if (at->second.is_like(next->second)) {
      at->second.last = next->second.last;
      runs_.erase(next);
    } else {
      at = next;
    }
  }
}

void share_partition::advance() {
  const auto before = start_;
  while (!runs_.empty() && runs_.begin()->second.is_complete()) {
    const auto first = runs_.begin();
    complete_ -= first->second.last - first->first + 1;
    start_ = first->second.last + 1;
    runs_.erase(first);
  }
  JD_ASSERT(!runs_.empty() || start_ == end_, start_.value(), end_.value());
  if (start_ != before && std::exchange(was_full_, false)) has_news_ = true;
}

// ---- what becomes of records

void share_partition::settle(run& r, state now) noexcept {
  r.now = now;
  r.holder.reset();
  r.lock_ends = {};
  if (r.is_complete()) r.together = 0;
}

void share_partition::give_up(offset first, run& r, bool is_rejected, const share_limits& limits) {
  settle(r, limits.has_dead_letters ? state::archiving : state::archived);
  if (limits.has_dead_letters) dead_.push_back({first, r.last, r.delivery_count, is_rejected});
}

void share_partition::give_back(offset first, run& r, const share_limits& limits) {
  if (r.delivery_count >= limits.delivery_count) return give_up(first, r, false, limits);
  settle(r, state::available);
  available_from_ = std::min(available_from_, first);
  has_news_ = true;
}

bool share_partition::has_acquired(std::string_view member_id, std::span<const acknowledgement> of) const {
  for (const auto& a : of) {
    const auto first = std::max(a.first, start_);
    if (a.last < first) continue;
    if (a.last >= end_) return false;
    for (auto at = run_of(first); at != runs_.end() && at->first <= a.last; ++at) {
      if (at->second.now != state::acquired || at->second.holder->member_id != member_id) return false;
    }
  }
  return true;
}

void share_partition::acknowledge(std::span<const acknowledgement> all, const share_limits& limits, time_point now) {
  for (const auto& a : all) {
    alter(a.first, a.last, [&](offset first, run& r) {
      JD_ASSERT(r.now == state::acquired, first.value(), static_cast<int>(r.now));
      switch (a.type) {
        case acknowledge_type::gap: return settle(r, state::archived);
        case acknowledge_type::accept: return settle(r, state::acknowledged);
        case acknowledge_type::release: return give_back(first, r, limits);
        case acknowledge_type::reject: return give_up(first, r, true, limits);
        case acknowledge_type::renew:
          r.lock_ends = now + limits.lock;
          next_check_ = std::min(next_check_, r.lock_ends);
          return;
      }
    });
    if (a.type != acknowledge_type::renew && a.last >= start_) note_changed(std::max(a.first, start_), a.last);
  }
  advance();
}

void share_partition::release(fetch_key session, const share_limits& limits) {
  std::vector<range> theirs;
  for (const auto& [first, r] : runs_) {
    if (r.now == state::acquired && r.holder->session == session) theirs.emplace_back(first, r.last);
  }
  for (const auto& [first, last] : theirs) {
    alter(first, last, [&](offset at, run& r) { give_back(at, r, limits); });
    note_changed(first, last);
  }
  advance();
}

void share_partition::on_time(time_point now, const share_limits& limits) {
  if (now < next_check_) return;
  std::vector<range> over;
  next_check_ = time_point::max();
  for (const auto& [first, r] : runs_) {
    if (r.now != state::acquired) continue;
    if (r.lock_ends <= now) {
      over.emplace_back(first, r.last);
    } else {
      next_check_ = std::min(next_check_, r.lock_ends);
    }
  }
  for (const auto& [first, last] : over) {
    alter(first, last, [&](offset at, run& r) { give_back(at, r, limits); });
    note_changed(first, last);
  }
  advance();
}

void share_partition::log_starts_at(offset log_start) {
  if (log_start <= start_) return;
  if (log_start >= end_) {
    runs_.clear();
    complete_ = 0;
    start_ = end_ = log_start;
  } else {
    alter(start_, log_start - 1, [this](offset, run& r) { settle(r, state::archived); });
    advance();
    // A run that was done with may have been joined with offsets before the log's start.
    JD_ASSERT(start_ >= log_start, start_.value(), log_start.value());
  }
  available_from_ = std::max(available_from_, start_);
}

void share_partition::buried(const dead_records& d) {
  if (d.last < start_) return;
  const auto first = std::max(d.first, start_);
  alter(first, d.last, [this](offset, run& r) {
    if (r.now == state::archiving) settle(r, state::archived);
  });
  note_changed(first, d.last);
  advance();
}

// ---- what is stored

metadata::share_partition_change share_partition::take_changes() {
  JD_ASSERT(on_way_.empty());
  metadata::share_partition_change c;
  c.start = reported_start_ = start_;
  is_untouched_ = is_untouched_ && changed_.empty();
  c.complete_count =
      is_untouched_ ? untouched : static_cast<std::int32_t>(std::min<std::int64_t>(complete_, INT32_MAX));
  std::sort(changed_.begin(), changed_.end());
  for (const auto& [first, last] : changed_) {
    if (!on_way_.empty() && first <= on_way_.back().second + 1) {
      on_way_.back().second = std::max(on_way_.back().second, last);
    } else {
      on_way_.emplace_back(first, last);
    }
  }
  changed_.clear();
  for (const auto& [begin, last] : on_way_) {
    const auto first = std::max(begin, start_);
    if (first > last) continue;
    for (auto at = run_of(first); at != runs_.end() && at->first <= last; ++at) {
      const auto& r = at->second;
      share_batch b{std::max(at->first, first), std::min(r.last, last), r.now, r.delivery_count};
      // Only this leader knows which member has acquired a record; for the next leader the record is available.
      if (r.now == state::acquired) {
        b.state = state::available;
        --b.delivery_count;
      }
      c.batches.push_back(b);
    }
  }
  return c;
}

void share_partition::changes_lost() {
  changed_.insert(changed_.end(), on_way_.begin(), on_way_.end());
  on_way_.clear();
  reported_start_ = no_offset;
}

void share_partition::check() const {
  auto at = start_;
  std::int64_t complete = 0;
  for (const auto& [first, r] : runs_) {
    JD_ASSERT(first == at && r.last >= first, first.value(), at.value());
    JD_ASSERT((r.now == state::acquired) == (r.holder != nullptr), first.value());
    JD_ASSERT(r.now != state::available || first >= available_from_, first.value(), available_from_.value());
    JD_ASSERT(r.now != state::acquired || r.lock_ends >= next_check_, first.value());
    if (r.is_complete()) complete += r.last - first + 1;
    at = r.last + 1;
  }
  JD_ASSERT(at == end_ && complete == complete_, at.value(), end_.value(), complete, complete_);
}

}  // namespace jackdaw::broker
