// The state that a partition has only in one role (replica/lifecycle.hpp).
#pragma once

#include <cstdint>
#include <optional>
#include <variant>

#include "jackdaw/base/timer_queue.hpp"
#include "jackdaw/replica/lifecycle.hpp"
#include "jackdaw/replica/partition_follower.hpp"
#include "jackdaw/replica/partition_leader.hpp"
#include "partitions/replication/ack_queue.hpp"
#include "partitions/replication/ack_timer.hpp"
#include "partitions/replication/follower_position.hpp"
#include "partitions/requests/sequence_gaps.hpp"

namespace jackdaw::broker {

class partition_extension;

struct offline {};

struct preparing {
  partition_extension* by = nullptr;
  replica::role wanted = replica::role::following;  // as in partition_extension::obstacle_to()
  std::string_view obstacle{};                      // its result, a literal
};

struct following {
  broker_id leader;
  replica::partition_follower core;
  std::uint64_t number = 0;      // unique among the roles of this shard's partitions
  replica::follower_step out{};  // the last step that was begun
  timer_queue::handle pause{};
  std::optional<time_point> disk_throttled_until{};
  shard_id fetch_host{0};
  std::optional<partition_fetch> fetch{};  // as last sent to `fetch_host`; its ID is 0 once a response has ended it
  std::uint64_t continued_fetch = 0;       // the ID for the next fetch, if the leader is already reading from there
  bool has_appended = false;
  leader_epoch unlisted_epoch{};  // an epoch of replicated batches that the leader's history lacks
};

struct leading {
  replica::partition_leader core;
  ack_queue for_all{};   // appends with acks=all, until the high watermark reaches their end
  ack_queue for_sync{};  // other appends, until this broker holds them, synced where the topic asks for that
  sequence_gaps gaps{};
  ack_timers acks{};
  timer_queue::handle isr_timer{};
  bool is_recovering = false;  // elected unclean: the controller waits for this leader's word that it serves (KIP-704)
};

// In the order of replica::role.
using role_state = std::variant<offline, preparing, following, leading>;

}  // namespace jackdaw::broker
