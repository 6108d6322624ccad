// A follower's view of one partition: fetches from its own end on, appends the records that come, cuts records that its
// leader never had, and reports its end by the offset that it fetches next (KIP-101, KIP-595). Pure: it is told events,
// and returns the next step.
//
//   fetching --records--> appending --appended--> fetching
//      |  |--parted from the leader's log--> cutting --cut--> fetching
//      |  |--begins below the leader's log--> restarting --cut--> fetching
//      |  |--missed removed tombstones or markers--> restarting --cut--> fetching
//      |  |--ends below the leader's local log--> restarting with state from tiered storage --cut--> fetching
//      |  '--error--> pausing --time--> fetching
//      '--the leader knows another epoch--> waiting for the cluster's state: a new follower takes over
//
// Where an epoch ended tells whether a log continues the leader's. A log without records has no epoch to compare, and
// the leader may hold records from before its start: so the follower first fetches offset 0, only to learn where the
// leader's log starts, and begins its log anew there unless it starts there already.
//
// After every call: at most one step is out, and the high watermark never moves beyond the log's end, and moves back
// only by a cut of the log.
#pragma once

#include <cstdint>
#include <optional>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/time.hpp"

namespace jackdaw::replica {

// The offsets and the epoch of the follower's log.
struct follower_log {
  offset start;
  offset end;
  leader_epoch last_epoch;  // of its last record; -1: none
};

struct follower_step {
  enum class kind : std::uint8_t {
    fetch,           // from `at`: this log has all records before it; `epoch` is that of the last one
    append,          // append the records of the last fetch, up to `at`
    cut,             // forget everything at or above `at`
    restart,         // forget everything; the log begins at `at`
    restart_remote,  // the same at a remote segment boundary at or above `at`
    pause,           // call next() again at `until`
    wait,            // nothing, until the step that is out is done
    new_role,        // nothing: only a newer state of the cluster helps
  };
  kind what = kind::wait;
  offset at = no_offset;
  leader_epoch epoch{-1};
  time_point until{};
  bool operator==(const follower_step&) const noexcept = default;
};

// A leader's answer to a fetch.
struct fetch_result {
  enum class outcome : std::uint8_t {
    records,          // perhaps none
    diverged,         // the logs part: see diverged_at
    out_of_range,     // the leader's log doesn't hold the offset
    tiered,           // the offset is only in tiered storage
    missed_removals,  // the leader has removed tombstones or markers that this log needs
    other_epoch,      // the leader or this follower doesn't know the newest epoch yet
    failed,           // no answer, or another error
  };
  outcome what = outcome::records;
  offset records_end = no_offset;  // behind the last one; -1: none came
  offset high_watermark{0};        // the leader's
  offset log_start{0};             // the leader's; -1: it doesn't say
  offset log_end = no_offset;      // out_of_range: where the leader's log ends
  // diverged: up to here both logs can be equal: the lower of the offsets at which the epoch that the leader names ends
  // in the two logs.
  offset diverged_at = no_offset;
  offset local_start = no_offset;  // tiered: the leader's local log start offset
};

class partition_follower {
 public:
  // After errors in a row it pauses shortly first, then up to `pause_longest`.
  partition_follower(leader_epoch epoch, const follower_log& log, offset high_watermark, duration pause_longest);

  // The log is damaged from this offset on, and is copied again from there: the first step cuts it, or begins it anew
  // if `at` is its start.
  void damaged_from(offset at);

  // The next step; `wait` while one is out.
  follower_step next(time_point now);

  // ---- events: the result of the step that is out
  void fetched(const fetch_result& answer, time_point now);
  // The log as it is after append, cut or restart; failed(): the step failed, and is tried again after a pause.
  void done(const follower_log& log);
  void failed(time_point now);
  // The log's start has moved without a step, by retention; not beyond its end.
  void log_start_moved(offset start);

  // ---- the current state
  // The next step is an append: do it while the answer's bytes are there.
  bool wants_append() const noexcept { return !is_out_ && wanted_.what == follower_step::kind::append; }
  leader_epoch epoch() const noexcept { return epoch_; }
  offset high_watermark() const noexcept { return high_watermark_; }
  offset log_end() const noexcept { return log_.end; }
  // The number of records that the leader has committed and this log doesn't have.
  std::int64_t lag() const noexcept {
    return leaders_high_watermark_ > log_.end ? leaders_high_watermark_ - log_.end : 0;
  }
  offset leader_log_start() const noexcept { return leaders_start_; }
  // Where the leader's log begins, if this one should begin there, too.
  std::optional<offset> wanted_log_start() const noexcept;

 private:
  void want(follower_step::kind what, offset at);
  void want_fetch();
  void want_next();
  bool must_ask_for_start() const noexcept;
  void heard_start(offset leaders, time_point now);
  void pause(time_point now);
  void know_high_watermark(offset leaders);

  leader_epoch epoch_;
  follower_log log_;
  offset high_watermark_;
  duration pause_longest_;
  std::uint32_t failures_ = 0;  // in a row
  follower_step wanted_;        // not given out yet, or given out
  bool is_out_ = false;
  bool continues_ = false;       // the log is known to continue the leader's
  bool asks_for_start_ = false;  // by the fetch that is wanted
  offset damaged_from_ = no_offset;
  offset leaders_start_{0};
  offset leaders_high_watermark_{0};
};

}  // namespace jackdaw::replica
