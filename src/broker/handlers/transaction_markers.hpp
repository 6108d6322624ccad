// The ends of transactions, on their way from the coordinator to the partitions that have their records:
// WriteTxnMarkers to each leader, again and again until each has it.
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "jackdaw/base/timer_queue.hpp"
#include "jackdaw/coordinator/transactions/transaction_messages.hpp"
#include "jackdaw/protocol/messages/write_txn_markers.hpp"

namespace jackdaw::broker {

class shard_state;

// Runs on shard 0's thread. Forgets all orders when this node stops coordinating: the next coordinator sends the
// markers again, and a marker that comes twice does no harm.
class transaction_markers {
 public:
  explicit transaction_markers(shard_state& control_shard) : control_shard_(control_shard) {}

  // The active coordinator is told when all partitions have the marker, or are deleted.
  void write(coordinator::marker_order order);
  // Sends the markers that came since the last call: one request to each leader.
  void end_of_batch();

 private:
  // Two transactions of one id have different epochs, or follow each other. A late answer to an earlier term of this
  // coordinator says nothing of the transaction that is being ended.
  struct order_key {
    std::int64_t term = 0;
    std::string transactional_id;
    producer_epoch epoch;
    auto operator<=>(const order_key&) const = default;
  };
  using partition = metadata::transaction_partition;
  struct open_order {
    coordinator::marker_order what;  // its partitions are in `unsent` or `sent`, or done
    std::set<partition> unsent;
    std::set<partition> sent;
  };
  // The request to one leader, and the order that each of its markers belongs to.
  struct share {
    protocol::write_txn_markers_request request;
    std::vector<std::pair<order_key, std::vector<partition>>> parts;
    timer_queue::handle leader_check{};
    bool is_abandoned = false;
  };

  std::int64_t term() const;
  void add_to_shares(const order_key& key, open_order& o, std::map<broker_id, share>& shares);
  void send(broker_id leader, share s);
  void check_leader_later(broker_id leader, const std::shared_ptr<share>& s);
  bool is_replaced(broker_id leader, const share& s) const;
  void on_response(const share& s, bytes_view frame);
  void complete_order(const order_key& key);
  void try_later();

  shard_state& control_shard_;
  std::map<order_key, open_order> open_;
  std::set<order_key> to_send_;
  timer_queue::handle again_{};
};

}  // namespace jackdaw::broker
