// Producers that begin a transaction in a partition. While the coordinator verifies their first batch (KIP-890), their
// next batches for that partition wait behind it.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "context/partition_key.hpp"
#include "partition_jobs.hpp"

namespace jackdaw::broker {

// Of one shard's partitions, on its thread.
class verification_queue {
 public:
  // A producer in a partition.
  struct producer_key {
    partition_key partition;
    producer_id producer;
    auto operator<=>(const producer_key&) const noexcept = default;
  };
  static producer_key key_of(const append_item& item);

  // Whether the coordinator is being asked about an earlier batch of that producer.
  bool must_wait(const append_item& item) const;
  void begin(const append_item& item, leader_epoch epoch) { in_flight_[key_of(item)].valid_in = epoch; }
  // The marker may have ended the transaction that the coordinator is about to confirm.
  void marker_appended(const append_item& marker);
  // Whether the coordinator's response still holds: no marker came since begin(), here or at another leader.
  bool is_current(const append_item& item, leader_epoch epoch) const;
  // `piece` has one item, for which must_wait is true.
  void wait(append_job_ptr piece);
  // The first batch was appended or refused. Gives the batches that waited behind it.
  std::vector<append_job_ptr> end(const producer_key& key);

 private:
  struct verification {
    std::optional<leader_epoch> valid_in;  // empty after a marker
    std::vector<append_job_ptr> waiting;
  };

  std::map<producer_key, verification> in_flight_;
};

}  // namespace jackdaw::broker
