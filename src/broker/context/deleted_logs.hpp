// With an undo period, the in-sync replicas of a deleted topic keep their logs until tiered storage has uploaded them.
// Such a log is an orphan with a file that describes it, so a restart continues the upload.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "jackdaw/log/log_directory.hpp"
#include "jackdaw/storage/deleted_log_names.hpp"
#include "jackdaw/tier/final_upload.hpp"

namespace jackdaw::broker {

class shard_context;

// The log that this broker had of the partition in `image`, the last one with the topic. Nothing unless the replica
// was in sync. The offsets are those from startup, so the caller updates them if the log has been opened.
std::optional<tier::deleted_log> describe_deleted_log(const shard_context& shard, const metadata::image& image,
                                                      const tier::topic_definition& topic, partition_id partition);
bool keeps_deleted_logs(const shard_context& shard, const metadata::image& image);

// The rest blocks on the disk.
result<void> mark_deleted_log(log::disk& d, const std::string& path, const tier::deleted_log& deleted);
void unmark_deleted_log(log::disk& d, const std::string& path);
result<tier::deleted_log> read_deleted_log(log::disk& d, const std::string& path);
result<std::vector<std::string>> list_deleted_logs(log::disk& d, const std::string& log_directory);

}  // namespace jackdaw::broker
