// Whether a request's sender may do what it asks for. Every decoded request goes through this, unless its sender may do
// everything: names that may not be used are taken out of it with their rows, and answered as Kafka answers them.
#pragma once

#include <string_view>

#include "access_list.hpp"
#include "clients/caller.hpp"
#include "jackdaw/protocol/names.hpp"
#include "jackdaw/security/access.hpp"

namespace jackdaw::broker {

class request;
class shard_state;

// The result refers to `c`.
inline security::asker asker_of(const caller& c) noexcept { return {c.name, c.host, c.groups}; }

// The settings by which the ACLs decide about the request's sender. Lives as long as the shard.
const security::access_policy& policy_for(const request& r) noexcept;
// Asks the ACLs about the request's sender, or remembers what they said.
bool is_allowed(const request& r, acl_operation what, resource_type on, std::string_view name);
// The same, and reports the decision to the server log and the audit log.
bool authorize(const request& r, acl_operation what, resource_type on, std::string_view name);
// For a decision that was made elsewhere.
void report_denial(const request& r, acl_operation what, resource_type on, std::string_view name);
// Whether the sender may do this with any resource of this type.
bool is_allowed_anywhere(const request& r, acl_operation what, resource_type on);
// Jackdaw's command line asks by this tagged field, empty, for more than Kafka tells, and is told in the same field.
inline constexpr std::uint32_t addition_tag = 10000;
// Whether the sender has the right that stands beside the addition of this api, for the resource of this name. A
// refusal is told in the log.
bool may_see_addition(const request& r, std::string_view name = metadata::cluster_resource);
template <class Request>
bool asks_for_addition(const Request& asked) {
  return asked.unknown_tags.find(addition_tag) != nullptr;
}
// Bits by the numbers of Kafka's operations: what the sender may do with the resource (KIP-430).
std::int32_t operations_on(const request& r, resource_type type, std::string_view name);

// Checks the names in one request by the rights that its api needs (api_table.hpp). Refusals are logged.
class name_rights final : public protocol::name_check {
 public:
  explicit name_rights(const request& r) noexcept;

  // For an api that only needs a right on the cluster.
  protocol::error_code why_not_on_cluster() const;
  protocol::error_code why_not(const protocol::resource_name& resource) override;

 private:
  protocol::error_code ask(acl_operation what, resource_type on, std::string_view name) const;
  protocol::error_code ask(const access& needed, std::string_view name) const;

  const request& r_;
  const access_list& needs_;
};

// The rows that were taken out of a request, until it is answered.
struct struck_names {
  virtual ~struck_names() = default;
  virtual void add_to(void* response) const = 0;
};

template <class Request>
struct struck_from final : struck_names {
  protocol::struck_rows<Request> rows;

  // If the answer says that the whole request failed, it doesn't need the errors of single rows.
  void add_to(void* response) const override {
    auto& answer = *static_cast<typename Request::response*>(response);
    if constexpr (requires { answer.error_code; }) {
      if (answer.error_code != protocol::error_code::none) return;
    }
    for (const auto& [why, refused] : rows.all) answer.refuse(refused, why);
  }
};

}  // namespace jackdaw::broker
