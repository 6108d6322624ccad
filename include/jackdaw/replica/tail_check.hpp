// Decides whether a replica that restarted after a crash may lead. Pure.
//
// The checkpoints do not cover a log's last seconds, so the replica cannot tell whether its file has lost whole
// batches. It therefore asks the other replicas whether their logs extend its own, and hands the leadership over to the
// longest such log. That log has every record of this one, so the handover is safe whether or not the additional
// records were committed, and whether or not its replica is in the ISR. A log that has diverged never qualifies: a
// higher leader epoch does not prove that it has the committed records.
#pragma once

#include <cstdint>
#include <map>
#include <span>

#include "jackdaw/base/ids.hpp"

namespace jackdaw::replica {

// The log of the elected replica.
struct leader_log {
  leader_epoch elected_in;
  leader_epoch last_epoch;  // of its last record; -1: none
  offset start;
  offset end;
  bool operator==(const leader_log&) const noexcept = default;
};

// Another replica's response.
struct replica_tail {
  broker_epoch registration;  // of the process that responded
  bool extends_leader = false;
  leader_epoch last_epoch{};
  offset end{};
};

// What a replica knows about the end of its log.
enum class tail_state : std::uint8_t {
  confirmed,    // no other log can have records that this one has lost
  unconfirmed,  // the log was recovered after a crash, so the replica waits for the others before it leads
  waited,       // this replica or its leader may have timed out, so it checks only followers that it would truncate
};

class tail_check {
 public:
  struct peer {
    broker_id id;
    broker_epoch registration;
    bool is_online = false;    // the controller would let it lead
    bool is_eligible = false;  // it is in the ISR or the ELR
  };
  // Which replicas without a response are still worth waiting for. One that has reported a longer log counts as online.
  struct waits_for {
    bool online = false;
    bool offline = false;
  };
  struct verdict {
    enum class kind : std::uint8_t {
      confirmed,  // no other log extends this one
      wait,
      timed_out,
      hand_over,
    };
    kind what = kind::wait;
    peer replica{};  // the missing one, or the successor
  };

  void on_response(broker_id from, const replica_tail& tail) { tails_.insert_or_assign(from, tail); }
  // All replicas must respond again.
  void expire();
  // Whether the replica's log is known not to extend this one.
  bool is_ruled_out(broker_id id) const;
  // A longer log counts only while the process that reported it is online, because a restart can shorten it.
  bool has_response(const peer& from) const;
  verdict decide(std::span<const peer> peers, waits_for waits) const;

 private:
  std::map<broker_id, replica_tail> tails_;
};

}  // namespace jackdaw::replica
