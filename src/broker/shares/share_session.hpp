// Share sessions (KIP-932): which partitions a member of a share group reads from this broker, so that its fetches name
// only what changes. When a session ends, the records that it had acquired are released.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "context/partition_key.hpp"
#include "jackdaw/base/shared_budget.hpp"
#include "jackdaw/broker/shard.hpp"

namespace jackdaw::broker {

class share_session {
 public:
  static constexpr std::int32_t epoch_initial = 0;
  static constexpr std::int32_t epoch_final = -1;

  share_session(std::uint64_t number, connection_id connection, budget_lease slot)
      : number_(number), connection_(connection), slot_(std::move(slot)) {}

  // Names it for the owners of partitions, together with the shard.
  std::uint64_t number() const noexcept { return number_; }
  connection_id connection() const noexcept { return connection_; }
  std::int32_t next_epoch() const noexcept { return next_epoch_; }
  void advance_epoch() noexcept { next_epoch_ = next_epoch_ == INT32_MAX ? 1 : next_epoch_ + 1; }
  // The member begins anew, and may still acknowledge the records that it has.
  void begin_again() {
    next_epoch_ = 1;
    partitions_.clear();
  }

  void add(const partition_key& key) { partitions_.insert(key); }
  void forget(const partition_key& key) { partitions_.erase(key); }
  // All partitions, each time beginning with another one.
  std::vector<partition_key> take_turns();

 private:
  std::uint64_t number_;
  connection_id connection_;
  budget_lease slot_;
  std::int32_t next_epoch_ = 1;
  std::set<partition_key> partitions_;
  std::optional<partition_key> first_;  // with which the last turn began
};

// Of one shard's connections. Nothing ends a session but the member, or its connection's end.
class share_session_cache {
 public:
  explicit share_session_cache(shared_budget& node_slots) : slots_(node_slots) {}

  // Null if there is no such session. A session lives until it is removed.
  share_session* find(const std::string& group, const std::string& member) noexcept;
  // A new session, or the member's earlier one, which must be the same connection's. Null when there are too many.
  share_session* begin(const std::string& group, const std::string& member, std::uint64_t number,
                       connection_id connection);
  void remove(const std::string& group, const std::string& member) { all_.erase({group, member}); }
  // Returns the numbers of the removed sessions.
  std::vector<std::uint64_t> remove_all_of(connection_id connection);
  std::size_t size() const noexcept { return all_.size(); }

 private:
  shared_budget& slots_;
  std::map<std::pair<std::string, std::string>, share_session> all_;
};

}  // namespace jackdaw::broker
