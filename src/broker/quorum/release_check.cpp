#include "release_check.hpp"

#include <variant>

#include "jackdaw/controller/features.hpp"

namespace jackdaw::broker {
namespace {

template <class Body>
const Body* body_of(const raft::message* m) {
  return m == nullptr ? nullptr : std::get_if<Body>(&m->body);
}

// Releases up to 0.5.0 send no number, so the older ones are recognized by a probe or by what they omit, and get -1.
std::int16_t protocol_number_of(const release_check::sender& from, const raft::message* m) {
  if (from.protocol_number != 0) return from.protocol_number;
  if (from.probe == probe_result::outdated) return -1;
  const auto* broker = from.registration;
  if (broker != nullptr && broker->incarnation == from.incarnation && is_outdated_registration(*broker)) return -1;
  if (body_of<raft::append_request>(m) != nullptr && !m->leader_time) return -1;
  const auto* response = body_of<raft::append_response>(m);
  return response != nullptr && response->copy == raft::copy_state::unknown ? -1 : 0;
}

}  // namespace

bool is_outdated_registration(const metadata::broker_registered& broker) {
  return !controller::supports(broker, controller::handover_feature, 1);
}

release_check::verdict release_check::check(const sender& from, const raft::message* m, raft_term own_term) {
  const auto* request = body_of<raft::append_request>(m);
  if (!is_rejected(from.id, from.incarnation)) {
    if (protocol_number_of(from, m) >= oldest_protocol_number) {
      if (from.probe == probe_result::pending && !has_supported_peer_) return verdict::await_probe;
      // Other messages may not show the release.
      if (request != nullptr || body_of<raft::append_response>(m) != nullptr) has_supported_peer_ = true;
      return verdict::accept;
    }
    rejected_[from.id] = {from.incarnation};
  }
  if (request == nullptr || request->last <= raft_index{0} || m->term < own_term || has_supported_peer_)
    return verdict::reject;
  // Vote requests may not show the release, so a single old voter can be elected. But it cannot commit an entry of its
  // own term, because upgraded voters reject its appends.
  auto& first_end = rejected_[from.id].first_end;
  if (first_end.term < m->term) first_end = {request->last, m->term};
  return first_end.term == m->term && request->commit >= first_end.index ? verdict::unsupported_cluster
                                                                         : verdict::reject;
}

bool release_check::is_rejected(broker_id id, const uuid& incarnation) const {
  const auto found = rejected_.find(id);
  return found != rejected_.end() && found->second.incarnation == incarnation;
}

}  // namespace jackdaw::broker
