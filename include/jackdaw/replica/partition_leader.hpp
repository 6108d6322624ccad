// The leader's view of one partition's replication: the ISR, how far each follower is, and therefore which records are
// committed. Pure: told of appends, fetches and ISR decisions; answers with the high watermark and ISR proposals.
//
// After every call: the high watermark hasn't moved back, and is at most the end of every member of the ISR, and of
// every proposed member (the controller may have decided the proposal already).
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/time.hpp"

namespace jackdaw::replica {

struct leader_settings {
  std::int32_t min_insync_replicas = 1;
  duration replica_lag_max = std::chrono::seconds(30);
};

// The answer to a produce request with acks=all.
enum class acks_all : std::uint8_t {
  wait,
  done,
  // The batch is in the log, but when it was committed fewer replicas than min.insync.replicas were in sync
  // (NOT_ENOUGH_REPLICAS_AFTER_APPEND).
  not_enough_replicas,
};

// A request to the controller, which decides it (isr_decided) or refuses it (isr_refused).
struct isr_proposal {
  std::vector<broker_id> isr;
  std::int32_t partition_epoch = 0;  // of the state that the proposal changes
  std::vector<broker_epoch> epochs;  // of each broker, from its last fetch; -1: unknown
  std::uint64_t number = 0;          // of this leader's proposals, from 1 on
  bool operator==(const isr_proposal&) const noexcept = default;
};

class partition_leader {
 public:
  struct start {
    broker_id self;
    jackdaw::leader_epoch leader_epoch;
    std::int32_t partition_epoch = 0;
    std::span<const broker_id> replicas;  // self among them
    std::span<const broker_id> isr;       // self among them
    offset log_end;                       // where this leader's epoch begins
    offset high_watermark;                // as it was known locally
    offset held_end = no_offset;          // end of the records that count as held, if not all: the rest isn't synced
    std::size_t adding = 0;               // how many of `replicas` do not count towards the replication factor
  };
  partition_leader(const start& s, const leader_settings& settings, time_point now);

  // ---- events; each returns whether the high watermark moved
  // The end of the local log has moved. Called when records count as held by this broker: when they are appended, or,
  // where records are to be on disk first, when they are synced. For a follower that had all records until now the time
  // to lag begins now, since it didn't need to fetch before.
  bool appended(offset log_end, time_point now);
  // A follower asked for records from `fetch_offset`, so it has all records before. Unknown followers are ignored.
  // `epoch`: of the follower's registration, if the fetch has it.
  bool fetched(broker_id follower, offset fetch_offset, time_point now, broker_epoch epoch = {});
  // The start of the follower's log, from the same fetch.
  void log_starts_at(broker_id follower, offset log_start);
  // The follower's log end offset, from the same fetch. One outside the ISR that lacks only its sync would never reach
  // a moving high watermark, so that waits for it briefly.
  void has_fetched_to(broker_id follower, offset log_end, time_point now, std::span<const broker_id> slow);
  bool time_passed(time_point now);
  bool isr_decided(std::span<const broker_id> replicas, std::span<const broker_id> isr, std::int32_t partition_epoch,
                   time_point now, std::size_t adding = 0);
  // Does nothing if that proposal isn't open any more: a later one may be.
  bool isr_refused(std::uint64_t number, time_point now);
  bool settings_changed(const leader_settings& settings);
  // Whether the broker may be proposed for the ISR: not while it is fenced or shutting down, nor before its first fetch
  // since it registered.
  void eligible(broker_id follower, bool may_be_in_isr);
  // The reassignment in progress, which decides how many replicas an ISR without a slow follower will keep.
  void reassigning(std::span<const broker_id> adding, std::span<const broker_id> removing);

  // ---- effects
  // The ISR that this leader wants, if it differs from the one decided or is asked for in any case; one proposal at a
  // time. A `slow` follower leaves once another one is ahead of it, and does not join, unless the ISR needs it.
  std::optional<isr_proposal> propose_isr(time_point now, bool in_any_case = false,
                                          std::span<const broker_id> slow = {});
  // When propose_isr() may have something new without any event; nullopt: never.
  std::optional<time_point> wake_at() const;

