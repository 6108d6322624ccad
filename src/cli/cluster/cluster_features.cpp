// jackdaw cluster features
#include "cluster_features.hpp"

#include <charconv>

#include "cluster.hpp"
#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/protocol/messages/update_features.hpp"

namespace jackdaw::cli {

using protocol::error_code;

namespace {

struct feature_options {
  std::vector<std::string> levels;
  bool downgrade = false;
  bool dry_run = false;
};

cell level_cell(std::optional<std::int16_t> level) { return level ? cell{std::int64_t{*level}} : cell{}; }

void list_features(const context& ctx, net::client& client) {
  table rows({{"feature"}, {"level"}, {"lowest"}, {"highest"}});
  for (const auto& [name, f] : features_in(versions_of_node(client)))
    rows.add({name, level_cell(f.level), level_cell(f.min), level_cell(f.max)});
  ctx.print(rows);
}

void features(context& ctx, const feature_options& o) {
  auto& client = ctx.client();
  if (o.levels.empty()) return list_features(ctx, client);
  std::vector<feature_level> levels;
  for (const auto& text : o.levels) levels.push_back(parse_feature_level(text));
  const auto refusals =
      change_levels(client, levels, o.downgrade ? level_change::safe_downgrade : level_change::upgrade, o.dry_run);
  if (!refusals.empty()) throw refusals.begin()->second;
  for (const auto& [name, level] : levels)
    ctx.note(name + (o.dry_run ? " can be set to " : " set to ") + std::to_string(level));
}

}  // namespace

std::map<std::string, known_feature> features_in(const node_versions& versions) {
  std::map<std::string, known_feature> all;
  for (const auto& f : versions.body.supported_features) all[std::string(f.name)] = {{}, f.min_version, f.max_version};
  for (const auto& f : versions.body.finalized_features) all[std::string(f.name)].level = f.max_version_level;
  return all;
}

feature_level parse_feature_level(std::string_view text) {
  const auto [name, level] = need(parse_pair(text));
  std::int16_t number = 0;
  const auto [end, problem] = std::from_chars(level.data(), level.data() + level.size(), number);
  if (problem != std::errc() || end != level.data() + level.size())
    throw usage("'" + level + "' is not a valid level for " + name + "; expected feature=number");
  return {name, number};
}

std::map<std::string, failure> change_levels(net::client& client, const std::vector<feature_level>& levels,
                                             level_change how, bool dry_run) {
  protocol::update_features_request request;
  request.timeout_ms = timeout_of(client);
  request.validate_only = dry_run;
  for (const auto& [name, level] : levels) {
    auto& f = request.feature_updates.emplace_back();
    f.feature = name;
    f.upgrade_type = static_cast<std::int8_t>(how);
    f.max_version_level = level;
  }
  const auto answered = need(client.call<protocol::update_features_response>(request));
  const auto& body = answered.body;
  std::map<std::string, failure> refusals;
  if (body.error_code != error_code::none) {
    for (const auto& [name, level] : levels)
      refusals.emplace(name, refused("the cluster", body.error_code, body.error_message));
  }
  for (const auto& r : body.results) {
    if (r.error_code != error_code::none)
      refusals.emplace(r.feature, refused("feature " + std::string(r.feature), r.error_code, r.error_message));
  }
  return refusals;
}

void add_cluster_features(command noun, context& ctx) {
  add_verb<feature_options>(
      noun, ctx, "features", "Show or set the cluster's feature levels",
      [](command verb, feature_options& o) {
        verb.add_option("levels", o.levels, "feature=level");
        verb.add_flag("--downgrade", o.downgrade, "Allow lowering a feature level");
        verb.add_flag("--dry-run", o.dry_run, "Validate the change without applying it");
      },
      features);
}

}  // namespace jackdaw::cli
