#include "deleted_logs.hpp"

#include <algorithm>

#include "jackdaw/base/config_lookup.hpp"
#include "jackdaw/metadata/remote_updates.hpp"
#include "shard_context.hpp"

namespace jackdaw::broker {

using storage::deleted_log_file;

std::optional<tier::deleted_log> describe_deleted_log(const shard_context& shard, const metadata::image& image,
                                                      const tier::topic_definition& topic, partition_id partition) {
  const auto& state = *image.find_partition(topic.id, partition);
  const auto self = shard.node_id();
  const bool is_last_known = state.isr.empty() && state.elr.empty() && state.last_known_elr.contains(self);
  if (!state.isr.contains(self) && !state.elr.contains(self) && !is_last_known) return std::nullopt;
  tier::deleted_log deleted{topic, partition, state.leader_epoch, state.leader == self};
  if (const auto* found = shard.storage().find({topic.name, partition})) {
    deleted.start = found->log_start_offset.of(topic.id);
    deleted.recovery_point = found->recovery_point.of(topic.id);
  }
  if (const auto* remote = image.find_remote_log(topic.id, partition)) {
    deleted.start = remote->ranges.empty() ? std::max(deleted.start, remote->start) : remote->start;
    deleted.tiered_end = remote->end;
  }
  if (const auto* tail = image.restored_tails().find(std::pair(topic.id, partition))) deleted.restored_end = tail->end;
  return deleted;
}

// Reads the image, because a starting broker has not applied its dynamic configs yet.
bool keeps_deleted_logs(const shard_context& shard, const metadata::image& image) {
  if (!shard.server().remote_store) return false;
  using metadata::config_resource;
  const config_layers layers{
      .dynamic_broker = &image.configs(config_resource::broker, std::to_string(shard.node_id().value())),
      .dynamic_default = &image.configs(config_resource::broker, metadata::default_broker_resource),
      .static_broker = &shard.config().settings};
  return setting<std::int64_t>(config_scope::broker, "jackdaw.remote.storage.undo.ms", layers) > 0;
}

result<void> mark_deleted_log(log::disk& d, const std::string& path, const tier::deleted_log& deleted) {
  return log::replace_file(d, path + deleted_log_file, tier::encode_deleted_log(deleted), true);
}

void unmark_deleted_log(log::disk& d, const std::string& path) { static_cast<void>(d.remove(path + deleted_log_file)); }

result<tier::deleted_log> read_deleted_log(log::disk& d, const std::string& path) {
  const auto content = log::read_whole(d, path + deleted_log_file);
  if (!content) return content.error();
  return tier::decode_deleted_log(*content, path + deleted_log_file);
}

result<std::vector<std::string>> list_deleted_logs(log::disk& d, const std::string& log_directory) {
  const auto entries = d.list(log_directory);
  if (!entries) return entries.error();
  std::vector<std::string> paths;
  for (const auto& entry : *entries) {
    const auto orphan = entry.is_directory ? log::parse_orphan_directory_name(entry.name) : std::nullopt;
    if (orphan && orphan->reason == storage::deleted_log_reason) paths.push_back(log_directory + '/' + entry.name);
  }
  return paths;
}

}  // namespace jackdaw::broker
