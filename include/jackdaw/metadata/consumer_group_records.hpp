// The replicated state of consumer groups (KIP-848). It can be written as Kafka's ConsumerGroupMetadataValue,
// ConsumerGroupMemberMetadataValue, ConsumerGroupTargetAssignment... and ConsumerGroupCurrentMemberAssignmentValue.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "jackdaw/base/time.hpp"
#include "jackdaw/metadata/group_members.hpp"

namespace jackdaw::metadata {

struct consumer_group_head {
  std::int32_t group_epoch = 0;       // rises whenever partitions may have to be assigned anew
  std::int32_t assignment_epoch = 0;  // the group epoch that the target assignments are of
  timestamp_ms state_since{};         // when the last member left, or the first one joined
  std::uint64_t topics_hash = 0;      // of the subscribed topics' ids and sizes; can lag while an assignment is pending
  std::string assignor{};             // that made the target assignments
  bool operator==(const consumer_group_head&) const = default;
};

// Kafka's numbers.
enum class consumer_member_state : std::int8_t { stable = 0, unrevoked_partitions = 1, unreleased_partitions = 2 };

// A classic assignment protocol that a member supports, with its subscription, for members that still use JoinGroup.
struct classic_protocol {
  std::string name;
  std::vector<std::byte> metadata;
  bool operator==(const classic_protocol&) const = default;
};

struct consumer_member {
  std::string member_id;
  std::optional<std::string> instance_id;
  std::optional<std::string> rack;
  std::string client_id;
  std::string client_host;
  std::vector<std::string> topics;  // subscribed to by name; ascending, each once
  std::string topic_regex;          // empty: none
  std::optional<std::string> assignor;
  std::int32_t rebalance_timeout_ms = -1;
  std::int32_t epoch = 0;  // the assignment epoch that it has reached; -2: a static member that is away
  std::int32_t previous_epoch = -1;
  consumer_member_state state = consumer_member_state::stable;
  std::vector<topic_partitions> assigned{};
  std::vector<topic_partitions> to_revoke{};  // partitions that the member still has, and is to give up
  std::vector<topic_partitions> target{};
  // The epoch since which the member has each partition of `assigned`, then of `to_revoke`, in their order (KIP-1251).
  std::vector<std::int32_t> since_epochs{};
  std::int32_t classic_session_timeout_ms = -1;  // -1: the member speaks the consumer protocol
  std::vector<classic_protocol> classic_protocols{};

  bool is_classic() const noexcept { return classic_session_timeout_ms >= 0; }
  bool operator==(const consumer_member&) const = default;
};

// About the memory that they take.
std::size_t bytes_of(const consumer_group_head& head) noexcept;
std::size_t bytes_of(const consumer_member& member) noexcept;

using consumer_group_change = members_change<consumer_group_head, consumer_member>;

}  // namespace jackdaw::metadata