  // ---- the current state
  offset high_watermark() const noexcept { return high_watermark_; }
  offset log_end() const noexcept { return log_end_; }
  jackdaw::leader_epoch epoch() const noexcept { return leader_epoch_; }
  // All records before it are of earlier epochs. While the high watermark is below it, the leader doesn't know how much
  // is committed.
  offset epoch_start() const noexcept { return epoch_start_; }
  std::int32_t partition_epoch() const noexcept { return partition_epoch_; }
  std::size_t isr_size() const noexcept { return isr_size_; }
  bool has_all_in_sync() const noexcept { return isr_size_ == followers_.size() + 1; }
  std::vector<broker_id> isr() const;
  // Whether acks=all may be accepted at all (else NOT_ENOUGH_REPLICAS): min.insync.replicas is capped at the
  // replication factor.
  bool has_enough_replicas() const noexcept;
  // For a request whose last record is before `end`.
  acks_all check(offset end) const noexcept;
  // Whether every replica that could be elected has the records before `end`, even below min.insync.replicas.
  bool is_replicated(offset end) const noexcept;
  // Whether all in-sync followers have stored the records before `end`, and are enough for an ISR.
  bool can_spare_leader(offset end) const noexcept;
  // The end of a follower's log, nullopt before its first fetch of this epoch.
  std::optional<offset> follower_end(broker_id follower) const noexcept;
  // The log start offset that its last fetch reported, or no_offset.
  offset follower_start(broker_id follower) const noexcept;
  bool is_in_sync(broker_id follower) const noexcept;
  // Whether the open ISR proposal has a follower. The controller may have accepted it already.
  bool has_proposed_follower() const noexcept;
  // The lowest log start among the replicas in sync, with this broker's at `own_start`; -1 while one isn't known.
  offset low_watermark(offset own_start) const noexcept;
  // The lowest log end offset among the followers that have made progress, or had every record, within `timeout`.
  std::optional<offset> slowest_active_end(time_point now, duration timeout) const noexcept;
  // Whether the follower asks for records that it got some time ago: perhaps it couldn't append them. Called before
  // fetched().
  bool asks_again(broker_id follower, offset fetch_offset, time_point now) const noexcept;
  // False if a later position of the follower has overtaken this one on another connection. It must not count then,
  // because the follower may have truncated its log since. A follower's process raises `fetch_id` before it lowers its
  // offset. Called before fetched().
  bool accept_position(broker_id follower, broker_epoch epoch, std::int64_t fetch_id, offset fetch_offset) noexcept;
  // The follower is being sent the log's last records. Once it has acknowledged them, it counts as caught up at `now`,
  // however many of its fetches were in flight.
  void sent_all(broker_id follower, time_point now) noexcept;
  // The broker epoch in the follower's last fetch; -1 if it had none.
  broker_epoch follower_epoch(broker_id follower) const noexcept;

 private:
  struct follower_state {
    broker_id id;
    broker_epoch epoch{};
    bool in_isr = false;
    bool proposed = false;  // in the proposal that is out
    bool eligible = true;
    bool is_wanted = false;  // by the last call of propose_isr()
    bool is_adding = false;
    bool is_removing = false;
    std::int64_t fetch_id = 0;
    offset end = no_offset;  // unknown until its first fetch
    offset log_start = no_offset;
    offset leader_end_then;  // the leader's end at its last fetch
    time_point fetched_at{};
    offset sent_end = no_offset;  // of the oldest sent_all() that is not acknowledged
    time_point sent_at{};
    time_point moved_at{};  // when `end` last changed
    // The last time when the follower had all of the leader's records.
    time_point caught_up_at{};
    bool is_joining = false;                    // the high watermark waits for it
    std::optional<time_point> joining_since{};  // of its last attempt
  };

  follower_state* find(broker_id id) noexcept;
  const follower_state* find(broker_id id) const noexcept;
  bool advance();
  bool lags(const follower_state& f, time_point now) const noexcept;
  bool may_join(const follower_state& f) const noexcept;
  void avoid(std::span<const broker_id> slow);

  broker_id self_;
  jackdaw::leader_epoch leader_epoch_;
  std::int32_t partition_epoch_;
  leader_settings settings_;
  std::vector<broker_id> replica_order_;
  std::vector<follower_state> followers_;
  std::size_t isr_size_ = 1;
  std::size_t replication_factor_ = 1;
  bool is_removing_ = false;
  offset epoch_start_;
  offset log_end_;
  offset high_watermark_;
  std::uint64_t last_proposal_ = 0;         // its number
  bool proposal_out_ = false;               // that one
  std::optional<time_point> try_again_at_;  // after a proposal was refused
};

}  // namespace jackdaw::replica
