// Why a group rebalanced, and how long it took: what `jackdaw group explain` tells. The last rebalances are kept.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <string>
#include <vector>

#include "jackdaw/base/time.hpp"

namespace jackdaw::coordinator {

enum class cause_kind {
  joined,
  joined_again,
  left,
  session_over,
  did_not_sync,
  did_not_revoke,
  protocols_changed,
  topics_changed,
  store_failed,
  settings_changed,
  caught_up,
  rights_changed
};

// What began a rebalance, and the member that did.
struct rebalance_cause {
  cause_kind kind = cause_kind::joined;
  std::string member_id;
  std::string reason;  // as the client gave it; may be empty
  std::string client_id{};
  std::string client_host{};
};

// In a group whose members reach their targets one by one (KIP-848) the generation is the epoch, "joined" is when
// partitions were assigned, and "synced" is when every member had its own.
struct rebalance_report {
  timestamp_ms began;
  std::vector<rebalance_cause> causes;    // the first began it; the others came while it was prepared
  std::int32_t generation = -1;           // that the rebalance led to; -1: not yet
  std::int64_t joined_after_ms = -1;      // until all had joined
  std::int64_t synced_after_ms = -1;      // until the leader's assignment was there and stored
  std::string slowest_member;             // the last one to join
  std::vector<std::string> dropped;       // members that didn't join in time
  std::size_t member_count = 0;           // afterwards
  std::int32_t partitions_moved = -1;     // to another member, of those assigned
  std::int32_t partitions_assigned = -1;  // assigned; -1: not a consumer's assignment
};

// A rebalance has started or completed.
struct rebalance_notice {
  std::string group;
  bool is_completed = false;
  rebalance_report report;
};

class group_history {
 public:
  // Old reports are dropped when there are more than reports_max, or more than bytes_max in all. Texts, which clients
  // choose, are cut to text_max bytes.
  static constexpr std::size_t reports_max = 20;
  static constexpr std::size_t bytes_max = 256 << 10;
  static constexpr std::size_t text_max = 300;
  // The most entries kept of one rebalance, which a thousand members may cause together.
  static constexpr std::size_t causes_max = 100;
  static constexpr std::size_t dropped_max = 100;

  void caused(rebalance_cause cause, bool begins, now_t now);
  void member_joined(const std::string& member_id);
  void member_dropped(const std::string& member_id);
  void join_done(std::int32_t generation, std::size_t members, now_t now);
  // join_done() for a group epoch. An epoch that couldn't be stored comes a second time: false then, and the history
  // has it once.
  bool epoch_done(std::int32_t epoch, std::size_t members, now_t now);
  void assigned(std::int32_t moved, std::int32_t total);
  void sync_done(now_t now);

  // Appends the starts and completions since `cursor`, which is 0 for a new history, and advances it.
  void read_notices(const std::string& group, std::uint64_t& cursor, std::vector<rebalance_notice>& out) const;

  // About the memory that the history takes.
  std::size_t bytes() const noexcept { return bytes_; }
  // The newest last.
  const std::deque<rebalance_report>& reports() const noexcept { return reports_; }

 private:
  void grow(std::size_t bytes);

  std::deque<rebalance_report> reports_;
  std::uint64_t started_ = 0;  // rebalances, including those whose reports were dropped
  std::size_t bytes_ = 0;
  time_point began_{};
};

// As docs/development/formats/group_history.md has it: "session_over".
const char* name_of(cause_kind kind) noexcept;

}  // namespace jackdaw::coordinator
