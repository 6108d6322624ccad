// The states of a replica whose log is open, and which operations on that log may overlap. Pure.
//
//              .--> preparing --.
//    offline --+--> following --+--> offline          leading --next leader epoch--> leading
//              '--> leading ----'
//
// The role follows the cluster metadata. Health and operations are independent of it: a truncation can outlast the role
// that started it, and a leader can be unwritable.
#pragma once

#include <array>
#include <cstdint>
#include <initializer_list>

#include "jackdaw/base/ids.hpp"

namespace jackdaw::replica {

enum class role : std::uint8_t {
  offline,    // the partition has no leader, or this replica cannot take its role yet
  preparing,  // a feature changes the log before the replica takes its role
  following,
  leading,
};

constexpr bool is_valid_transition(role from, role to) noexcept {
  return from == role::offline || to == role::offline || (from == role::leading && to == role::leading);
}

enum class operation : std::uint8_t {
  // These complete synchronously, so they never delay another operation.
  produce,      // an append for a Produce request
  append,       // another append of the leader, such as a transaction marker
  replicate,    // an append of records that another log already has
  roll,         // of a segment that is not full
  role_change,  // to following or leading

  // These hold a lease while they run.
  read,                // a long read, such as an upload
  batch_check,         // a worker checks the batch that is next to be appended
  sync,                // fsync
  recovery,            // rewrites the records whose sync failed
  truncation,          // also a restart at another offset
  retention,           // deletes segments, and renames files
  compaction,          // replaces closed segments
  repair,              // rewrites a segment that has corrupt batches
  removal_checkpoint,  // a write of that file
  move,                // to another data directory, until the copy has replaced the log
  directory_switch,    // the last step of a move
  directory_cleanup,   // deletes the directory that the log has left

  // These are conditions that the partition derives from its state.
  required_sync,   // the topic's flush settings require a sync of appended records
  failed_sync,     // the log rejects writes until a recovery has succeeded
  partial_replay,  // the producer state lacks corrupt batches, or the log its first segments
  handover,        // the leader is about to be replaced
};

inline constexpr std::size_t operation_count = static_cast<std::size_t>(operation::handover) + 1;

class operation_set {
 public:
  constexpr operation_set() noexcept = default;
  constexpr operation_set(std::initializer_list<operation> operations) noexcept {
    for (const auto one : operations) set(one, true);
  }
  constexpr void set(operation one, bool is_member) noexcept {
    bits_ = is_member ? bits_ | bit(one) : bits_ & ~bit(one);
  }
  constexpr bool contains(operation one) const noexcept { return (bits_ & bit(one)) != 0; }
  constexpr bool intersects(operation_set other) const noexcept { return (bits_ & other.bits_) != 0; }

 private:
  static constexpr std::uint32_t bit(operation one) noexcept { return 1U << static_cast<unsigned>(one); }
  std::uint32_t bits_ = 0;
};

// The one table of conflicts: what must have ended before `next` starts. It is not symmetric. For example, a move can
// start during a compaction, which then stops at its next step.
constexpr operation_set blockers_of(operation next) noexcept {
  using enum operation;
  switch (next) {
    // After a failed sync these do not wait: the log rejects them, so that the client tries another replica.
    case produce: return {batch_check, directory_switch, handover};
    case append:
    case batch_check: return {batch_check, directory_switch};
    // A leader of the previous release takes the next fetch offset as the acknowledgement.
    case replicate: return {batch_check, directory_switch, truncation, failed_sync, recovery, required_sync};
    case roll: return {batch_check, directory_switch, truncation, failed_sync};
    case role_change: return {truncation};
    case read: return {truncation, failed_sync};
    case sync: return {sync, failed_sync, recovery};
    case recovery: return {sync, recovery};
    case truncation:
      return {batch_check, directory_switch, truncation, failed_sync, recovery, required_sync, retention};
    // A move copies segments by offset, so none may be deleted or replaced meanwhile.
    case retention: return {truncation, move, retention};
    case compaction: return {truncation, move, compaction, repair, failed_sync, partial_replay};
    case repair: return {truncation, move, compaction, repair, failed_sync};
    case removal_checkpoint: return {removal_checkpoint};
    case directory_switch:
      return {batch_check, directory_switch, truncation, failed_sync, recovery, retention, directory_cleanup};
    case move:
    case directory_cleanup:
    case required_sync:
    case failed_sync:
    case partial_replay:
    case handover: return {};
  }
  return {};
}

// Whether a worker may change files. The log's directory is then not deleted, and the broker does not stop, before the
// operation has ended.
constexpr bool writes_files(operation one) noexcept {
  return one != operation::read && one != operation::batch_check && one != operation::directory_switch;
}

// The operations that hold a lease on one log.
class running_operations {
 public:
  // No operation waits for a read, so reads are not counted.
  constexpr void start(operation one) noexcept {
    if (one != operation::read && count_of(one)++ == 0) running_.set(one, true);
  }
  constexpr void finish(operation one) noexcept {
    if (one != operation::read && --count_of(one) == 0) running_.set(one, false);
  }
  constexpr operation_set all() const noexcept { return running_; }

 private:
  constexpr std::uint16_t& count_of(operation one) noexcept { return counts_[static_cast<std::size_t>(one)]; }

  operation_set running_;
  std::array<std::uint16_t, operation_count> counts_{};  // a cancelled move can overlap its successor
};

}  // namespace jackdaw::replica
