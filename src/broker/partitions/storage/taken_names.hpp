// Names of partitions that aren't free, because the directory of a log that leaves this broker still has them. A new
// partition of such a name waits (partition_changes), and nothing else does.
//
//   a topic was deleted                 its names are free when no shard has a log of it left: a new topic of the name
//                                       has other owners
//   a replica went to another broker    its name is free when the log has left; it may come back to the same shard
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "jackdaw/log/log_directory.hpp"
#include "jackdaw/metadata/image_builder.hpp"

namespace jackdaw::broker {

// One shard's thread only; each shard has its own.
class taken_names {
 public:
  bool contains(const log::topic_partition& name) const { return has_log(name) || topics_.contains(name.topic); }

  // ---- logs of this shard that leave
  bool has_log(const log::topic_partition& name) const { return logs_.contains(name); }
  // One more job uses the log's directory.
  void log_leaves(const log::topic_partition& name) { ++logs_[name]; }
  // One of these jobs has ended. True if it was the last one.
  bool log_left(const log::topic_partition& name);

  // ---- deleted topics
  void topic_deleted(const metadata::topic_name_and_id& t);
  // Which deleted topics of this name have no log here any more. Each is returned once: shard 0 must be notified.
  std::vector<uuid> take_left(const std::string& topic);
  // No shard has a log of the topic left (node/metadata_publisher.hpp).
  // Returns the topic's name if that is free now.
  std::optional<std::string> topic_left(const uuid& id);

 private:
  std::map<log::topic_partition, std::size_t> logs_;  // and how many jobs use the directory
  std::map<std::string, std::size_t> topics_;         // and how many deleted ones of that name aren't gone yet
  std::multimap<std::string, uuid> here_;             // deleted ones that may have logs here
  std::unordered_map<uuid, std::string> deletions_;   // their names
};

}  // namespace jackdaw::broker
