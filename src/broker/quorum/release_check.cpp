#include "release_check.hpp"

#include <variant>

namespace jackdaw::broker {

release_check::verdict release_check::check(const uuid& incarnation, const raft::message& m, raft_term own_term) {
  const auto* request = std::get_if<raft::append_request>(&m.body);
  const auto* response = std::get_if<raft::append_response>(&m.body);
  if (request == nullptr && response == nullptr)
    return is_rejected(m.from, incarnation) ? verdict::reject : verdict::accept;
  // Release 0.3.0 sets both fields at every feature level.
  if (request != nullptr ? m.leader_time.has_value() : response->copy != raft::copy_state::unknown) {
    has_supported_peer_ = true;
    return verdict::accept;
  }
  if (!is_rejected(m.from, incarnation)) rejected_[m.from] = {incarnation};
  if (request == nullptr || request->last <= raft_index{0} || m.term < own_term || has_supported_peer_)
    return verdict::reject;
  // Vote requests do not show the release, so a single old voter can be elected. But it cannot commit an entry of its
  // own term, because upgraded voters reject its appends.
  auto& first_end = rejected_[m.from].first_end;
  if (first_end.term < m.term) first_end = {request->last, m.term};
  return first_end.term == m.term && request->commit >= first_end.index ? verdict::unsupported_cluster
                                                                        : verdict::reject;
}

bool release_check::is_rejected(broker_id id, const uuid& incarnation) const {
  const auto found = rejected_.find(id);
  return found != rejected_.end() && found->second.incarnation == incarnation;
}

}  // namespace jackdaw::broker
