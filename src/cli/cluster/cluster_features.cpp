// jackdaw cluster features
#include <charconv>
#include <map>

#include "cluster.hpp"
#include "jackdaw/cli/arguments.hpp"
#include "jackdaw/protocol/messages/api_versions.hpp"
#include "jackdaw/protocol/messages/update_features.hpp"

namespace jackdaw::cli {

using protocol::error_code;

namespace {

struct feature_options {
  std::vector<std::string> levels;
  bool downgrade = false;
  bool dry_run = false;
};

struct known_feature {
  std::optional<std::int16_t> level;
  std::optional<std::int16_t> min;
  std::optional<std::int16_t> max;
};

cell level_cell(std::optional<std::int16_t> level) { return level ? cell{std::int64_t{*level}} : cell{}; }

void list_features(const context& ctx, net::client& client) {
  protocol::api_versions_request request;
  request.client_software_name = "jackdaw";
  request.client_software_version = "1";
  auto answered = need(client.call<protocol::api_versions_response>(request));
  std::map<std::string, known_feature> all;
  for (const auto& f : answered.body.supported_features) {
    auto& feature = all[std::string(f.name)];
    feature.min = f.min_version;
    feature.max = f.max_version;
  }
  for (const auto& f : answered.body.finalized_features) all[std::string(f.name)].level = f.max_version_level;
  table rows({{"feature"}, {"level"}, {"lowest"}, {"highest"}});
  for (const auto& [name, f] : all) rows.add({name, level_cell(f.level), level_cell(f.min), level_cell(f.max)});
  ctx.print(rows);
}

void features(context& ctx, const feature_options& o) {
  auto& client = ctx.client();
  if (o.levels.empty()) return list_features(ctx, client);
  // Kafka's numbers.
  constexpr std::int8_t upgrade = 1;
  constexpr std::int8_t safe_downgrade = 2;
  std::vector<std::pair<std::string, std::string>> pairs;
  for (const auto& text : o.levels) {
    auto pair = need(parse_pair(text));
    pairs.push_back(std::move(pair));
  }
  protocol::update_features_request request;
  request.timeout_ms = timeout_of(client);
  request.validate_only = o.dry_run;
  for (const auto& [name, level] : pairs) {
    auto& f = request.feature_updates.emplace_back();
    f.feature = name;
    f.upgrade_type = o.downgrade ? safe_downgrade : upgrade;
    const auto [end, problem] = std::from_chars(level.data(), level.data() + level.size(), f.max_version_level);
    if (problem != std::errc() || end != level.data() + level.size())
      throw usage("'" + level + "' is no level of " + name + "; write feature=number");
  }
  // Version 0 asks in another way.
  auto answered = need(client.call<protocol::update_features_response>(request));
  const auto& body = answered.body;
  if (body.error_code != error_code::none) throw refused("the cluster", body.error_code, body.error_message);
  for (const auto& r : body.results) {
    if (r.error_code != error_code::none)
      throw refused("feature " + std::string(r.feature), r.error_code, r.error_message);
  }
  for (const auto& [name, level] : pairs) ctx.note(name + (o.dry_run ? " could be set to " : " is now at ") + level);
}

}  // namespace

void add_cluster_features(command noun, context& ctx) {
  add_verb<feature_options>(
      noun, ctx, "features", "Feature levels of the cluster: shows them, or sets some",
      [](command verb, feature_options& o) {
        verb.add_option("levels", o.levels, "feature=level");
        verb.add_flag("--downgrade", o.downgrade, "Lets a level fall");
        verb.add_flag("--dry-run", o.dry_run, "Only says whether it could be done");
      },
      features);
}

}  // namespace jackdaw::cli
