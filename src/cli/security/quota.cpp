// jackdaw quota describe|set|unset
#include <charconv>
#include <cmath>

#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/name_checks.hpp"
#include "jackdaw/admin/quota_requests.hpp"
#include "kit/verbs.hpp"

namespace jackdaw::cli {

namespace {

// Whole numbers print without a point.
cell number(double value) {
  constexpr double exact_max = 9007199254740992;  // 2^53
  if (std::floor(value) == value && std::abs(value) <= exact_max) return static_cast<std::int64_t>(value);
  return value;
}

struct describe_options {
  quota_entity entity;
};

void show_quotas(context& ctx, const describe_options& o) {
  auto parts = quota_entity_parts(o.entity);
  const auto shown = [](const std::string& name, bool is_default) {
    return is_default ? std::string(default_entity_name) : name;
  };
  std::map<std::vector<std::string>, double> sorted;
  for (const auto& q : list_client_quotas(ctx.client(), parts))
    sorted[{shown(q.user, q.user_default), shown(q.client_id, q.client_id_default), shown(q.ip, q.ip_default), q.key}] =
        q.value;
  table rows({{"user"}, {"client_id"}, {"ip"}, {"quota"}, {"value"}});
  const auto known = [](const std::string& text) { return text.empty() ? cell{} : cell{text}; };
  for (const auto& [row, value] : sorted) {
    rows.add({known(row[0]), known(row[1]), known(row[2]), row[3], number(value)});
  }
  if (rows.empty()) ctx.note(parts.empty() ? "no quotas found" : "no matching quotas");
  if (!rows.empty() || ctx.is_json()) ctx.print(rows);
}

struct change_quota_options {
  quota_entity entity;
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
  auto parts = quota_entity_parts(o.entity);
  if (parts.empty()) throw usage("specify a quota entity: --user, --client-id, --ip or one of their -default options");
  if (!is_unset) check_quota_names(o.entity.user, o.entity.client_id);
  std::vector<quota_change> changes;
  for (const auto& item : o.items) {
    changes.push_back(is_unset ? quota_change{item, std::nullopt} : parse_set(item));
  }
  change_quotas(ctx.client(), parts, changes, o.validate_only);
  ctx.note(quota_entity_named(parts) + (o.validate_only ? ": can be changed (dry run)" : ": changed"));
}

void add_entity(command verb, quota_entity& o) {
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
