// The data directories of one process. They are opened, locked and listed once, before any shard runs (startup.cpp).
#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/base/random.hpp"
#include "jackdaw/base/result.hpp"
#include "jackdaw/log/disk.hpp"
#include "jackdaw/log/log_directory.hpp"
#include "jackdaw/metadata/image_builder.hpp"
#include "jackdaw/storage/found_logs.hpp"
#include "jackdaw/storage/node_history.hpp"

namespace jackdaw::storage {

// For the log: a partition's directory was set aside.
std::string sentence_of_orphan(const std::string& was, const std::string& path, std::uint64_t size_bytes);

struct reconciliation {
  struct moved {
    std::string from;
    std::string to;
    std::uint64_t size_bytes = 0;
  };
  std::vector<moved> set_aside;
  std::vector<moved> came_back;
  std::vector<log::topic_partition> removed;
  std::vector<std::string> failures;
  std::set<std::size_t> changed;  // data directories
};

struct directory_failure {
  std::size_t directory = 0;  // index; directory_count() is a metadata.log.dir that isn't one of log.dirs
  bool is_gone = false;       // it was removed or replaced under the running broker; else it can't be written to
  error why;
};

class registration_writer;

class data_directories {
 public:
  ~data_directories();

  // Formats new directories. A directory that is unreadable, unmounted or stale stays offline (failed_at_start), and
  // other faults are errors: see directory_rules.cpp. `d` outlives the result. The cluster ID is the configured one,
  // else the one found, else a new one.
  static result<std::unique_ptr<data_directories>> open(log::disk& d, const broker_config& config,
                                                        random_source& random);

  // ---- immutable: any thread
  log::disk& disk() const noexcept { return disk_; }
  const std::string& cluster_id() const noexcept { return cluster_id_; }
  // The directories of log.dirs.
  std::size_t directory_count() const noexcept { return directories_.size(); }
  const std::string& directory_path(std::size_t i) const noexcept { return directories_[i]->path(); }
  const uuid& directory_id(std::size_t i) const noexcept { return directories_[i]->meta().directory_id; }
  log::recovered_journal& earlier_journal(std::size_t i) const noexcept { return directories_[i]->earlier_journal(); }
  // The ids of directories that haven't failed.
  std::vector<uuid> usable_directories() const;
  bool was_clean(std::size_t i) const noexcept { return directories_[i]->was_clean(); }
  const startup_epochs& epochs() const noexcept { return history_.epochs; }
  // Stores the epoch of this broker's registration. On a worker thread, any time until close_clean. False unless every
  // online directory has it afterwards.
  bool record_registration(broker_epoch epoch) const;
  // Whether log.dirs has this directory, and it can be used.
  bool has_directory(const uuid& id) const noexcept { return find_directory(id).has_value(); }
  // Whether an operator has formatted another data directory in the place of this one, which says that it is lost for
  // good. Zero: of all that are missing.
  bool is_given_up(const uuid& id) const;
  // Whether a data directory that this broker had isn't there, and nobody has given it up.
  bool is_one_away() const noexcept { return history_.missing.has_away; }
  // Compares the logs that were found with the cluster's state, when that has let this process serve for the first
  // time. On a worker thread, once, before any shard looks for logs.
  //
  //   a replica of this broker                              it stays
  //   the state names its topic id, and other replicas;
  //   or a committed record deleted that topic id           it is removed
  //   anything else                                         it is set aside as an orphan (log/orphans.hpp)
  //
  // An orphan whose topic id the state knows comes back.
  reconciliation reconcile(const metadata::image& image, const std::set<metadata::topic_name_and_id>& deleted,
                           broker_id self, timestamp_ms now, uuid unique);
  // Drops what the checkpoint files say of partitions that this broker has no more: their topics were deleted, or their
  // replicas moved, while it was away. On shard 0's thread, right after reconcile() and with its outcome.
  void forget_checkpoints(const metadata::image& image, broker_id self, const reconciliation& outcome);
  // When reconcile() ran a data directory was away, or had just been given up, and this broker had a replica of the
  // partition, but no log: the log may have been there. Never of a partition that was created since.
  bool may_be_away(const uuid& topic, partition_id partition) const {
    return unaccounted_.contains({topic, partition});
  }
  // The unallocated partitions of which reconcile() found records. Empty unless metadata was lost.
  const std::set<std::pair<uuid, partition_id>>& unexpected_logs() const noexcept { return unexpected_; }
  // Null when the partition had no directory at start.
  const found_log* find(const log::topic_partition& tp) const noexcept;
  const std::map<log::topic_partition, found_log>& found() const noexcept { return found_; }
  // Whether the last run had a log under this name, of whichever topic.
  bool had(const log::topic_partition& tp) const noexcept { return found_.contains(tp) || vanished_.contains(tp); }
  // Whether the partition had records in the last run, and is in none of the data directories.
  bool has_vanished(const log::topic_partition& tp, const uuid& topic) const noexcept;
  const std::vector<found_future>& futures() const noexcept { return futures_; }
  // The index of the directory with this path; nothing if there is none.
  std::optional<std::size_t> find_directory(std::string_view path) const noexcept;
  // The same by its id, and only if the directory can be used.
  std::optional<std::size_t> find_directory(const uuid& id) const noexcept;
  // Removes what earlier runs began to delete. On a worker.
  void finish_deletions() const;
  // Removes orphans that are older than `before`, and returns their paths. On a worker thread.
  std::vector<std::string> remove_orphans_before(timestamp_ms before, timestamp_ms now) const;
  // The directory that holds the metadata log.
  const std::string& metadata_directory() const noexcept { return metadata().path(); }
  // The id of this directory: the voter's directory id.
  const uuid& metadata_directory_id() const noexcept { return metadata().meta().directory_id; }
  // The directories that were removed or replaced since they were opened, or, of `suspects`, that can't be written to.
  // On a worker thread (class bulk), every few seconds, until close_clean.
  std::vector<directory_failure> check_directories(const std::vector<std::size_t>& suspects) const;
  // Deletes the journals of earlier runs that all logs have replayed. As check_directories().
  void remove_replayed_journals() const;
  // errc::io if the directory was removed or replaced since it was opened: a log that is made there now would be
  // hidden, or gone, once the disk is back. On a worker.
  result<void> check_place(std::size_t directory) const { return directories_[directory]->check(); }
  // The same, and whether a log with this name can be created there.
  result<void> check_new_log(std::size_t directory, const log::topic_partition& tp) const {
    return directories_[directory]->check_new_log(tp);
  }

