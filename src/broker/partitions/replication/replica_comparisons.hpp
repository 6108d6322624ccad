// Replicas in sync whose records are compared, one piece of one partition at a time. Leader and followers do the same:
//
//   idle --next()--> a worker reads a piece here --> the others in sync are asked for it --> idle
//                                                      |--most have other records--> report_corrupt: copied again
//                                                      '--nobody can tell--> the leader's log says so
//
// replica::settle decides, so each replica knows its own part and nobody has to be told. The others are asked as by a
// client that debugs, so brokers of any version answer, leading or not.
#pragma once

#include <vector>

#include "context/shard_context.hpp"
#include "jackdaw/metadata/records.hpp"
#include "jackdaw/protocol/messages/fetch.hpp"
#include "jackdaw/replica/comparison.hpp"
#include "partition_roles.hpp"
#include "partitions/partition_table.hpp"

namespace jackdaw::broker {

class replica_comparisons {
 public:
  replica_comparisons(shard_context& shard, partition_table& table) : shard_(shard), table_(table) {}

  // Begins a comparison, unless the last is under way; called every few seconds.
  void next();
  void close() { is_closed_ = true; }

 private:
  struct piece;

  // Null if the partition can't be compared now.
  const metadata::partition_state* state_of(const partition& p) const;
  partition* choose();
  task<> compare(partition* p);
  // False if the partition's leader, its replicas in sync, or its log here have changed since the piece was chosen.
  bool is_unchanged(const piece& mine) const;
  task<> ask_replica(piece* mine, std::size_t place);
  static bool note_response(piece& mine, std::size_t from, const protocol::fetch_response& response);
  void settle(partition& p, const piece& mine);
  void say_unclear(partition& p, const piece& mine, offset at);

  shard_context& shard_;
  partition_table& table_;
  std::vector<partition_key> turn_;  // partitions that are still to be compared in this turn
  time_point next_turn_{};
  time_point busy_until_{};  // at the latest: a broker may be silent
  bool is_closed_ = false;
  task_scope tasks_{shard_.tasks};
};

}  // namespace jackdaw::broker
