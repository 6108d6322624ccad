// One data directory of the broker (an entry of log.dirs): the node that it belongs to, whether it was shut down
// cleanly, and the partitions in it.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/result.hpp"
#include "jackdaw/log/disk.hpp"
#include "jackdaw/log/offset_checkpoint.hpp"
#include "jackdaw/log/orphans.hpp"
#include "jackdaw/log/recovered_journal.hpp"

namespace jackdaw::log {

// "topic-3"
std::string directory_name(const topic_partition& tp);
// Nothing unless it is a name that directory_name gives.
std::optional<topic_partition> parse_directory_name(std::string_view name);

// "topic-3.<32 hexadecimal digits>-future": the copy of a partition that moves to this data directory. Long topic names
// lose their end, so that the name stays one that file systems take; the partition of such a copy isn't known.
std::string future_directory_name(const topic_partition& tp, const uuid& unique);
std::optional<topic_partition> parse_future_directory_name(std::string_view name);
bool is_future_directory_name(std::string_view name);

// A file in a partition's directory: the partition has just moved here, and its old directory may still exist.
inline constexpr const char* moved_here_marker = "/moved-here";

// meta.properties, version 1.
struct meta_properties {
  std::string cluster_id;
  broker_id node;
  uuid directory_id;
  // Since a node uses the directory: the one with that node's metadata log. Zero: it was only formatted, or used by an
  // older release.
  uuid metadata_directory{};

  std::string encode() const;
  static result<meta_properties> decode(std::string_view text);
  // errc::invalid_argument if the directory at `path` belongs to another cluster or node. An empty ID accepts any
  // cluster.
  result<void> check_owner(const std::string& path, const std::string& expected_cluster, broker_id expected_node) const;
};

struct found_partition {
  topic_partition tp;
  std::string path;
  std::optional<uuid> topic_id;  // from partition.metadata, if asked for
};

class log_directory {
 public:
  // Locks the directory. Makes and formats it if necessary, with `expected` as its properties; a zero directory_id is
  // replaced by `new_directory_id`. Another metadata_directory than the expected one is replaced, too. An empty
  // expected cluster_id accepts any. Errors have a sentence that says what to do: errc::busy when another process holds
  // the lock, errc::invalid_argument when the directory belongs to another cluster or node, errc::corrupt.
  static result<std::unique_ptr<log_directory>> open(disk& d, std::string path, meta_properties expected,
                                                     uuid new_directory_id);

  // Stands for a directory that can't be opened: only path() may be called.
  static std::unique_ptr<log_directory> missing(disk& d, std::string path);

  const std::string& path() const noexcept { return path_; }
  const meta_properties& meta() const noexcept { return meta_; }
  // True if the directory was closed by close_clean. open() has removed the marker of that, so that a kill is noticed.
  bool was_clean() const noexcept { return was_clean_; }
  // The broker epoch in the clean-shutdown marker; -1 if none.
  broker_epoch previous_broker_epoch() const noexcept { return previous_epoch_; }

  // Whether the path still leads to the directory that was opened: errc::io with a sentence when the directory, its
  // lock or meta.properties was removed, or another directory has taken its place. A few system calls: on a worker,
  // every few seconds. From open() until close_clean() begins, on any thread.
  result<void> check() const;
  // As check(), before a log is created here or moved here. Fails while a checkpoint entry without a topic ID is on
  // disk for that name, because a crash would apply it to the new log.
  result<void> check_new_log(const topic_partition& tp) const;
  // At startup, if the log start offsets could not be written with their topic IDs.
  void note_starts_without_id() noexcept { may_have_starts_without_id_ = true; }
  // Whether files in the directory can be written: errc::io if not. On a worker. A full disk is no error here.
  result<void> check_writes() const;

  std::string partition_path(const topic_partition& tp) const { return path_ + '/' + directory_name(tp); }
  // Every partition directory. `with_topic_ids` reads each partition.metadata.
  result<std::vector<found_partition>> scan(bool with_topic_ids) const;
  // Copies of partitions that were moving here.
  struct found_future {
    std::optional<topic_partition> tp;  // nothing: the name doesn't tell it
    std::string path;
  };
  result<std::vector<found_future>> futures() const;
  // Partitions' directories that the cluster's state didn't know.
  struct found_orphan {
    orphan_name name;
    std::string path;
  };
  result<std::vector<found_orphan>> orphans() const;
  // Directories that wait for removal since an earlier run: give them to a worker (disk::remove_all).
  result<std::vector<std::string>> leftover_deletions() const;
  // Renames a partition's directory to <topic>-<partition>.<unique>-delete; returns the new path, for a worker to
  // remove.
  result<std::string> mark_deleted(const topic_partition& tp, uuid unique);
  // The path that mark_deleted() renames the directory to.
  std::string deleted_path(const topic_partition& tp, const uuid& unique) const;

  offset_checkpoint& recovery_points() noexcept { return recovery_points_; }
  offset_checkpoint& log_starts() noexcept { return log_starts_; }
  offset_checkpoint& high_watermarks() noexcept { return high_watermarks_; }
  // How far each log is compacted.
  offset_checkpoint& cleaned() noexcept { return cleaned_; }
  // Thread-safe.
  recovered_journal& earlier_journal() noexcept { return earlier_journal_; }

  // After all logs are closed and the workers have stopped: deletes the journal, writes the checkpoints and the
  // clean-shutdown marker, waits for the disk, and releases the lock.
  result<void> close_clean(broker_epoch epoch);

 private:
  log_directory(disk& d, std::string path) : disk_(d), path_(std::move(path)) {}
  result<void> load_meta(meta_properties expected, uuid new_directory_id);
  result<void> remove_leftovers();
  result<void> load_checkpoints(bool was_clean);
  result<void> take_marker();

  disk& disk_;
  std::string path_;
  std::unique_ptr<file_lock> lock_;
  file_identity lock_identity_;  // while the lock is held no other file can have it
  meta_properties meta_;
  bool was_clean_ = false;
  mutable std::atomic<bool> may_have_starts_without_id_ = false;
  broker_epoch previous_epoch_;
  offset_checkpoint recovery_points_;
  offset_checkpoint log_starts_;
  offset_checkpoint high_watermarks_;
  offset_checkpoint cleaned_;
  recovered_journal earlier_journal_{disk_, path_};
};

}  // namespace jackdaw::log
