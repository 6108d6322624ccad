// kafka-features
#include <fmt/format.h>

#include <algorithm>

#include "cluster/releases.hpp"
#include "jackdaw/admin/features.hpp"
#include "node_flags.hpp"

namespace jackdaw::cli::kafka_features {
namespace {

using levels = std::map<std::string, std::int16_t>;

node_versions versions_asked(context& ctx, const given_flags& given) {
  if (!given.has("--node-id")) return versions_of_node(ctx.client());
  const auto id = node_id_of(given, "--node-id");
  const auto nodes = list_nodes(ctx.client(), kind_asked(given)).nodes;
  const auto node = std::ranges::find(nodes, id, &listed_node::id);
  if (node == nodes.end())
    throw failure{exit_status::not_found,
                  fmt::format("unknown node {}; see: kafka-cluster list-endpoints", id.value())};
  return versions_of_node(ctx, *node);
}

void describe(context& ctx, const given_flags& given) {
  const auto versions = versions_asked(ctx, given);
  const auto epoch = versions.body.finalized_features_epoch;
  for (const auto& [name, f] : features_in(versions)) {
    if (!f.max) continue;
    const auto text = [is_release = name == metadata_version_name](std::optional<std::int16_t> level) {
      return is_release ? release_of_level(level.value_or(0)) : std::to_string(level.value_or(0));
    };
    context::print(
        fmt::format("Feature: {:<40}  SupportedMinVersion: {:<15}  SupportedMaxVersion: {:<15}  FinalizedVersionLevel: "
                    "{:<15}  Epoch: {}\n",
                    name, text(f.min), text(f.max), text(f.level), epoch < 0 ? "-" : std::to_string(epoch)));
  }
}

void add_once(levels& all, const feature_level& one) {
  if (!all.insert(one).second) throw misuse("feature " + one.first + " is specified twice");
}

levels levels_asked(const given_flags& given, level_change how) {
  levels all;
  if (const auto release = given.find("--release-version")) {
    if (given.has("--metadata") || given.has("--feature"))
      throw misuse("--release-version cannot be used with --metadata or --feature");
    const auto level = level_of_release(*release);
    all.emplace(metadata_version_name, level);
    for (const auto& one : levels_with_release(level)) {
      if (one.second > 0 || how != level_change::upgrade) all.insert(one);
    }
  }
  if (const auto release = given.find("--metadata")) all.emplace(metadata_version_name, level_of_release(*release));
  for (const auto& text : given.values("--feature")) add_once(all, parse_feature_level(text));
  if (all.empty()) throw misuse("specify --release-version or --feature");
  return all;
}

// `verb`: "upgrade", "downgrade" or "disable".
void change(context& ctx, const given_flags& given, std::string_view verb, level_change how, const levels& all) {
  const bool is_dry = given.has("--dry-run");
  const auto refusals = change_levels(client_of_quorum(ctx, given), {all.begin(), all.end()}, how, is_dry);
  for (const auto& [name, level] : all) {
    const auto to = verb == "disable" ? "" : fmt::format(" to {}", level);
    if (const auto why = refusals.find(name); why != refusals.end()) {
      context::print(
          fmt::format("{} not {} {}{}. {}\n", is_dry ? "Can" : "Could", verb, name, to, reason_of(why->second)));
    } else {
      context::print(fmt::format("{} {} {}d{}.\n", name, is_dry ? "can be" : "was", verb, to));
    }
  }
  if (!refusals.empty())
    throw failure{exit_status::failed, fmt::format("{} out of {} operation(s) failed.", refusals.size(), all.size())};
}

level_change kind_of_downgrade(const given_flags& given) {
  return given.has("--unsafe") ? level_change::unsafe_downgrade : level_change::safe_downgrade;
}

void upgrade(context& ctx, const given_flags& given) {
  change(ctx, given, "upgrade", level_change::upgrade, levels_asked(given, level_change::upgrade));
}

void downgrade(context& ctx, const given_flags& given) {
  change(ctx, given, "downgrade", kind_of_downgrade(given), levels_asked(given, kind_of_downgrade(given)));
}

void disable(context& ctx, const given_flags& given) {
  levels all;
  for (const auto& name : given.values("--feature")) add_once(all, {name, 0});
  if (all.empty()) throw misuse("--feature is required");
  change(ctx, given, "disable", kind_of_downgrade(given), all);
}

}  // namespace

tool declare() {
  constexpr flag metadata{"--metadata", "RELEASE", "Set only metadata.version, such as 4.0-IV3"};
  constexpr flag release{"--release-version", "RELEASE",
                         "Set all features to this release's levels (see version-mapping)"};
  constexpr flag feature{"--feature", "NAME=LEVEL", "Feature and level (repeatable)"};
  constexpr flag unsafe{"--unsafe", "", "Allow a downgrade that loses metadata"};
  constexpr flag dry_run{"--dry-run", "", "Validate the change without applying it"};
  return {.summary = "Show or set the cluster's feature levels",
          .syntax = flag_syntax::words,
          .flags = {bootstrap_server, bootstrap_controller, command_config},
          .actions = {{"describe",
                       "Show feature levels",
                       "cluster features",
                       describe,
                       servers_or_controllers,
                       "",
                       {{"--node-id", "ID", "Node to query"}}},
                      {"upgrade",
                       "Upgrade feature levels",
                       "cluster features NAME=LEVEL",
                       upgrade,
                       servers_or_controllers,
                       "",
                       {metadata, release, feature, dry_run}},
                      {"downgrade",
                       "Downgrade feature levels",
                       "cluster features --downgrade",
                       downgrade,
                       servers_or_controllers,
                       "",
                       {metadata, release, feature, unsafe, dry_run}},
                      {"disable",
                       "Set feature levels to 0",
                       "cluster features --downgrade",
                       disable,
                       servers_or_controllers,
                       "",
                       {{"--feature", "NAME", "Feature name (repeatable)"}, unsafe, dry_run}},
                      version_mapping_action(),
                      feature_dependencies_action()},
          .help_status = 0};
}

}  // namespace jackdaw::cli::kafka_features
