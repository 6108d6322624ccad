// Restores a topic from the cluster's bucket (docs/operations/undoing-mistakes.md). A broker reads the bucket.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "jackdaw/admin/groups.hpp"

namespace jackdaw::admin {

struct topic_restore_order {
  std::int64_t at_ms = 0;
  std::optional<std::string> new_name{};
  std::optional<std::int16_t> replication_factor{};
  std::map<std::string, std::string> configs{};  // override the restored ones
  std::vector<std::string> groups{};
  bool all_groups = false;
  bool allow_incomplete = false;
  bool through_newest = false;  // also the records after `at_ms`, deleted or not, up to the newest checkpoint
};

struct restored_partition {
  partition_id partition;
  offset start;
  offset end;
  std::int64_t size_bytes = 0;
};

struct restored_offset {
  std::string group;
  partition_id partition;
  offset committed;
};

struct topic_restore {
  std::string topic;       // the new name
  std::optional<uuid> id;  // nothing in a preview
  std::int64_t restore_point_ms = 0;
  std::int16_t replication_factor = 0;
  std::map<std::string, std::string> configs;
  std::vector<restored_partition> partitions;
  std::vector<restored_offset> offsets;
  std::vector<std::string> losses;  // these require allow_incomplete
  std::vector<std::string> warnings;
  std::vector<std::string> failures;  // of offset commits, after the topic was created
};

struct deleted_topic {
  std::string topic;
  uuid id;
  std::int32_t partitions = 0;
  std::int64_t deleted_ms = 0;  // as `at_ms`, it selects the topic's last checkpoint
};

// Those that the bucket can restore and the caller can describe, the latest deletion first.
std::vector<deleted_topic> list_deleted_topics(net::client& client);

topic_restore preview_topic_restore(net::client& client, const std::string& topic, const topic_restore_order& order);
// Creates the topic and commits the offsets. The leaders then load the records without the caller. Changes nothing if a
// selected group has members.
topic_restore start_topic_restore(coordinators& directory, const std::string& topic, const topic_restore_order& order);
// The same, but retries for two minutes while the cluster is not ready (COORDINATOR_LOAD_IN_PROGRESS), as after a
// restart. Calls `on_wait` once, before the first retry.
topic_restore start_topic_restore_when_ready(coordinators& directory, const std::string& topic,
                                             const topic_restore_order& order,
                                             const std::function<void(const failure&)>& on_wait);
// The partitions that do not serve their records yet.
std::vector<restored_partition> loading_partitions(net::client& client, const topic_restore& started);

}  // namespace jackdaw::admin
