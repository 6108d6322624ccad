#include "jackdaw/controller/metadata_upgrade.hpp"

#include <algorithm>
#include <string>

#include "jackdaw/base/config_backups.hpp"
#include "jackdaw/controller/features.hpp"
#include "jackdaw/metadata/format_version.hpp"
#include "jackdaw/metadata/remote_updates.hpp"

namespace jackdaw::controller {
namespace {

// Level 4 backs up compacted topics by default, and they can contain secrets. That is no change only for a cluster
// without an object store that would have raised the level automatically with its first one. An older cluster can have
// a store that no registration shows yet, so its registrations prove nothing.
bool would_start_backups(const metadata::image& image) {
  const auto has_store = [](const auto& broker) { return metadata::has_remote_store(*broker.value); };
  return image.automatic_format_level() < 4 || !image.remote_roots().empty() ||
         std::any_of(image.brokers().begin(), image.brokers().end(), has_store);
}

void disable_default_backups(const metadata::image& image, std::vector<metadata::record>& records) {
  constexpr auto type = metadata::config_resource::broker;
  const std::string name(metadata::default_broker_resource);
  const std::string key(log_remote_backup_key);
  if (!image.configs(type, name).contains(key))
    records.emplace_back(metadata::config_changed{type, name, key, std::string(no_backups_by_default)});
}

}  // namespace

std::vector<metadata::record> upgrade_metadata(const metadata::image& image, std::string_view session_key) {
  std::vector<metadata::record> records;
  if (image.cluster_id().empty()) return records;
  const auto raise = [&](std::string_view feature, std::int16_t level) {
    if (image.feature_level(feature) < level)
      records.emplace_back(metadata::feature_level_set{std::string(feature), level});
  };
  if (metadata::is_below_level_4(image) && would_start_backups(image)) disable_default_backups(image, records);
  // Registrations are not checked: a broker that is too old for these levels cannot join anyway.
  raise(metadata::format_feature, metadata::format_level);
  // An imported cluster keeps Kafka's levels, so that the original Kafka release can start after an export.
  if (!image.is_imported()) {
    raise(metadata_version_feature, metadata_version_level);
    if (image.feature_level(transactions_feature) == 0) raise(transactions_feature, transactions_level);
  }
  if (image.session_key().empty() && !session_key.empty()) {
    records.emplace_back(metadata::cluster_created{image.cluster_id(), image.automatic_format_level(),
                                                   std::string(session_key), image.import_index()});
  }
  return records;
}

}  // namespace jackdaw::controller
