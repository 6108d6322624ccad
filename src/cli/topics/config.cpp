// jackdaw config describe|set|unset
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdio>

#include "jackdaw/admin/authorized_operations.hpp"
#include "jackdaw/admin/configs.hpp"
#include "jackdaw/admin/settings.hpp"
#include "jackdaw/base/config.hpp"
#include "jackdaw/base/shell_words.hpp"
#include "kit/terminal.hpp"
#include "kit/verbs.hpp"
#include "topic.hpp"

namespace jackdaw::cli {

namespace {

struct describe_configs_options {
  std::string type;
  std::string name;
  std::vector<std::string> keys;
  bool all = false;
  bool help = false;
};

bool is_wanted(const described_config& config, const describe_configs_options& o) {
  if (!o.keys.empty()) return std::find(o.keys.begin(), o.keys.end(), config.name) != o.keys.end();
  return o.all || config.config_source != source_default;
}

cell value_of(const described_config& config) {
  if (config.is_sensitive) return std::string("(hidden)");
  if (!config.value) return {};
  return std::string(*config.value);
}

void describe(context& ctx, const describe_configs_options& o) {
  auto of = parse_resource(o.type, o.name);
  auto answered = describe_configs(ctx.client(), of, o.help, o.keys);
  std::vector<column> columns{{"name"}, {"value"}, {"source"}, {"read_only"}};
  if (o.help) columns.push_back({"help"});
  table rows(std::move(columns));
  auto& configs = answered.body.results.front().configs;
  std::sort(configs.begin(), configs.end(), [](const auto& a, const auto& b) { return a.name < b.name; });
  for (const auto& config : configs) {
    if (!is_wanted(config, o)) continue;
    std::vector<cell> row{std::string(config.name), value_of(config),
                          std::string(name_of_config_source(config.config_source)), config.read_only};
    if (o.help) row.emplace_back(std::string(config.documentation.value_or("")));
    rows.add(std::move(row));
  }
  if (rows.empty() && !o.keys.empty()) {
    throw failure{exit_status::not_found, of.describe() + " has no setting '" + o.keys.front() +
                                              "'; see: jackdaw config describe " + o.type + ' ' +
                                              word_for_shell(o.name) + " --all"};
  }
  if (rows.empty()) ctx.note(of.describe() + " has no configuration overrides; use --all to include defaults");
  if (!rows.empty() || ctx.is_json()) ctx.print(rows);
}

struct change_configs_options {
  std::string type;
  std::string name;
  std::vector<std::string> items;
  bool validate_only = false;
  bool yes = false;
};

// Brokers keep a setting of theirs that they don't know, where it does nothing: a slip would go unseen.
void check_spelling(const resource& of, const std::vector<config_change>& changes) {
  for (const auto& c : changes) {
    const bool is_known = find_key(config_scope::broker, c.name) != nullptr;
    if (of.type != resource_type::broker || c.operation == config_operation::remove || is_known) continue;
    if (const auto near = nearest_key(config_scope::broker, c.name)) {
      throw failure{exit_status::failed,
                    of.describe() + " has no setting '" + c.name + "'; did you mean " + std::string(*near) + "?"};
    }
  }
}

// Empty if the caller lacks the permission to find out, because the brokers would log each denial.
std::vector<std::int32_t> brokers_without_object_store(net::client& client) {
  constexpr const char* key = "remote.log.storage.system.enable";
  auto permissions = admin::authorized_cluster_operations(client);
  const auto& on_cluster = permissions[std::string(metadata::cluster_resource)];
  if (std::ranges::count(on_cluster, metadata::acl_operation::describe_configs) == 0) return {};
  need(client.refresh_metadata(std::vector<std::string>{}));
  std::set<broker_id> brokers;
  for (const auto& broker : client.metadata().brokers()) brokers.insert(broker.id);
  std::vector<std::int32_t> found;
  for (auto& [id, values] : admin::read_broker_configs(client, brokers, {key})) {
    if (values && (*values)[key].text == "false") found.push_back(id.value());
  }
  return found;
}

void change(context& ctx, const change_configs_options& o, bool is_unset) {
  auto of = parse_resource(o.type, o.name);
  const std::vector<std::string> none;
  auto changes = parse_changes(is_unset ? none : o.items, is_unset ? o.items : none);
  check_spelling(of, changes);
  confirm_and_change_configs(ctx, of, changes, o.validate_only, o.yes);
  ctx.note(of.describe() + (o.validate_only ? ": can be changed (dry run)" : ": changed"));
}

void add_resource(command verb, std::string& type, std::string& name) {
  verb.add_option("type", type, "topic, broker, broker-logger, group or client-metrics").required();
  verb.add_option("name", name, "Resource name or broker ID; use 'default' for all brokers").required();
}

void add_change(command verb, change_configs_options& o, const char* help) {
  add_resource(verb, o.type, o.name);
  verb.add_option("changes", o.items, help).required();
  verb.add_flag("--dry-run", o.validate_only, "Validate the change without applying it");
  verb.add_flag("--yes", o.yes, "Skip the confirmation prompt");
}

}  // namespace

void warn_of_backup_without_store(net::client& client, std::string_view key, std::string_view value) {
  if ((key != "jackdaw.remote.backup" && key != "jackdaw.log.remote.backup") || value == "none") return;
  // The change has succeeded, so a failed check must not fail the command.
  const auto brokers = attempt([&] { return brokers_without_object_store(client); });
  if (!brokers || brokers->empty()) return;
  fmt::print(stderr,
             "Warning: brokers without an object store upload no backups (broker IDs: {}). Set "
             "jackdaw.remote.storage.url in their configuration files, and restart them.\n",
             fmt::join(*brokers, ", "));
}

void confirm_and_change_configs(context& ctx, const resource& of, const std::vector<config_change>& changes,
                                bool validate_only, bool is_confirmed) {
  const auto warnings = is_interactive() || validate_only ? admin::data_loss_warnings(ctx.client(), of, changes)
                                                          : std::vector<std::string>();
  for (const auto& warning : warnings) fmt::print(stderr, "Warning: {}\n", warning);
  if (!warnings.empty() && !validate_only && !is_confirmed && !confirm("Change " + of.describe() + '?').value_or(false))
    throw failure{exit_status::failed, "cancelled; nothing was changed"};
  change_configs(ctx.client(), of, changes, validate_only);
  for (const auto& c : changes) {
    if (c.operation == config_operation::set) warn_of_backup_without_store(ctx.client(), c.name, c.value);
  }
}

void add_config(command app, context& ctx) {
  const command noun = add_noun(app, "config", "Manage the configuration of topics, brokers, groups and loggers");
  add_verb<describe_configs_options>(
      noun, ctx, "describe", "Show configuration values and their sources",
      [](command verb, describe_configs_options& o) {
        add_resource(verb, o.type, o.name);
        verb.add_option("keys", o.keys, "Keys to show");
        verb.add_flag("-a,--all", o.all, "Include default values");
        verb.add_flag("--explain", o.help, "Include the broker's description of each key");
      },
      describe);
  add_verb<change_configs_options>(
      noun, ctx, "set", "Set configuration values: key=value, or key+=item and key-=item for lists",
      [](command verb, change_configs_options& o) { add_change(verb, o, "key=value ..."); },
      [](context& c, const change_configs_options& o) { return change(c, o, false); });
  add_verb<change_configs_options>(
      noun, ctx, "unset", "Reset configuration values to their defaults",
      [](command verb, change_configs_options& o) { add_change(verb, o, "key ..."); },
      [](context& c, const change_configs_options& o) { return change(c, o, true); });
}

}  // namespace jackdaw::cli
