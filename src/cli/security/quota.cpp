// jackdaw quota describe|set|unset
#include <charconv>
#include <cmath>

#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/quota_requests.hpp"
#include "kit/verbs.hpp"

namespace jackdaw::cli {

namespace {

constexpr std::string_view entity_types[] = {"user", "client-id", "ip"};

// Whom a quota is for, as on the command line.
struct entity_options {
  std::string user;
  std::string client_id;
  std::string ip;
  bool user_default = false;
  bool client_id_default = false;
  bool ip_default = false;
};

std::vector<quota_entity_part> parts_of(const entity_options& o) {
  std::vector<quota_entity_part> out;
  const auto add = [&](std::string_view type, const std::string& name, bool is_default) {
    if (is_default) out.push_back({type, std::nullopt});
    if (!name.empty()) out.push_back({type, name});
    return !is_default || name.empty();
  };
  const bool is_once = add("user", o.user, o.user_default) && add("client-id", o.client_id, o.client_id_default) &&
                       add("ip", o.ip, o.ip_default);
  if (!is_once) throw usage("a user, client ID or IP address cannot be combined with its default option");
  if (out.size() > 1 && out.back().type == "ip") throw usage("an IP quota cannot be combined with a user or client ID");
  return out;
}

// Whole numbers print without a point.
cell number(double value) {
  constexpr double exact_max = 9007199254740992;  // 2^53
  if (std::floor(value) == value && std::abs(value) <= exact_max) return static_cast<std::int64_t>(value);
  return value;
}

struct describe_options {
  entity_options entity;
};

void show_quotas(context& ctx, const describe_options& o) {
  auto parts = parts_of(o.entity);
  const auto answered = describe_quotas(ctx.client(), parts, false);
  const auto& body = answered.body;
  std::map<std::vector<std::string>, double> sorted;
  if (body.entries) {
    for (const auto& entry : *body.entries) {
      std::vector<std::string> row(std::size(entity_types));
      for (const auto& e : entry.entity) {
        const auto at = std::find(std::begin(entity_types), std::end(entity_types), e.entity_type);
        if (at == std::end(entity_types)) continue;
        row[static_cast<std::size_t>(at - std::begin(entity_types))] = e.entity_name.value_or(default_entity_name);
      }
      row.emplace_back();
      for (const auto& value : entry.values) {
        row.back() = value.key;
        sorted[row] = value.value;
      }
    }
  }
  table rows({{"user"}, {"client_id"}, {"ip"}, {"quota"}, {"value"}});
  const auto known = [](const std::string& text) { return text.empty() ? cell{} : cell{text}; };
  for (const auto& [row, value] : sorted) {
    rows.add({known(row[0]), known(row[1]), known(row[2]), row[3], number(value)});
  }
  if (rows.empty()) ctx.note(parts.empty() ? "no quotas found" : "no matching quotas");
  if (!rows.empty() || ctx.is_json()) ctx.print(rows);
}

struct change_quota_options {
  entity_options entity;
  std::vector<std::string> items;
  bool validate_only = false;
};

quota_change parse_set(const std::string& text) {
  auto pair = need(parse_pair(text));
  auto& [key, value] = pair;
  double parsed = 0;
  const auto [end, status] = std::from_chars(value.data(), value.data() + value.size(), parsed);
  if (status == std::errc{} && end == value.data() + value.size()) return quota_change{key, parsed};
  if (!key.ends_with("byte_rate"))
    throw usage("'" + value + "' is not a valid value for " + key + "; expected a number");
  auto bytes = need(parse_bytes(value));
  return quota_change{key, static_cast<double>(bytes)};
}

void change(context& ctx, const change_quota_options& o, bool is_unset) {
  auto parts = parts_of(o.entity);
  if (parts.empty()) throw usage("specify a quota entity: --user, --client-id, --ip or one of their -default options");
  std::vector<quota_change> changes;
  for (const auto& item : o.items) {
    changes.push_back(is_unset ? quota_change{item, std::nullopt} : parse_set(item));
  }
  change_quotas(ctx.client(), parts, changes, o.validate_only);
  ctx.note(quota_entity_named(parts) + (o.validate_only ? ": can be changed (dry run)" : ": changed"));
}

void add_entity(command verb, entity_options& o) {
  verb.add_option("-u,--user", o.user, "User name");
  verb.add_flag("--user-default", o.user_default, "Default quota for users");
  verb.add_option("-c,--client-id", o.client_id, "Client ID; can be combined with a user");
  verb.add_flag("--client-id-default", o.client_id_default, "Default quota for client IDs");
  verb.add_option("--ip", o.ip, "Client IP address");
  verb.add_flag("--ip-default", o.ip_default, "Default quota for IP addresses");
}

void add_change(command verb, change_quota_options& o, const char* help) {
  add_entity(verb, o.entity);
  verb.add_option("quotas", o.items, help).required();
  verb.add_flag("--dry-run", o.validate_only, "Validate the change without applying it");
}

}  // namespace

void add_quota(command app, context& ctx) {
  const command noun = add_noun(app, "quota", "Manage quotas for users, client IDs and IP addresses");
  noun.footer(
      "Quota keys: producer_byte_rate and consumer_byte_rate (bytes per second), request_percentage,\n"
      "controller_mutation_rate (partitions per second) and, for IP addresses, connection_creation_rate.");
  add_verb<describe_options>(
      noun, ctx, "describe", "Show quotas, optionally filtered by entity",
      [](command verb, describe_options& o) { add_entity(verb, o.entity); }, show_quotas);
  add_verb<change_quota_options>(
      noun, ctx, "set", "Set quotas: producer_byte_rate=10M",
      [](command verb, change_quota_options& o) { add_change(verb, o, "key=value ..."); },
      [](context& c, const change_quota_options& o) { return change(c, o, false); });
  add_verb<change_quota_options>(
      noun, ctx, "unset", "Remove quotas",
      [](command verb, change_quota_options& o) { add_change(verb, o, "key ..."); },
      [](context& c, const change_quota_options& o) { return change(c, o, true); });
}

}  // namespace jackdaw::cli
