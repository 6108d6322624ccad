// kafka-configs
#include <fmt/format.h>

#include <charconv>

#include <boost/algorithm/string/trim.hpp>
#include <charconv>
#include <cmath>
#include <cstring>

#include "cluster/nodes.hpp"
#include "config_arguments.hpp"
#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/brokers_up.hpp"
#include "jackdaw/admin/configs.hpp"
#include "jackdaw/admin/groups.hpp"
#include "jackdaw/admin/quota_requests.hpp"
#include "jackdaw/admin/scram_requests.hpp"
#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/security/sasl.hpp"
#include "java_forms.hpp"
#include "kit/text_input.hpp"

namespace jackdaw::cli::kafka_configs {
namespace {

using entities = std::vector<config_entity>;

// Nothing for users, clients and addresses, which have quotas.
std::optional<resource_type> resource_type_of(const config_entity& e) {
  if (e.type == "topics") return resource_type::topic;
  if (e.type == "brokers") return resource_type::broker;
  if (e.type == "broker-loggers") return resource_type::broker_logger;
  if (e.type == "client-metrics") return resource_type::client_metrics;
  if (e.type == "groups") return resource_type::group;
  return std::nullopt;
}

resource resource_of(const given_flags& given, resource_type type, std::string name) {
  return {type, std::move(name), given.has("--bootstrap-controller")};
}

std::vector<quota_entity_part> quota_parts_of(const entities& all) {
  std::vector<quota_entity_part> parts;
  for (const auto& e : all)
    parts.push_back({e.type == "clients" ? "client-id" : e.singular(), e.name, !e.name && !e.is_default});
  return parts;
}

// ---- describe

std::string_view source_named(std::int8_t source) {
  constexpr std::string_view names[] = {"UNKNOWN",
                                        "DYNAMIC_TOPIC_CONFIG",
                                        "DYNAMIC_BROKER_CONFIG",
                                        "DYNAMIC_DEFAULT_BROKER_CONFIG",
                                        "STATIC_BROKER_CONFIG",
                                        "DEFAULT_CONFIG",
                                        "DYNAMIC_BROKER_LOGGER_CONFIG",
                                        "DYNAMIC_CLIENT_METRICS_CONFIG",
                                        "DYNAMIC_GROUP_CONFIG"};
  return names[source > 0 && source < std::ssize(names) ? source : 0];
}

void print_configs(const given_flags& given, const config_entity& e, const resource& of,
                   std::vector<described_config>& configs) {
  const bool wants_all = given.has("--all");
  context::print(of.name.empty() ? "Default configs for brokers in the cluster are:\n"
                                 : fmt::format("{} configs for {} {} are:\n", wants_all ? "All" : "Dynamic",
                                               e.singular(), of.name));
  std::ranges::sort(configs, {}, &described_config::name);
  for (const auto& c : configs) {
    if (!wants_all && of.type != resource_type::broker_logger && c.config_source != of.own_source()) continue;
    std::vector<std::string> synonyms;
    for (const auto& s : c.synonyms)
      synonyms.push_back(fmt::format("{}:{}={}", source_named(s.source), s.name, s.value.value_or("null")));
    context::print(fmt::format("  {}={} sensitive={} synonyms={{{}}}\n", c.name, c.value.value_or("null"),
                               c.is_sensitive, fmt::join(synonyms, ", ")));
  }
}

void print_resource(context& ctx, const given_flags& given, const config_entity& e, const resource& of) {
  auto response = describe_configs(ctx.client(), of, false);
  print_configs(given, e, of, response.body.results.front().configs);
}

// An empty name is the brokers' default.
std::vector<std::string> names_of_type(context& ctx, resource_type type) {
  auto& client = ctx.client();
  if (type == resource_type::client_metrics) return list_config_resources(client, type);
  need(
      client.refresh_metadata(type == resource_type::topic ? std::nullopt : std::optional(std::vector<std::string>{})));
  std::vector<std::string> names;
  if (type == resource_type::topic) {
    for (const auto& [name, topic] : client.metadata().topics()) names.push_back(name);
  } else if (type == resource_type::group) {
    std::set<std::string> all;
    for (auto& name : list_config_resources(client, type)) all.insert(std::move(name));
    for (const auto& group : list_groups(client, {}, {})) all.insert(group.name);
    names.assign(all.begin(), all.end());
  } else {
    for (const broker_id id : brokers_up(client)) names.push_back(std::to_string(id.value()));
    names.emplace_back();
  }
  return names;
}

bool is_missing(context& ctx, resource_type type, const std::string& name) {
  const auto names = attempt([&] { return names_of_type(ctx, type); });
  // A user may have the right to describe one group, and none to list all.
  return names && std::ranges::count(*names, name) == 0;
}

void describe_resources(context& ctx, const given_flags& given, const config_entity& e, resource_type type) {
  if (type == resource_type::broker_logger && !e.name) throw misuse("broker-loggers requires a broker ID");
  if (e.name && !given.has("--all") && !given.has("--bootstrap-controller") && is_missing(ctx, type, *e.name))
    return context::print(
        fmt::format("The {} '{}' doesn't exist and doesn't have dynamic config.\n", e.singular(), *e.name));
  if (e.name || e.is_default) return print_resource(ctx, given, e, resource_of(given, type, e.name.value_or("")));
  const auto names = names_of_type(ctx, type);
  if (type == resource_type::broker) {
    for (const auto& name : names) print_resource(ctx, given, e, resource_of(given, type, name));
    return;
  }
  describe_each_resource(ctx.client(), type, names, /*with_synonyms=*/true, [&](described_resource& described) {
    const auto of = resource_of(given, type, std::string(described.resource_name));
    if (described.error_code != protocol::error_code::none)
      throw refused(of.describe(), described.error_code, described.error_message);
    print_configs(given, e, of, described.configs);
  });
}

void print_quotas(context& ctx, const entities& all) {
  constexpr std::uint32_t buckets = 8;  // of a map with the four quotas
  auto answered = describe_quotas(ctx.client(), quota_parts_of(all), true);
  if (!answered.body.entries) return;
  for (auto& entry : *answered.body.entries) {
    std::vector<std::string> whom;
    for (const std::string_view type : {"user", "client-id", "ip"}) {
      const auto at = std::ranges::find_if(entry.entity, [&](const auto& part) { return part.entity_type == type; });
      if (at == entry.entity.end()) continue;
      const auto word = type == "user" ? "user-principal" : type;
      whom.push_back(at->entity_name ? fmt::format("{} '{}'", word, *at->entity_name)
                                     : fmt::format("the default {}", word));
    }
    std::ranges::stable_sort(entry.values, {}, [](const auto& v) { return java_bucket_of(v.key, buckets); });
    std::vector<std::string> values;
    for (const auto& v : entry.values) values.push_back(fmt::format("{}={}", v.key, java_text_of(v.value)));
    context::print(fmt::format("Quota configs for {} are {}\n", fmt::join(whom, ", "), fmt::join(values, ", ")));
  }
}

void print_credentials(context& ctx, const config_entity& e) {
  const auto answered = describe_credentials(ctx.client());
  for (const auto& user : answered.body.results) {
    if (e.name && user.user != *e.name) continue;
    std::vector<std::string> all;
    for (const auto& c : user.credential_infos)
      all.push_back(fmt::format("{}=iterations={}",
                                security::name_of(static_cast<metadata::scram_mechanism>(c.mechanism)), c.iterations));
    context::print(
        fmt::format("SCRAM credential configs for user-principal '{}' are {}\n", user.user, fmt::join(all, ", ")));
  }
}

// A node tells its own settings and keeps its own loggers; the active controller makes all other changes.
void choose_controller(context& ctx, const given_flags& given, const config_entity& e, bool is_change) {
  if (!given.has("--bootstrap-controller")) return;
  const bool is_of_node = e.name && (e.type == "broker-loggers" || (e.type == "brokers" && !is_change));
  std::int32_t id = -1;
  if (is_of_node) std::from_chars(e.name->data(), e.name->data() + e.name->size(), id);
  turn_to_controller(ctx, is_of_node ? std::optional(broker_id{id}) : std::nullopt);
}

void describe(context& ctx, const given_flags& given) {
  const auto all = config_entities_of(given);
  const auto& first = all.front();
  choose_controller(ctx, given, first, false);
  if (const auto type = resource_type_of(first)) return describe_resources(ctx, given, first, *type);
  print_quotas(ctx, all);
  if (all.size() == 1 && first.type == "users" && !first.is_default) print_credentials(ctx, first);
}

// ---- alter

std::vector<config_change> changes_of(const given_flags& given) {
  std::map<std::string, std::string> added;
  if (const auto text = given.find("--add-config")) added = parse_added_configs(*text);
  if (const auto path = given.find("--add-config-file")) {
    if (given.has("--add-config")) throw misuse("--add-config cannot be used with --add-config-file");
    const auto properties = read_text(*path, text_encoding::latin_1);
    for (const auto& s : need(parse_properties(properties, *path))) added[s.key] = s.value;
  }
  std::vector<config_change> changes;
  for (const auto& list : given.values("--delete-config")) {
    for (const auto& key : split_list(list)) changes.push_back({boost::trim_copy(key), config_operation::remove, {}});
  }
  for (const auto& [key, value] : added) {
    const auto is_allowed = [](unsigned char c) { return std::isalnum(c) != 0 || std::strchr("$._-", c) != nullptr; };
    if (key.empty() || !std::ranges::all_of(key, is_allowed))
      throw misuse("invalid configuration key: expected one or more letters, digits, '.', '_', '-' or '$'");
    changes.push_back({key, config_operation::set, value});
  }
  if (changes.empty()) throw misuse("nothing to change: specify --add-config, --add-config-file or --delete-config");
  return changes;
}

bool is_credential(const config_change& c) { return security::scram_mechanism_named(c.name).has_value(); }

void alter_credentials(context& ctx, const entities& all, const std::vector<config_change>& changes) {
  if (all.size() != 1 || all.front().type != "users" || !all.front().name)
    throw misuse("a SCRAM credential requires --user NAME and no other entity");
  if (!std::ranges::all_of(changes, is_credential))
    throw misuse("SCRAM credentials and quotas must be changed in separate commands");
  std::vector<credential_change> credentials;
  for (const auto& c : changes) {
    auto& credential = credentials.emplace_back(credential_change{*security::scram_mechanism_named(c.name)});
    if (c.operation == config_operation::remove) continue;
    auto parsed = parse_scram_password(c.value);
    credential.password = std::move(parsed.password);
    credential.iterations = parsed.iterations;
  }
  change_credentials(ctx.client(), *all.front().name, credentials);
}

bool has_quota(context& ctx, const entities& all, std::string_view key) {
  const auto answered = describe_quotas(ctx.client(), quota_parts_of(all), true);
  return answered.body.entries && std::ranges::any_of(*answered.body.entries, [&](const auto& entry) {
           return std::ranges::any_of(entry.values, [&](const auto& v) { return v.key == key; });
         });
}

void alter_quotas(context& ctx, const entities& all, const std::vector<config_change>& changes) {
  std::vector<quota_change> quotas;
  for (const auto& c : changes) {
    auto& quota = quotas.emplace_back(quota_change{c.name, std::nullopt});
    if (c.operation == config_operation::remove) {
      if (has_quota(ctx, all, c.name)) continue;
      throw failure(exit_status::not_found, "Invalid config(s): " + c.name + " is not set; see --describe");
    }
    const char* const end = c.value.data() + c.value.size();
    const auto [stop, problem] = std::from_chars(c.value.data(), end, quota.value.emplace());
    if (problem != std::errc() || stop != end || !std::isfinite(*quota.value))
      throw misuse(c.name + " must be a quota with a numeric value, SCRAM-SHA-256 or SCRAM-SHA-512");
  }
  change_quotas(ctx.client(), quota_parts_of(all), quotas, false);
}

void alter(context& ctx, const given_flags& given) {
  const auto all = config_entities_of(given);
  for (const auto& e : all) {
    if (!e.name && !e.is_default) throw misuse("--alter requires --entity-name or --entity-default for " + e.type);
  }
  const auto changes = changes_of(given);
  const auto& first = all.front();
  choose_controller(ctx, given, first, true);
  if (const auto type = resource_type_of(first)) {
    change_configs(ctx.client(), resource_of(given, *type, first.name.value_or("")), changes, false);
  } else if (std::ranges::any_of(changes, is_credential)) {
    alter_credentials(ctx, all, changes);
  } else {
    alter_quotas(ctx, all, changes);
  }
  context::print(first.name ? fmt::format("Completed updating config for {} {}.\n", first.singular(), *first.name)
                            : fmt::format("Completed updating default config for {} in the cluster.\n", first.type));
}

}  // namespace

tool declare() {
  constexpr std::string_view servers = "--bootstrap-server|--bootstrap-controller";
  return {.summary = "Manage configuration, quotas and SCRAM credentials (also: jackdaw quota, jackdaw user)",
          .flags = {bootstrap_server,
                    bootstrap_controller,
                    command_config,
                    {"--entity-type", "TYPE",
                     "topics, brokers, broker-loggers, users, clients, ips, groups or client-metrics"},
                    {"--entity-name", "NAME", "Entity name (default for --describe: all)"},
                    {"--entity-default", "", "Default entity for brokers, users, clients or ips"},
                    {"--topic", "NAME", "Topic name"},
                    {"--broker", "ID", "Broker ID"},
                    {"--broker-defaults", "", "Cluster-wide broker defaults"},
                    {"--broker-logger", "ID", "Broker ID, to select its log levels"},
                    {"--user", "NAME", "User name"},
                    {"--user-defaults", "", "Default quota for users"},
                    {"--client", "ID", "Client ID; can be combined with a user"},
                    {"--client-defaults", "", "Default quota for client IDs"},
                    {"--ip", "ADDRESS", "Client IP address"},
                    {"--ip-defaults", "", "Default quota for IP addresses"},
                    {"--group", "NAME", "Group ID"},
                    {"--client-metrics", "NAME", "Client metrics subscription name"},
                    {"--all", "", "Include default and static values"},
                    {"--add-config", "KEY=VALUE,...", "Values to set; enclose lists in brackets: key=[a,b]"},
                    {"--add-config-file", "FILE", "Properties file with the values to set"},
                    {"--delete-config", "KEY,...", "Keys to reset to their defaults"}},
          .actions = {{"--describe", "Show configuration values and their sources", "config describe", describe,
                       servers, "--add-config --add-config-file --delete-config"},
                      {"--alter", "Change configuration values", "config set", alter, servers}},
          .retired = {{"--force", "omit it; the tool does not prompt"},
                      {"--zk-tls-config-file", "use --command-config with a client properties file"}}};
}

}  // namespace jackdaw::cli::kafka_configs
