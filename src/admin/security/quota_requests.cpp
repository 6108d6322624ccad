#include "jackdaw/admin/quota_requests.hpp"

#include "jackdaw/protocol/messages/alter_client_quotas.hpp"

namespace jackdaw::admin {

using protocol::error_code;

std::string quota_entity_named(const std::vector<quota_entity_part>& parts) {
  std::string out;
  for (const auto& p : parts) {
    if (!out.empty()) out += ", ";
    out += p.type;
    out += p.name ? " '" + std::string(*p.name) + "'" : " " + std::string(default_entity_name);
  }
  return out;
}

net::answer<protocol::describe_client_quotas_response> describe_quotas(net::client& client,
                                                                       const std::vector<quota_entity_part>& parts,
                                                                       bool is_strict) {
  constexpr std::int8_t match_exact = 0;
  constexpr std::int8_t match_default = 1;
  constexpr std::int8_t match_any = 2;
  protocol::describe_client_quotas_request request;
  request.strict = is_strict;
  for (const auto& part : parts) {
    const auto without_name = part.is_any ? match_any : match_default;
    request.components.push_back({part.type, part.name ? match_exact : without_name, part.name, {}});
  }
  auto answered = need(client.call<protocol::describe_client_quotas_response>(request));
  const auto& body = answered.body;
  if (body.error_code != error_code::none) throw refused("cannot describe quotas", body.error_code, body.error_message);
  return answered;
}

void change_quotas(net::client& client, const std::vector<quota_entity_part>& parts,
                   const std::vector<quota_change>& changes, bool validate_only) {
  protocol::alter_client_quotas_request request;
  request.validate_only = validate_only;
  auto& entry = request.entries.emplace_back();
  for (const auto& part : parts) {
    auto& e = entry.entity.emplace_back();
    e.entity_type = part.type;
    e.entity_name = part.name;
  }
  for (const auto& c : changes) {
    auto& op = entry.ops.emplace_back();
    op.key = c.key;
    op.value = c.value.value_or(0);
    op.remove = !c.value;
  }
  auto answered = need(client.call<protocol::alter_client_quotas_response>(request));
  for (const auto& e : answered.body.entries) {
    if (e.error_code != error_code::none) throw refused(quota_entity_named(parts), e.error_code, e.error_message);
  }
}

}  // namespace jackdaw::admin
