// Keeps this broker's fast failover policy up to date in the metadata log. The policy tells the controller which
// leaderships it may move before the session timeout if this broker becomes unreachable. A topic must be excluded
// before the broker accepts acks=0 or acks=1 writes for it (entry/unreplicated_writes.hpp).
#pragma once

#include <cstdint>
#include <optional>

#include "context/waits.hpp"
#include "failover_exclusions.hpp"

namespace jackdaw::broker {

// Shard 0's thread only.
class fast_failover {
 public:
  // `send` sends the registration, which contains policy(), to the active controller. `can_commit` returns false if it
  // is known that waiting for a commit is pointless.
  fast_failover(shard_context& control_shard, unique_function<void()> send, unique_function<bool()> can_commit);

  const metadata::fast_failover_policy& policy() const noexcept { return exclusions_.policy(); }
  // Whether acks=0 and acks=1 writes are safe from fast failover.
  bool protects_writes() const;

  // Completes when every shard has an image with the exclusion, and therefore with every leader change before it. Gives
  // up after broker.session.timeout.ms without a controller: by then, the broker may be fenced in any case.
  task<> exclude(uuid topic);
  // Undoes one exclude().
  void include(const uuid& topic);
  // As failover_exclusions::count_incomplete.
  void count_incomplete(const uuid& topic, bool is_incomplete) {
    exclusions_.count_incomplete(topic, is_incomplete);
    policy_changed();
  }

  // -1: no active controller is known.
  void controller_changed(broker_id controller);
  void image_published(const metadata::image& image);

 private:
  bool is_pending(std::int64_t version) const noexcept { return committed_version_ < version; }
  void policy_changed();
  task<> send_until_committed();

  shard_context& shard_;
  unique_function<void()> send_;
  unique_function<bool()> can_commit_;
  failover_exclusions exclusions_;
  std::int64_t committed_version_ = 0;
  std::int64_t sent_version_ = 0;
  broker_id controller_;
  std::optional<time_point> stalled_since_;  // no controller is known, or it has not responded
  wait_list progress_;
  task_scope sending_{shard_.quorum_scope};
};

}  // namespace jackdaw::broker
