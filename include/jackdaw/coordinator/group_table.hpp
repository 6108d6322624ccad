// What is replicated of all groups and transactions: the last stored generation of each group, its committed offsets,
// and offsets that wait for the end of a transaction; beside them the transactional ids. One state, so that a
// transaction's offsets are committed by the same decision as the transaction. Replaying records is the only thing that
// changes it, so equal logs give equal tables. A copy shares what doesn't change afterwards: taking one for a snapshot
// costs nothing, and another thread may read it.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/time.hpp"
#include "jackdaw/coordinator/transactions/transaction_table.hpp"
#include "jackdaw/metadata/persistent_map.hpp"
#include "jackdaw/metadata/records.hpp"

namespace jackdaw::coordinator {

struct offset_key {
  std::string topic;
  partition_id partition;
  auto operator<=>(const offset_key&) const = default;
};

// Finds an offset_key without a copy of the topic's name.
struct offset_key_view {
  std::string_view topic;
  partition_id partition;
  std::strong_ordering operator<=>(const offset_key& key) const noexcept {
    const auto by_topic = topic <=> std::string_view(key.topic);
    return std::is_eq(by_topic) ? partition <=> key.partition : by_topic;
  }
};

struct stored_offset {
  uuid topic_id;  // zero: the client knew none
  jackdaw::offset offset;
  std::string metadata;
  timestamp_ms committed_at;
  timestamp_ms expires_at;  // -1: by the group's retention
  jackdaw::leader_epoch leader_epoch;
  bool is_mirrored = false;  // see metadata::committed_offset
  bool operator==(const stored_offset&) const = default;
};

// The key of an offset that a producer has sent in a transaction that hasn't ended.
struct pending_key {
  jackdaw::producer_id producer_id;
  offset_key offset_of;
  auto operator<=>(const pending_key&) const = default;
};

// The same key ordered by the offset's partition, so that the transactions that one offset waits for are found without
// a look at all.
struct unstable_key {
  offset_key offset_of;
  jackdaw::producer_id producer_id;
  auto operator<=>(const unstable_key&) const = default;
};

// Sorts before all producers of one offset.
struct unstable_key_view {
  std::string_view topic;
  partition_id partition;
  std::strong_ordering operator<=>(const unstable_key& key) const noexcept {
    const auto by_offset = offset_key_view{topic, partition} <=> key.offset_of;
    return std::is_eq(by_offset) ? std::strong_ordering::less : by_offset;
  }
};

struct stored_kind;  // runtime/stored_kinds.hpp

class group_entry : public boost::intrusive_ref_counter<group_entry> {
 public:
  using offset_map = metadata::persistent_map<offset_key, stored_offset>;
  using pending_map = metadata::persistent_map<pending_key, stored_offset>;
  using unstable_map = metadata::persistent_map<unstable_key, timestamp_ms>;  // with the time of the commit

  explicit group_entry(metadata::edit_id edit) : edit_(edit) {}
  group_entry(metadata::edit_id edit, const group_entry& other)
      : boost::intrusive_ref_counter<group_entry>(),
        stored_(other.stored_),
        offsets_(other.offsets_),
        pending_(other.pending_),
        unstable_(other.unstable_),
        kind_(other.kind_),
        edit_(edit) {}

  // The last generation of a classic group. Null for a group of another kind, and for one that never had members: that
  // one exists until it is removed, with offsets or without.
  const metadata::group_stored* stored() const noexcept { return stored_.get(); }
  // The state of a group that the coordinator assigns itself; else null.
  const stored_kind* kind() const noexcept { return kind_.get(); }
  // The same for callers that keep it: the newest table may be made anew while the group stays as it is.
  std::shared_ptr<const stored_kind> shared_kind() const noexcept { return kind_; }
  const offset_map& offsets() const noexcept { return offsets_; }
  // Offsets that count once their producer's transaction is committed.
  const pending_map& pending() const noexcept { return pending_; }
  // Whether some transaction may yet change this offset (KIP-447).
  bool is_unstable(const offset_key& key) const noexcept {
    return newest_pending({key.topic, key.partition}).has_value();
  }
  // When the last producer committed it with a transaction that is open; nothing if there is none.
  std::optional<timestamp_ms> newest_pending(const offset_key_view& key) const noexcept;
  bool operator==(const group_entry& other) const;

 private:
  friend class group_table;

