// The transaction markers that the coordinator has yet to get acknowledged, and which of them to send next. Pure.
//
// Markers wait by partition, so an unavailable partition costs the same however many transactions wait for it. take()
// and retry_some() do a bounded amount of work.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <list>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "context/partition_key.hpp"
#include "jackdaw/coordinator/transactions/transaction_messages.hpp"
#include "jackdaw/metadata/image.hpp"

namespace jackdaw::broker {

class marker_queue {
 public:
  static constexpr std::size_t markers_per_turn = 1'000;

  struct transaction {
    std::uint64_t number = 0;
    coordinator::marker_order order;  // without its partitions
    std::size_t unwritten = 0;
    // The partitions, if the markers list them (partitions/requests/transaction_outcome.hpp).
    std::vector<std::byte> listed{};
  };
  using transaction_ptr = std::shared_ptr<transaction>;
  struct marker {
    transaction_ptr of;
    partition_key partition;
  };

  // Ignores a transaction that is already in the queue.
  void add(coordinator::marker_order order);
  // The next markers for each leader, sorted by transaction and partition. The caller passes each to finish().
  std::map<broker_id, std::vector<marker>> take(const metadata::image& image);
  void finish(broker_id leader, const marker& m, bool is_written);
  // Ends the backoff of the partitions that have waited longest.
  void retry_some();
  // The transactions whose partitions all have the marker or are deleted.
  std::vector<transaction_ptr> take_completed() { return std::exchange(completed_, {}); }

  bool has_ready() const noexcept { return !ready_.empty(); }
  bool has_delayed() const noexcept { return !delayed_.empty(); }

 private:
  // While `unsent` is not empty, the partition is in exactly one of `ready_` and `delayed_`.
  struct partition_markers {
    std::list<transaction_ptr> unsent;
    std::size_t in_flight = 0;
    bool is_failing = false;
  };

  std::size_t allowance(broker_id leader, const partition_markers& p);
  void count_written(const transaction_ptr& t);

  std::set<std::pair<std::string, producer_epoch>> open_;
  std::map<partition_key, partition_markers> partitions_;
  std::deque<partition_key> ready_;
  std::deque<partition_key> delayed_;
  std::map<broker_id, std::size_t> in_flight_;
  std::vector<transaction_ptr> completed_;
  std::uint64_t last_number_ = 0;
};

}  // namespace jackdaw::broker
