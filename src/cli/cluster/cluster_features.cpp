// jackdaw cluster features
#include "jackdaw/admin/features.hpp"

#include "cluster.hpp"

namespace jackdaw::cli {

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
