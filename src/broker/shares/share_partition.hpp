// A share group's way through one partition (KIP-932): which member has acquired which records, and which are done
// with.
//
//                                                              end: not delivered yet
//   start .. [available, acquired, acknowledged, archived ...] ..
//
//   available --acquire--> acquired --accept--> acknowledged                            the start moves over what is
//       ^                     | |---reject, or it was given out too often--> archived   acknowledged or archived
//       '--release, lock over-'                 (with a dead-letter queue: archiving --buried--> archived)
//
// A core: the log's batches and the time come in. Neighbouring records that are alike are one run, so that memory grows
// with what happened, not with the number of records. After every call each offset from the start to the end is in one
// run, a record is acquired by one member at most, and the start only rises. take_changes() tells what has to be
// stored, and tells it again if storing it failed.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/base/time.hpp"
#include "jackdaw/metadata/share_group_records.hpp"
#include "partitions/requests/partition_jobs.hpp"

namespace jackdaw::broker {

// The holder of acquired records: a member, by one of its sessions. The member may acknowledge them by any session;
// when the session ends, the others are released.
struct share_holder {
  std::string member_id;
  fetch_key session;
};

struct share_limits {
  std::int32_t delivery_count = 5;
  std::int32_t records_in_flight = 2000;  // from the start to the end
  duration lock = std::chrono::seconds(30);
  bool has_dead_letters = false;
};

// A batch that was read from the log.
struct log_batch {
  offset first;
  offset last;
  bool is_for_consumers = true;  // false: records of aborted transactions
};

struct share_take {
  std::shared_ptr<const share_holder> holder;
  offset from;                   // where the log was read
  std::int64_t max_records = 0;  // reached by whole batches, unless it is strict
  bool is_strict = false;        // KIP-1206
};

// In place of a count of records that are done with: the group has made no progress in the partition yet.
constexpr std::int32_t untouched = -1;

struct acquired_records {
  offset first;
  offset last;
  std::int16_t delivery_count = 0;  // this one included
  bool operator==(const acquired_records&) const = default;
};

// Kafka's numbers.
enum class acknowledge_type : std::int8_t { gap = 0, accept = 1, release = 2, reject = 3, renew = 4 };

struct acknowledgement {
  offset first;
  offset last;
  acknowledge_type type;
};

// Records that were given up, for the dead-letter queue.
struct dead_records {
  offset first;
  offset last;
  std::int16_t delivery_count = 0;
  bool is_rejected = false;  // else they were delivered too often
  bool operator==(const dead_records&) const = default;
};

class share_partition {
 public:
  // From the stored state; `limits` tell why records on their way to the dead-letter queue were given up.
  share_partition(offset start, const std::vector<metadata::share_batch>& stored, const share_limits& limits);

  // For a new share-partition: its start is to be stored, but administrators see it only once the group has made
  // progress.
  void begins() noexcept;

  offset start() const noexcept { return start_; }
  offset end() const noexcept { return end_; }
  // Where to read the log for the next records that members may get. Nothing: too many records are in flight.
  std::optional<offset> next_offset(const share_limits& limits);
  // Acquires what may be delivered of these batches, which ascend. Records that were often delivered in vain come in
  // ever smaller groups, and the last time alone, so that a record that brings members down doesn't take others along.
  std::vector<acquired_records> acquire(std::span<const log_batch> batches, const share_take& take,
                                        const share_limits& limits, time_point now);

  // Whether the member has acquired all of these records. Records before the start are done with, and don't count.
  bool has_acquired(std::string_view member_id, std::span<const acknowledgement> of) const;
  // Only for records that the member has_acquired().
  void acknowledge(std::span<const acknowledgement> all, const share_limits& limits, time_point now);
  // The session has ended: its records are released.
  void release(fetch_key session, const share_limits& limits);
  time_point next_deadline() const noexcept { return next_check_; }
  void on_time(time_point now, const share_limits& limits);
  // Records before this are gone from the log.
  void log_starts_at(offset log_start);
  // Whether, since the last call, there may be records for fetches that found none before.
  bool take_news() noexcept { return std::exchange(has_news_, false); }

  std::vector<dead_records> take_dead() { return std::exchange(dead_, {}); }
  // The records are in the dead-letter queue, or couldn't be written there.
  void buried(const dead_records& d);

  bool has_changes() const noexcept { return !changed_.empty() || start_ != reported_start_; }
  // Start, count and batches of what changed since the last call; only one such change is on its way at a time.
  metadata::share_partition_change take_changes();
  void changes_stored() noexcept { on_way_.clear(); }
  void changes_lost();

  void check() const;  // O(runs)

 private:
  using state = metadata::share_record_state;
  using range = std::pair<offset, offset>;
  struct run {
    offset last;
    state now = state::available;
    std::int16_t delivery_count = 0;
    std::int32_t together = 0;  // records that were delivered together the first time
    std::shared_ptr<const share_holder> holder{};
    time_point lock_ends{};

    bool is_complete() const noexcept { return now == state::acknowledged || now == state::archived; }
    bool is_like(const run& other) const noexcept;
  };
  using run_map = std::map<offset, run>;
  struct taking;

  run_map::const_iterator run_of(offset at) const;
  void split(offset at);
  void join(offset first, offset last);
  template <class F>
  void alter(offset first, offset last, F f);
  void settle(run& r, state now) noexcept;
  void give_up(offset first, run& r, bool is_rejected, const share_limits& limits);
  void give_back(offset first, run& r, const share_limits& limits);
  void skip(offset first, offset last);
  void take_again(taking& t, offset first, offset last);
  void take_new(taking& t, offset last);
  void note_changed(offset first, offset last) { changed_.emplace_back(first, last); }
  void advance();

  offset start_;
  offset end_;
  run_map runs_;
  offset available_from_;                      // nothing before it is available
  std::int64_t complete_ = 0;                  // from the start on
  time_point next_check_ = time_point::max();  // no lock ends before it
  bool has_news_ = false;
  bool was_full_ = false;  // a fetch found too many records in flight
  std::vector<dead_records> dead_;
  std::vector<range> changed_;
  std::vector<range> on_way_;
  offset reported_start_;
  bool is_untouched_ = false;  // the group has made no progress yet
};

// `f` gets the first offset of each run between these two, and the run, which it may change.
template <class F>
void share_partition::alter(offset first, offset last, F f) {
  first = std::max(first, start_);
  if (first > last) return;
  JD_ASSERT(last < end_, last.value(), end_.value());
  split(first);
  split(last + 1);
  for (auto at = runs_.find(first); at != runs_.end() && at->first <= last; ++at) {
    const auto length = at->second.last - at->first + 1;
    if (at->second.is_complete()) complete_ -= length;
    f(at->first, at->second);
    if (at->second.is_complete()) complete_ += length;
  }
  join(first, last);
}

}  // namespace jackdaw::broker
