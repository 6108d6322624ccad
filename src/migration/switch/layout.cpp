#include "jackdaw/migration/layout.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "jackdaw/log/kafka_directories.hpp"
#include "switch_files.hpp"

namespace jackdaw::migration {
namespace {

node_state state_of_directories(log::disk& d, const std::vector<std::string>& directories) {
  if (log::refuse_kafka_directories(d, directories)) return node_state::jackdaw;
  const auto stage = log::find_migration_mark(d, directories).stage;
  if (stage == log::migration_mark::cutover) return node_state::cutting_over;
  if (stage == log::migration_mark::exporting) return node_state::exporting;
  if (stage == log::migration_mark::reverting) return node_state::reverting;
  const auto is_converted = [&d](const auto& path) { return d.exists(path + '/' + switching::conversion_name()); };
  if (std::ranges::any_of(directories, is_converted)) return node_state::converted;
  return stage.empty() ? node_state::kafka : node_state::exported;
}

error inaccessible_directory(const error& cause) {
  if (cause.code == errc::no_space)
    return switching::with_next_step(cause, "Data directory is full", "repeat the command");
  return fail(cause.code, "Cannot access data directory: " + cause.detail +
                              ". Check the disk, and repeat the command as the user that owns the directory");
}

result<log::meta_properties> read_directory_meta(log::disk& d, const std::string& directory, broker_id node) {
  const auto path = directory + "/meta.properties";
  const auto bytes = log::read_whole(d, path, 1 << 20);
  if (!bytes && bytes.error().code != errc::not_found) return inaccessible_directory(bytes.error());
  if (!bytes) {
    return fail(errc::not_found, "Data directory is missing or not formatted: " + path +
                                     " does not exist. Mount its disk, or correct log.dirs and metadata.log.dir");
  }
  // The last version applies, and a switch in progress appends an invalid one.
  auto meta = log::meta_properties::decode(std::string(as_text(*bytes)) + "\nversion=1");
  if (!meta)
    return fail(errc::corrupt, "Corrupt meta.properties: " + path + " lacks cluster.id or node.id. Restore the file");
  if (meta->node == node) return meta;
  return fail(errc::invalid_argument,
              fmt::format("Node ID mismatch: {} belongs to node {}, but node.id is {}. Use that node's "
                          "configuration file, or correct log.dirs",
                          directory, meta->node.value(), node.value()));
}

// During a switch, only the mark identifies the directory.
result<std::string> locate_metadata_directory(log::disk& d, const broker_config& config) {
  auto holders = node_directories(config);
  std::erase_if(holders, [&d](const std::string& path) {
    return !d.exists(path + '/' + metadata_log_name) && log::find_migration_mark(d, {path}).stage.empty();
  });
  if (holders.empty()) return config.metadata_log_dir;
  if (holders.size() > 1) {
    return fail(errc::invalid_argument,
                fmt::format("Metadata log found in two data directories: {} and {}. List only this "
                            "node's directories in log.dirs and metadata.log.dir",
                            holders[0], holders[1]));
  }
  if (holders[0] == config.metadata_log_dir || !config.settings.contains("metadata.log.dir")) return holders[0];
  return fail(errc::invalid_argument, "Metadata log directory mismatch: the log is in " + holders[0] +
                                          ". Set metadata.log.dir to that directory");
}

}  // namespace

std::string migration_directory(const std::string& data_directory) {
  return data_directory + '/' + switching::migration_name;
}

std::string staging_directory(const std::string& data_directory) {
  return migration_directory(data_directory) + "/staging";
}

std::vector<std::string> node_directories(const broker_config& config) {
  auto all = config.log_dirs;
  if (std::ranges::find(all, config.metadata_log_dir) == all.end()) all.push_back(config.metadata_log_dir);
  return all;
}

node_state read_node_state(log::disk& d, const broker_config& config) {
  return state_of_directories(d, node_directories(config));
}

result<std::unique_ptr<locked_node>> locked_node::open(log::disk& d, const broker_config& config, lock_mode mode) {
  std::unique_ptr<locked_node> node(new locked_node(d));
  if (auto known = node->identify(config); !known) return known.error();
  for (const auto& directory : node->directories_) {
    if (auto locked = node->lock_directory(directory, mode); !locked) return locked.error();
  }
  if (auto locked = node->lock_meta(); !locked) return locked.error();
  return node;
}

locked_node::~locked_node() {
  for (const auto& path : created_locks_) static_cast<void>(disk_.remove(path));
}

node_state locked_node::state() const { return state_of_directories(disk_, directories_); }

result<void> locked_node::identify(const broker_config& config) {
  const auto all = node_directories(config);
  if (auto kraft = log::reject_zookeeper_directories(disk_, all); !kraft) return kraft;
  const auto holder = locate_metadata_directory(disk_, config);
  if (!holder) return holder.error();
  metadata_directory_ = *holder;
  auto cluster = config.cluster_id;
  for (const auto& path : all) {
    const auto meta = read_directory_meta(disk_, path, config.node_id);
    // A dedicated controller stores nothing in log.dirs, which is often left at its default.
    if (!meta && meta.error().code == errc::not_found && !config.is_broker && path != *holder) continue;
    if (!meta) return meta.error();
    if (cluster.empty()) cluster = meta->cluster_id;
    if (meta->cluster_id != cluster) {
      return fail(
          errc::invalid_argument,
          fmt::format("Cluster ID mismatch: {} belongs to cluster {}, not {}. Correct {}", path, meta->cluster_id,
                      cluster, config.cluster_id.empty() ? "log.dirs" : "CLUSTER_ID or log.dirs"));
    }
    if (!meta->directory_id.is_zero() && std::ranges::count(directory_ids_, meta->directory_id) > 0) {
      return fail(errc::invalid_argument, "Duplicate data directory: " + path +
                                              " has the directory.id of another one. Remove the copy from log.dirs");
    }
    directories_.push_back(path);
    directory_ids_.push_back(meta->directory_id);
    if (path == *holder) meta_ = *meta;
  }
  return {};
}

result<void> locked_node::lock_directory(const std::string& directory, lock_mode mode) {
  const auto path = directory + "/.lock";
  const bool is_new = !disk_.exists(path);  // Kafka deletes the file at shutdown
  if (mode == lock_mode::online || (mode == lock_mode::read && is_new)) return {};
  auto lock = disk_.lock(path);
  if (!lock && lock.error().code != errc::busy) return inaccessible_directory(lock.error());
  if (!lock) {
    return fail(errc::busy, "Data directory is in use: another process has locked " + directory +
                                ". Stop Kafka or jackdawd on this node, and wait until it has exited");
  }
  locks_.push_back(std::move(*lock));
  if (is_new) created_locks_.push_back(path);
  return {};
}

// Servers do not lock this file, so it serializes migration commands while a server runs. It can be read-only.
result<void> locked_node::lock_meta() {
  meta_lock_.reset();
  auto lock = disk_.lock(metadata_directory_ + "/meta.properties");
  if (!lock && lock.error().code == errc::busy)
    return fail(errc::busy, "Migration in progress: another process is using " + metadata_directory_ +
                                ". Wait until it has finished");
  if (lock) meta_lock_ = std::move(*lock);
  return {};
}

result<void> locked_node::replace_meta(log::meta_properties meta, const std::string& more_lines) {
  const auto text = meta.encode() + more_lines;
  if (auto replaced = log::replace_file(disk_, metadata_directory_ + "/meta.properties", as_bytes(text), false);
      !replaced)
    return replaced;
  meta_ = std::move(meta);
  if (auto locked = lock_meta(); !locked) return locked;
  return disk_.sync_directory(metadata_directory_);
}

}  // namespace jackdaw::migration
