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

std::vector<quota_entity_part> quota_entity_parts(const quota_entity& entity) {
  std::vector<quota_entity_part> out;
  const auto add = [&](std::string_view type, const std::string& name, bool is_default) {
    if (is_default) out.push_back({type, std::nullopt});
    if (!name.empty()) out.push_back({type, name});
    return !is_default || name.empty();
  };
  const bool is_once = add("user", entity.user, entity.user_default) &&
                       add("client-id", entity.client_id, entity.client_id_default) &&
                       add("ip", entity.ip, entity.ip_default);
  if (!is_once) throw usage("a user, client ID or IP address cannot be combined with its default option");
  if (out.size() > 1 && out.back().type == "ip") throw usage("an IP quota cannot be combined with a user or client ID");
  return out;
}

std::vector<client_quota> list_client_quotas(net::client& client, const std::vector<quota_entity_part>& parts) {
  const auto response = describe_quotas(client, parts, false);
  std::vector<client_quota> quotas;
  if (!response.body.entries) return quotas;
  for (const auto& entry : *response.body.entries) {
    quota_entity entity;
    for (const auto& part : entry.entity) {
      const auto take = [&part](std::string_view type, std::string& name, bool& is_default) {
        if (part.entity_type != type) return;
        name = part.entity_name.value_or("");
        is_default = !part.entity_name;
      };
      take("user", entity.user, entity.user_default);
      take("client-id", entity.client_id, entity.client_id_default);
      take("ip", entity.ip, entity.ip_default);
    }
    for (const auto& v : entry.values) quotas.push_back({entity, std::string(v.key), v.value});
  }
  return quotas;
}

}  // namespace jackdaw::admin
