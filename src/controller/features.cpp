#include "jackdaw/controller/features.hpp"

#include <algorithm>
#include <map>
#include <string>

#include "jackdaw/base/config_lookup.hpp"
#include "jackdaw/controller/replication_defaults.hpp"
#include "jackdaw/metadata/format_version.hpp"

namespace jackdaw::controller {
namespace {

using protocol::error_code;

constexpr feature_range supported[] = {{eligible_replicas_feature, 0, eligible_replicas_level},
                                       {groups_feature, 0, groups_level},
                                       {metadata::format_feature, 0, metadata::format_level},
                                       {voters_feature, 0, voters_level},
                                       {metadata_version_feature, 7, metadata_version_level},
                                       {share_groups_feature, 0, dead_letters_level},
                                       {streams_feature, 0, streams_level},
                                       {transactions_feature, 0, transactions_level}};

// Kafka's numbers.
enum class change_type : std::int8_t { upgrade = 1, safe_downgrade = 2, unsafe_downgrade = 3 };

using requested_feature = protocol::update_features_request::feature_update_key;

change_type type_of(const requested_feature& asked, std::int16_t version) {
  if (version == 0) return asked.allow_downgrade ? change_type::safe_downgrade : change_type::upgrade;
  return static_cast<change_type>(asked.upgrade_type);
}

std::optional<broker_id> broker_without(const metadata::image& image, std::string_view feature, std::int16_t level) {
  for (const auto& [id, broker] : image.brokers()) {
    if (!supports(*broker, feature, level)) return id;
  }
  return std::nullopt;
}

std::string range_text(const feature_range& range) {
  return "levels " + std::to_string(range.min) + " to " + std::to_string(range.max) + " are supported";
}

// Why the level may not be set; nothing if it may.
std::optional<std::string> why_not(const metadata::image& image, const requested_feature& asked, change_type type) {
  if (type < change_type::upgrade || type > change_type::unsafe_downgrade) return "the upgrade type is unknown";
  const auto level = asked.max_version_level;
  if (level < 0) return "the level must not be negative";
  const auto* range = std::find_if(std::begin(supported), std::end(supported),
                                   [&asked](const feature_range& f) { return f.name == asked.feature; });
  if (range == std::end(supported)) return "unknown feature";
  if (level < range->min || level > range->max) return range_text(*range);
  const auto now = image.feature_level(asked.feature);
  if (const auto lacking = level > now ? broker_without(image, asked.feature, level) : std::nullopt) {
    return "broker " + std::to_string(lacking->value()) +
           " does not support it: upgrade the broker first, or unregister it if it was permanently removed";
  }
  if (level >= now) return std::nullopt;
  if (type == change_type::upgrade)
    return "the current level is " + std::to_string(now) + ", and lowering it requires a safe or unsafe downgrade";
  if (asked.feature == eligible_replicas_feature) return std::nullopt;  // walks remove the eligible replicas
  if (asked.feature == transactions_feature) {
    // Producers can go back to the older protocol, but upgrade_metadata() would raise level 0 again.
    return level > 0 ? std::nullopt
                     : std::optional<std::string>("the level must stay at 1 or higher once transactions are enabled");
  }
  // Members are told that the feature is off, and the groups' replicated state stays as it is.
  if (asked.feature == groups_feature || asked.feature == share_groups_feature || asked.feature == streams_feature)
    return std::nullopt;
  // Records that were written at this level may not be readable at a lower one.
  return "the current level is " + std::to_string(now) + ", and this feature can't be downgraded";
}

// Which replicas are eligible depends on min.insync.replicas, so it must be the same for all brokers.
void settle_min_insync_replicas(const metadata::image& image, const broker_config& config,
                                std::vector<metadata::record>& out) {
  using metadata::config_resource;
  const std::string key(min_isr_key);
  for (const auto& [resource, configs] : image.all_configs()) {
    const bool is_of_one_broker =
        resource.type == config_resource::broker && resource.name != metadata::default_broker_resource;
    if (is_of_one_broker && configs->contains(key))
      out.push_back(metadata::config_changed{config_resource::broker, resource.name, key, std::nullopt});
  }
  if (!image.configs(config_resource::broker, metadata::default_broker_resource).contains(key))
    store_cluster_min_isr(config, out);
}

}  // namespace

bool keeps_eligible_replicas(const metadata::image& image) {
  return image.feature_level(eligible_replicas_feature) >= eligible_replicas_level;
}

std::span<const feature_range> supported_features() noexcept { return supported; }

std::vector<metadata::feature_support> features_of_registration() {
  std::vector<metadata::feature_support> all;
  for (const auto& f : supported) all.push_back({std::string(f.name), f.min, f.max});
  all.push_back({std::string(directories_feature), 0, 1});
  all.push_back({std::string(handover_feature), 0, 1});
  all.push_back({std::string(protection_feature), 0, 1});
  all.push_back({std::string(exclusion_feature), 0, 1});
  return all;
}

bool supports(const metadata::broker_registered& broker, std::string_view feature, std::int16_t level) {
  return std::any_of(broker.features.begin(), broker.features.end(),
                     [&](const auto& f) { return f.name == feature && level >= f.min && level <= f.max; });
}

decision<updated_features> update_features(const metadata::image& image,
                                           const protocol::update_features_request& request, std::int16_t version,
                                           const broker_config& config) {
  decision<updated_features> out;
  std::map<std::string_view, std::int16_t> wanted;
  for (const auto& asked : request.feature_updates) {
    if (const auto why = why_not(image, asked, type_of(asked, version))) {
      out.reply.outcome = refuse(error_code::invalid_update_version,
                                 "No feature was changed: level " + std::to_string(asked.max_version_level) + " of " +
                                     std::string(asked.feature) + " can't be set; " + *why + ".");
      return out;
    }
    wanted[asked.feature] = asked.max_version_level;
  }
  if (request.validate_only) return out;
  for (const auto& [feature, level] : wanted) {
    if (image.feature_level(feature) == level) continue;
    out.records.push_back(metadata::feature_level_set{std::string(feature), level});
    if (feature == eligible_replicas_feature && level > 0) settle_min_insync_replicas(image, config, out.records);
  }
  return out;
}

std::vector<metadata::record> records_of_new_cluster(std::string cluster_id, const broker_config& config,
                                                     std::string session_key) {
  std::vector<metadata::record> out{
      metadata::cluster_created{std::move(cluster_id), metadata::format_level, std::move(session_key)}};
  for (const auto& f : supported) out.push_back(metadata::feature_level_set{std::string(f.name), f.max});
  store_cluster_min_isr(config, out);
  begin_cluster_formation(config, out);
  if (setting<bool>(config, "jackdaw.self.healing.enable.for.new.cluster")) {
    out.push_back(metadata::config_changed{metadata::config_resource::broker, metadata::default_broker_resource,
                                           "jackdaw.self.healing.enable", "true"});
  }
  return out;
}

}  // namespace jackdaw::controller
