// Producers that begin a transaction in a partition. While the coordinator is asked about their first batch, the
// producer's next batches in that partition wait behind it: a producer has several requests in flight, and their order
// is that of its records.
//
//   first batch --begin()--> the coordinator is asked; later ones wait()
//                                '--end()--> they go on in their order, or share the refusal
//
// A refused first batch leaves a hole. Until that batch comes again, no later one is taken (KIP-890).
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <vector>

#include "context/batch_sequence.hpp"
#include "context/partition_key.hpp"
#include "jackdaw/base/time.hpp"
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

  // Keeps the earliest rejected batch of each producer, and ignores batches without a sequence.
  void refused(const append_item& item, time_point now);
  // A batch that came before it was refused, and hasn't come again.
  bool follows_refused(const append_item& item) const;
  // The producer's transaction has begun here, or is over.
  void forget_refused(const append_item& item);

 private:
  struct hole {
    batch_sequence first;
    time_point since;
  };
  struct verification {
    std::optional<leader_epoch> valid_in;  // empty after a marker
    std::vector<append_job_ptr> waiting;
  };
  void forget_old(time_point now);

  std::map<producer_key, verification> in_flight_;
  std::map<producer_key, hole> refused_;
  std::size_t many_ = 1000;  // entries of refused_ at which old ones are removed
};

}  // namespace jackdaw::broker
