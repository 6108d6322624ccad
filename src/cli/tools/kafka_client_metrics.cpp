// kafka-client-metrics: the subscriptions by which brokers ask clients for metrics (KIP-714).
#include <fmt/format.h>

#include <algorithm>

#include "given_flags.hpp"
#include "group_tools.hpp"
#include "jackdaw/admin/configs.hpp"
#include "jackdaw/admin/seeded_random.hpp"

namespace jackdaw::cli::kafka_client_metrics {
namespace {

constexpr auto subscription = resource_type::client_metrics;

void list(context& ctx, const given_flags&) {
  context::print(fmt::format("{}\n", fmt::join(list_config_resources(ctx.client(), subscription), "\n")));
}

void describe(context& ctx, const given_flags& given) {
  auto names = list_config_resources(ctx.client(), subscription);
  if (const auto name = given.find("--name")) {
    if (std::erase_if(names, [&](const auto& other) { return other != *name; }); names.empty())
      context::print(
          fmt::format("The client metric resource {} doesn't exist and doesn't have dynamic config.\n", *name));
  }
  for (const auto& name : names) {
    auto answered = describe_configs(ctx.client(), {subscription, name}, false);
    auto& configs = answered.body.results.front().configs;
    std::ranges::sort(configs, {}, &described_config::name);
    context::print(fmt::format("Client metrics configs for {} are:\n", name));
    for (const auto& c : configs) context::print(fmt::format("  {}={}\n", c.name, c.value.value_or("null")));
  }
}

void alter(context& ctx, const given_flags& given) {
  std::vector<config_change> changes;
  const auto add = [&](std::string_view name, const char* key) {
    if (!given.has(name)) return;
    const auto value = fmt::format("{}", fmt::join(given.values(name), ","));
    changes.push_back({key, value.empty() ? config_operation::remove : config_operation::set, value});
  };
  if (!given.find("--interval").value_or("").empty()) given.number("--interval");
  add("--interval", "interval.ms");
  add("--match", "match");
  add("--metrics", "metrics");
  auto random = seeded_random();
  const auto name = given.has("--generate-name") ? to_string(random_uuid(random)) : given.value("--name");
  change_configs(ctx.client(), {subscription, name}, changes, false);
  context::print(fmt::format("Altered client metrics config for {}.\n", name));
}

void remove(context& ctx, const given_flags& given) {
  const resource of{subscription, given.value("--name")};
  const auto answered = describe_configs(ctx.client(), of, false);
  std::vector<config_change> changes;
  for (const auto& c : answered.body.results.front().configs)
    changes.push_back({std::string(c.name), config_operation::remove, {}});
  change_configs(ctx.client(), of, changes, false);
  context::print(fmt::format("Deleted client metrics config for {}.\n", of.name));
}

int report(const failure& why) {
  context::print(fmt::format("Error while executing client metrics command : {}\n", group_tools::sentence_of(why)));
  return 1;
}

}  // namespace

tool declare() {
  constexpr std::string_view of_alter = "--generate-name --interval --match --metrics";
  return {
      .summary = "Manage client metrics subscriptions",
      .flags = {bootstrap_server,
                command_config,
                {"--name", "NAME", "Subscription name"},
                {"--generate-name", "", "Generate a random name for a new subscription"},
                {"--interval", "MS", "Push interval (empty: the default)"},
                {"--match", "KEY=REGEX,...", "Client selectors (empty: all clients)"},
                {"--metrics", "PREFIX,...", "Metric name prefixes (empty: no metrics)"}},
      .actions = {{"--list", "Print the names of subscriptions", "", list, "--bootstrap-server",
                   "--name --generate-name --interval --match --metrics"},
                  {"--describe", "Print one subscription, or all", "config describe", describe, "--bootstrap-server",
                   of_alter},
                  {"--alter", "Create or change a subscription", "config set", alter,
                   "--bootstrap-server --name|--generate-name"},
                  {"--delete", "Delete a subscription", "config unset", remove, "--bootstrap-server --name", of_alter}},
      .report = report};
}

}  // namespace jackdaw::cli::kafka_client_metrics
