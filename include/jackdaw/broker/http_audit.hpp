// Audit records of the HTTP listeners. The Kafka requests that a route sends for its caller have their own records.
#pragma once

#include <string_view>

#include "jackdaw/audit/record.hpp"
#include "jackdaw/broker/shard.hpp"

namespace jackdaw::broker {

audit::outcome audit_outcome_of_status(int status) noexcept;
audit::activity audit_activity_of(std::string_view method, bool is_change) noexcept;
// From outside_caller::proof.
std::string_view audit_mechanism_of(std::string_view proof) noexcept;

// A client that has not authenticated has no principal.
audit::actor audit_actor_of(std::string_view address, audit::access_path path, std::string_view listener);
audit::actor audit_actor_of(const outside_caller& requester, audit::access_path path, std::string_view listener);
void set_audit_status(audit::record& entry, int status);

// On the shard's thread; no effect if the audit log is disabled. Records of the kind data_access are aggregated. Every
// HTTP request carries credentials, so a caller's successful authentication is recorded once per aggregation interval.
void audit_http_request(broker::shard& shard, audit::record entry);
void audit_http_authentication(broker::shard& shard, const audit::actor& who);

}  // namespace jackdaw::broker
