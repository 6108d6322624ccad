// Step 1 of startup: what the data directories contain. It only reads, and takes no lock.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "directory_files.hpp"
#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/log/log_directory.hpp"

namespace jackdaw::storage {

struct directory_facts {
  std::string path;
  std::optional<error> failure{};  // it exists, but its listing, meta.properties or lock file is unusable
  std::optional<log::meta_properties> meta{};
  lock_file lock{};  // only with `meta`
  result<directory_list> list = directory_list{};
  bool has_list_file = false;
  bool has_metadata_log = false;
  // A running node has written here. Formatting, file systems and users' scripts also leave files.
  bool has_node_files = false;
  std::vector<std::string> partitions{};  // names of directories, including the metadata log's
  std::vector<std::string> files{};       // names

  bool has_id(const uuid& id) const noexcept { return meta && meta->directory_id == id; }
  bool is_used() const noexcept { return has_node_files || (meta && !meta->metadata_directory.is_zero()); }
  bool is_empty() const noexcept { return !meta && !failure; }
  // An operator has formatted it, which declares that it is new.
  bool is_formatted() const noexcept { return meta && !is_used(); }
};

// log.dirs in order, then metadata.log.dir if it is not one of them. Fails if they are Apache Kafka's.
result<std::vector<directory_facts>> survey_directories(log::disk& d, const broker_config& config);

result<log::meta_properties> read_meta_properties(log::disk& d, const std::string& directory);

}  // namespace jackdaw::storage
