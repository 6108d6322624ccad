// Replicas of this broker that it can't use, and what the active controller is told of them (partition_events), so that
// other brokers lead:
//
//   in a failed directory   until the next start, and then until the directory is back or isn't among log.dirs any more
//   with a damaged log      the log lost records, or can't be written to: once the controller knows, and the log can be
//                           used, it is a replica like any other, that has to catch up
//
// The cluster's state answers (partition_state::lost_replicas): a replica that is lost there and can be used here is
// reported back.
#pragma once

#include <unordered_set>

#include "context/partition_key.hpp"
#include "context/shard_context.hpp"
#include "jackdaw/metadata/records.hpp"
#include "partitions/partition.hpp"
#include "partitions/partition_events.hpp"

namespace jackdaw::broker {

class lost_replicas {
 public:
  lost_replicas(shard_context& shard, partition_events& events) : shard_(shard), events_(events) {}

  // ---- failed directories
  void add(const partition_key& key) {
    if (gone_.insert(key).second) events_.replica_in(key, metadata::lost_directory);
  }
  void forget(const partition_key& key) { gone_.erase(key); }
  bool contains(const partition_key& key) const { return gone_.contains(key); }

  // ---- data directories by their ids
  // This broker has no log of the partition. Whether the log is in a data directory that isn't there, and may be needed
  // as it is: a new log would be taken for it.
  bool is_away(const partition_key& key, const metadata::partition_state& state) const;
  // Tells the controller of such a log. An eligible replica stays so until an operator gives its directory up.
  void report_away(const partition_key& key, const metadata::partition_state& state);
  // The log in use is an older copy: the one that the state means is in a data directory that isn't there, and may be
  // back.
  bool is_older_copy(const metadata::partition_state& state) const;
  // The log is in this data directory: the cluster's state has to say so if this broker has, or had, others.
  void is_in(const partition_key& key, const metadata::partition_state& state, std::size_t directory);

  // The log has records, but the metadata has lost the partition's allocation. The controller responds by making this
  // replica the leader and the only member of the ISR. Until then the replica has no role.
  void claim(const partition& p) { events_.replica_in(p.key(), shard_.storage().directory_id(p.directory())); }

  // ---- damaged logs
  // The log lost its last records. True: this replica must not lead, since others may have more.
  bool lost_records(partition& p);
  // The log takes no writes, or some of its records can't be read. True: another broker can lead meanwhile.
  bool mark_unwritable(partition& p);
  // The same of a log that is sound, or couldn't be opened or made: until another broker leads nothing changes.
  void cannot_write(const partition_key& key);
  void can_write_again(const partition& p) {
    if (!p.health().has_unreported_fault()) events_.replica_in(p.key(), shard_.storage().directory_id(p.directory()));
  }
  // The log has just been opened, and may lack records that it had at the end of the last run.
  void lost_while_closed(partition& p, bool is_certain = false);
  // The cluster's state says something new of a partition, or its log can be used again.
  void follow(partition& p, const metadata::partition_state& state);

  bool is_anybody_else_in_sync(const metadata::partition_state& state) const;

  // An incomplete replica is not lost: it stays in the ISR, and is only the last choice in elections.
  void set_incomplete(const partition_key& key, bool is_incomplete) {
    const bool has_changed = is_incomplete ? incomplete_.insert(key).second : incomplete_.erase(key) != 0;
    if (has_changed) events_.completeness_changed(key.topic_id, is_incomplete);
  }

 private:
  bool give_up(const partition_key& key);
  uuid named_by(const metadata::partition_state& state) const;
  bool has_its_directory(const partition_key& key, const metadata::partition_state& state) const;

  shard_context& shard_;
  partition_events& events_;
  std::set<partition_key> incomplete_;
  std::unordered_set<partition_key, partition_key_hash> gone_;
};

}  // namespace jackdaw::broker
