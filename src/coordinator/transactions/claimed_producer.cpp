#include "claimed_producer.hpp"

namespace jackdaw::coordinator {

using protocol::error_code;

claimant claimant_of(const stored_transaction& t, const producer_claim& claim) noexcept {
  if (claim.id < producer_id{0} || claim.epoch < producer_epoch{0}) return claimant::other;
  if (claim.id == t.producer_id && has_epoch(t, claim.epoch)) return claimant::current;
  if (claim.id == t.next_id && claim.epoch == producer_epoch{0}) return claimant::next;
  if (claim.id == t.previous_id && claim.epoch == t.previous_epoch) return claimant::previous;
  return claimant::other;
}

error_code check_current(const stored_transaction* t, const producer_claim& claim) noexcept {
  if (claim.transactional_id.empty()) return error_code::invalid_request;
  if (t == nullptr) return error_code::invalid_producer_id_mapping;
  const auto sender = claimant_of(*t, claim);
  if (sender == claimant::next) return error_code::concurrent_transactions;
  if (sender == claimant::current)
    return is_prepared(t->state) ? error_code::concurrent_transactions : error_code::none;
  return claim.id == t->producer_id ? error_code::producer_fenced : error_code::invalid_producer_id_mapping;
}

error_code check_after_markers(const stored_transaction* t, const producer_claim& claim) noexcept {
  const bool waits = !claim.transactional_id.empty() && t != nullptr && is_prepared(t->state);
  return waits ? error_code::concurrent_transactions : check_current(t, claim);
}

}  // namespace jackdaw::coordinator
