// The decisions of write_step.
//
// Invariant: in each partition, an epoch and a sequence number always identify the same record. The batches depend only
// on the state and the records, and the state advances only when every batch has a definite outcome.
#pragma once

#include "jackdaw/admin/idempotent_writes.hpp"

namespace jackdaw::admin {

struct planned_write {
  std::size_t topic = 0;
  partition_id partition;
  partition_write_state from;
  std::vector<std::size_t> records{};  // indexes into the step's records
  std::size_t bytes = 0;
  bool has_more = false;  // the partition has further records in this step
};

struct write_response {
  protocol::error_code error = protocol::error_code::network_exception;
  std::string message{};
  std::map<std::size_t, std::string> record_errors{};  // by index in the batch
};

// At most one batch for each partition, because a leader remembers only a producer's last five batches.
std::vector<planned_write> plan_writes(const write_state& state, std::span<const step_record> records);
// Set if sending the batches could create duplicates.
std::optional<std::string> write_risk(const write_state& state, std::span<const planned_write> batches,
                                      std::int64_t now_ms);
// `responses` are in the order of `batches`. Throws if the call must be repeated.
write_result apply_write_responses(const write_state& state, std::span<const planned_write> batches,
                                   std::span<const write_response> responses, std::int64_t now_ms);

}  // namespace jackdaw::admin
