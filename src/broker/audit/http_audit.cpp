#include "jackdaw/broker/http_audit.hpp"

#include <string>
#include <utility>

#include "audit_feature.hpp"
#include "auditor.hpp"
#include "entry/shard_state.hpp"

namespace jackdaw::broker {

audit::actor audit_actor_of(std::string_view address, audit::access_path path, std::string_view listener) {
  return {.host = std::string(host_of(address)), .listener = std::string(listener), .path = path};
}

audit::actor audit_actor_of(const outside_caller& requester, audit::access_path path, std::string_view listener) {
  return {.principal = requester.type + ':' + requester.name,
          .groups = requester.groups,
          .token_id = requester.token_id,
          .host = std::string(host_of(requester.address)),
          .listener = std::string(listener),
          .mechanism = std::string(audit_mechanism_of(requester.proof)),
          .path = path};
}

void set_audit_status(audit::record& entry, int status) {
  entry.result = audit_outcome_of_status(status);
  if (entry.result != audit::outcome::success) entry.error = "HTTP " + std::to_string(status);
}

void audit_http_request(broker::shard& shard, audit::record entry) {
  if (const auto* feature = shard.state().features.find<audit_feature>())
    feature->recorder().http_request(std::move(entry));
}

void audit_http_authentication(broker::shard& shard, const audit::actor& who) {
  if (const auto* feature = shard.state().features.find<audit_feature>()) feature->recorder().http_authenticated(who);
}

}  // namespace jackdaw::broker