  // ---- how many partitions each of log.dirs has: any thread, once reconcile() has run
  // Where a new partition goes, as in Apache Kafka: the directory with the fewest, of those that haven't failed. The
  // partition counts from here on, so that several that are made at the same time are spread, too.
  std::size_t place_partition() const noexcept;
  void partition_came(std::size_t directory) const noexcept { partition_counts_[directory].fetch_add(1); }
  void partition_went(std::size_t directory) const noexcept { partition_counts_[directory].fetch_sub(1); }

  // ---- failed directories of log.dirs, until the next start: any thread
  bool is_failed(std::size_t i) const noexcept { return failed_[i].load(std::memory_order_acquire); }
  std::size_t failed_count() const noexcept;
  void set_failed(std::size_t i) noexcept { failed_[i].store(true, std::memory_order_release); }
  // Whether this one holds the metadata log, too.
  bool has_metadata(std::size_t i) const noexcept { return !metadata_only_ && i == metadata_index_; }
  const std::vector<error>& failed_at_start() const noexcept { return failed_at_start_; }

  // ---- shard 0's thread only
  log::log_directory& directory(std::size_t i) noexcept { return *directories_[i]; }
  // At any graceful shutdown, once the workers have stopped. Otherwise, deleted records could reappear.
  void write_log_starts();
  // After every log was closed: checkpoints and the clean-shutdown marker, which says the epoch that this broker had
  // (-1: this process wasn't registered, and the marker says what the last one did).
  result<void> close_clean(broker_epoch epoch);

 private:
  friend class startup;
  friend class reconciliation_survey;
  friend class reconciliation_writer;
  data_directories(log::disk& d, std::string cluster_id, std::size_t count);

  const log::log_directory& metadata() const noexcept {
    return metadata_only_ ? *metadata_only_ : *directories_[metadata_index_];
  }
  void count_partitions();
  void find_unaccounted(const metadata::image& image, broker_id self);

  log::disk& disk_;
  std::string cluster_id_;
  node_history history_;
  std::unique_ptr<registration_writer> writer_;
  std::vector<std::unique_ptr<log::log_directory>> directories_;
  std::unique_ptr<log::log_directory> metadata_only_;  // null when one of directories_ holds the metadata log
  std::size_t metadata_index_ = 0;                     // that one, or directory_count()
  std::map<log::topic_partition, found_log> found_;
  std::vector<found_future> futures_;
  std::multimap<log::topic_partition, log::checkpointed> vanished_;  // a name can have entries of several topics
  std::set<std::pair<uuid, partition_id>> unaccounted_;
  std::set<std::pair<uuid, partition_id>> unexpected_;
  std::vector<found_orphan> orphans_;
  // Logs whose name a log in another data directory has, too: reconcile() says which one counts.
  std::vector<std::pair<log::topic_partition, found_log>> namesakes_;     // of another topic
  std::vector<std::pair<log::topic_partition, found_log>> older_copies_;  // of the same topic
  std::unique_ptr<std::atomic<bool>[]> failed_;                           // as many as directories_
  std::unique_ptr<std::atomic<std::int64_t>[]> partition_counts_;         // as many
  std::vector<error> failed_at_start_;
};

}  // namespace jackdaw::storage