  std::shared_ptr<const metadata::group_stored> stored_;
  offset_map offsets_;
  pending_map pending_;
  unstable_map unstable_;  // of pending_
  std::shared_ptr<stored_kind> kind_;
  metadata::edit_id edit_;
};

// Gives offsets that are about to be committed, at once or `with_transaction`, their time: later than the time of
// offsets that wait for the end of a transaction, even if the clock stood still or went back. So the offset written
// last counts, whichever transaction ends last. `entry` is the group's, null if there is none.
void stamp(const group_entry* entry, std::vector<metadata::committed_offset>& offsets, bool with_transaction,
           timestamp_ms now);

metadata::committed_offset committed_of(const offset_key& key, const stored_offset& o);
// The records that create this group in a table that lacks it.
void for_each_record(const std::string& name, const group_entry& entry,
                     const std::function<void(metadata::record)>& yield);

// A group or a transactional id whose state makes no sense, and why: a broken invariant.
struct broken_part {
  std::string name;
  std::string why;
};

class group_table {
 public:
  using entry_map = metadata::persistent_map<std::string, boost::intrusive_ptr<group_entry>>;

  // Records of other kinds change nothing. True if the record is of a group or a transaction.
  bool replay(const metadata::record& r);
  // Replays a committed record, which can't be refused any more. If the record breaks an invariant its group loses its
  // members, which join again, and keeps its offsets; all other groups stay as they are.
  bool replay_committed(const metadata::record& r);
  // The broken groups and transactional ids since the last call.
  std::vector<broken_part> take_broken() { return std::exchange(broken_, {}); }

  // How many records of groups and transactions this table, or the one that it was copied from, has replayed.
  std::uint64_t replays() const noexcept { return replays_; }

  // Lives until the next replay.
  const group_entry* find(std::string_view group) const noexcept;
  // In the order of names.
  const entry_map& groups() const noexcept { return groups_; }
  // The names of the groups that have members: a new coordinator begins with them, however many others there are.
  using name_set = metadata::persistent_map<std::string, bool>;
  const name_set& occupied() const noexcept { return occupied_; }

  const transaction_table& transactions() const noexcept { return transactions_; }

  // Whether some share group has had progress in a partition, at whatever time.
  bool has_shared() const noexcept { return has_shared_; }

  // Whether the table lacks all offsets and transactions, because its node has a partial copy of the metadata log. It
  // then ignores their records.
  bool is_partial() const noexcept { return is_partial_; }
  // Takes time for each group, but not for each offset.
  group_table partial_copy() const;
  // A share() that is not partial. The caller replays the offsets that it needs.
  group_table share_for_offsets();

  // About the memory that the table takes.
  std::size_t bytes() const noexcept { return bytes_ + transactions_.bytes(); }

  // A copy that later replays here don't change, and that can replay records itself.
  group_table share();
  // The records that make this table from the empty one: its part of a snapshot.
  void for_each_record(const std::function<void(metadata::record)>& yield) const;
  bool operator==(const group_table& other) const;

 private:
  bool on(const metadata::group_stored& r);
  bool on(const metadata::group_removed& r);
  bool on(const metadata::offsets_committed& r);
  bool on(const metadata::offsets_removed& r);
  bool on(const metadata::offsets_pending& r);
  bool on(const metadata::offsets_settled& r);
  bool on(const metadata::transaction_stored& r);
  bool on(const metadata::transaction_removed& r);
  bool on(const metadata::group_changed& r);
  template <class Other>
  bool on(const Other&) {
    return false;
  }
  group_entry& change(const std::string& group);
  void drop(const std::string& group);
  void set_aside(const std::string& group);
  void note_members(const std::string& group, const group_entry& entry);
  void set_pending(group_entry& entry, pending_key key, stored_offset value);
  void forget_pending(group_entry& entry, const pending_key& key);
  void forget_all_pending(group_entry& entry, const offset_key& key);
  void set_offset(group_entry& entry, const offset_key_view& key, stored_offset value);

  entry_map groups_;
  name_set occupied_;  // each with true
  transaction_table transactions_;
  std::size_t bytes_ = 0;
  std::uint64_t replays_ = 0;
  bool has_shared_ = false;
  bool is_partial_ = false;
  std::vector<broken_part> broken_;
  metadata::edit_id edit_ = metadata::edit_id::fresh();
};

}  // namespace jackdaw::coordinator
