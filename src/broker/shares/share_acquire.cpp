// Which records a member gets.
#include <algorithm>

#include "jackdaw/base/assert.hpp"
#include "share_partition.hpp"

namespace jackdaw::broker {

struct share_partition::taking {
  const share_take& asked;
  const share_limits& limits;
  time_point lock_ends;
  std::int64_t left;
  std::int64_t taken = 0;
  bool is_cautious = false;  // its records were often delivered in vain
  bool is_over = false;
  std::vector<acquired_records> out{};

  std::int64_t may_take(std::int64_t wanted, std::int16_t deliveries, std::int32_t together);
  void add(offset first, offset last, std::int16_t delivery_count) {
    const bool goes_on = !out.empty() && out.back().last + 1 == first && out.back().delivery_count == delivery_count;
    if (goes_on) {
      out.back().last = last;
    } else {
      out.push_back({first, last, delivery_count});
    }
  }
};

// How many of `wanted` records may be taken that were delivered `deliveries` times before. As Apache Kafka does it
// (observed): from half of the limit on, the number of records that are delivered together is halved each time, and the
// last time each record is delivered alone.
std::int64_t share_partition::taking::may_take(std::int64_t wanted, std::int16_t deliveries, std::int32_t together) {
  constexpr std::int32_t least_limit = 2;
  const auto half = (limits.delivery_count + 1) / 2;
  const bool is_doubtful = limits.delivery_count > least_limit && deliveries >= half;
  const bool is_last = limits.delivery_count > least_limit && deliveries >= limits.delivery_count - 1;
  if ((is_last || (is_doubtful && !is_cautious)) && taken != 0) is_over = true;
  if (is_cautious && !is_doubtful) is_over = true;
  if (is_over) return 0;
  if (is_last) {
    left = 1;
  } else if (is_doubtful && !is_cautious) {
    left = std::min<std::int64_t>(left, std::max(together >> (deliveries - half + 1), 1));
  }
  is_cautious = is_cautious || is_doubtful;
  const bool is_exact = asked.is_strict || is_cautious;
  const auto count = is_exact ? std::min(wanted, left) : wanted;
  taken += count;
  left -= count;
  is_over = is_exact && left <= 0;
  return count;
}

std::optional<offset> share_partition::next_offset(const share_limits& limits) {
  if (available_from_ < end_ && !runs_.empty()) {
    available_from_ = std::max(available_from_, start_);
    for (auto at = run_of(available_from_); at != runs_.end(); ++at) {
      if (at->second.now != state::available) continue;
      available_from_ = std::max(available_from_, at->first);
      return available_from_;
    }
  }
  available_from_ = end_;
  was_full_ = end_ - start_ >= limits.records_in_flight;
  return was_full_ ? std::nullopt : std::optional(end_);
}

std::vector<acquired_records> share_partition::acquire(std::span<const log_batch> batches, const share_take& take,
                                                       const share_limits& limits, time_point now) {
  taking t{take, limits, now + limits.lock, take.max_records};
  const offset first_new = end_;
  offset expected = take.from;
  for (const auto& b : batches) {
    if (t.is_over || t.left <= 0) break;
    JD_ASSERT(b.last >= b.first, b.first.value(), b.last.value());
    if (b.first > expected) skip(expected, b.first - 1);  // the log has no records there
    const auto first = std::max({b.first, expected, start_});
    expected = std::max(expected, b.last + 1);
    if (first > b.last) continue;
    if (!b.is_for_consumers) {
      skip(first, b.last);
      continue;
    }
    take_again(t, first, std::min(b.last, end_ - 1));
    if (!t.is_over && b.last >= end_) take_new(t, b.last);
  }
  if (end_ > first_new) {
    const auto together = static_cast<std::int32_t>(std::min<std::int64_t>(end_ - first_new, INT32_MAX));
    alter(first_new, end_ - 1, [together](offset, run& r) {
      if (r.now == state::acquired) r.together = together;
    });
  }
  if (!t.out.empty()) next_check_ = std::min(next_check_, t.lock_ends);
  advance();
  return std::move(t.out);
}

// Archives offsets that have no record for any member, except those that a member has acquired.
void share_partition::skip(offset first, offset last) {
  first = std::max(first, start_);
  if (first > last) return;
  JD_ASSERT(first <= end_, first.value(), end_.value());  // the offsets between were never looked at
  if (last >= end_) {
    const auto from = end_;
    end_ = last + 1;
    complete_ += end_ - from;
    runs_.emplace_hint(runs_.end(), from, run{last, state::archived});
    join(from, last);
    note_changed(from, last);
    last = from - 1;
  }
  if (first > last) return;
  std::vector<range> free;
  for (auto at = run_of(first); at != runs_.end() && at->first <= last; ++at) {
    if (at->second.now == state::available)
      free.emplace_back(std::max(at->first, first), std::min(at->second.last, last));
  }
  for (const auto& [from, to] : free) {
    alter(from, to, [this](offset, run& r) { settle(r, state::archived); });
    note_changed(from, to);
  }
}

void share_partition::take_again(taking& t, offset first, offset last) {
  if (first > last) return;
  std::vector<range> ours;
  for (auto at = run_of(first); at != runs_.end() && at->first <= last && !t.is_over; ++at) {
    const auto& r = at->second;
    if (r.now != state::available) continue;
    const auto from = std::max(at->first, first);
    const auto count = t.may_take(std::min(r.last, last) - from + 1, r.delivery_count, r.together);
    if (count != 0) ours.emplace_back(from, from + (count - 1));
  }
  for (const auto& [from, to] : ours) {
    alter(from, to, [&t](offset at, run& r) {
      r.now = state::acquired;
      ++r.delivery_count;
      r.holder = t.asked.holder;
      r.lock_ends = t.lock_ends;
      t.add(at, r.last, r.delivery_count);
    });
  }
}

void share_partition::take_new(taking& t, offset last) {
  const auto room = t.limits.records_in_flight - (end_ - start_);
  if (room <= 0 || t.is_cautious) {
    t.is_over = true;
    return;
  }
  const auto wanted = last - end_ + 1;
  const auto count = t.may_take(t.asked.is_strict ? std::min(wanted, room) : wanted, 0, 0);
  if (count < wanted) t.is_over = true;  // later batches have their turn after the rest of this one
  if (count == 0) return;
  const auto first = end_;
  end_ = first + count;
  runs_.emplace_hint(runs_.end(), first, run{end_ - 1, state::acquired, 1, 0, t.asked.holder, t.lock_ends});
  t.add(first, end_ - 1, 1);
  join(first, end_ - 1);
}

}  // namespace jackdaw::broker
