// Where a migration keeps its files, and exclusive access to a node's data directories.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/log/disk.hpp"
#include "jackdaw/log/log_directory.hpp"

namespace jackdaw::migration {

inline constexpr const char* metadata_log_name = "__cluster_metadata-0";

// The subdirectory of a data directory that both Kafka and Jackdaw ignore.
std::string migration_directory(const std::string& data_directory);
// Inside it: the files that the next switch installs.
std::string staging_directory(const std::string& data_directory);

enum class node_state : std::uint8_t {
  jackdaw,  // also if the directories are empty or missing
  kafka,
  converted,  // Kafka's, with a complete conversion, which can be stale
  exported,   // Kafka's since an export; only an explicit command may import it again
  // An interrupted switch. Neither program can use the directories until it is finished.
  cutting_over,
  exporting,
  reverting,
};

// log.dirs plus metadata.log.dir, without duplicates.
std::vector<std::string> node_directories(const broker_config& config);
// Takes no lock and changes no file.
node_state read_node_state(log::disk& d, const broker_config& config);

enum class lock_mode : std::uint8_t {
  read,    // fails if a server is running, but creates no lock file
  write,   // also keeps servers from starting
  online,  // excludes only other migration commands
};

// Directories that all exist and belong to the configured node of one cluster.
class locked_node {
 public:
  // errc::busy if another process uses a directory. Every error names its fix. `d` outlives the result.
  static result<std::unique_ptr<locked_node>> open(log::disk& d, const broker_config& config, lock_mode mode);
  // Removes the lock files that open() created.
  ~locked_node();
  locked_node(const locked_node&) = delete;
  locked_node& operator=(const locked_node&) = delete;

  log::disk& disk() const noexcept { return disk_; }
  const std::vector<std::string>& directories() const noexcept { return directories_; }
  // In the order of directories(). An ID is zero if meta.properties has none.
  const std::vector<uuid>& directory_ids() const noexcept { return directory_ids_; }
  // The data directory that has the metadata log, and its meta.properties.
  const std::string& metadata_directory() const noexcept { return metadata_directory_; }
  const log::meta_properties& meta() const noexcept { return meta_; }
  std::string metadata_log() const { return metadata_directory_ + '/' + metadata_log_name; }
  node_state state() const;

  // Replaces the metadata directory's meta.properties durably, with `more_lines` appended.
  result<void> replace_meta(log::meta_properties meta, const std::string& more_lines);

 private:
  explicit locked_node(log::disk& d) : disk_(d) {}
  result<void> identify(const broker_config& config);
  result<void> lock_directory(const std::string& directory, lock_mode mode);
  result<void> lock_meta();

  log::disk& disk_;
  std::vector<std::string> directories_;
  std::vector<uuid> directory_ids_;
  std::string metadata_directory_;
  log::meta_properties meta_;
  std::vector<std::unique_ptr<log::file_lock>> locks_;
  std::unique_ptr<log::file_lock> meta_lock_;
  std::vector<std::string> created_locks_;
};

}  // namespace jackdaw::migration
