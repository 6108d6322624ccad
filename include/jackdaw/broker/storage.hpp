// The data directories of one process: opened, locked and scanned once at start, before any shard runs.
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
#include "jackdaw/log/orphans.hpp"
#include "jackdaw/metadata/image_builder.hpp"

namespace jackdaw::broker {

// For the log: a partition's directory was set aside.
std::string sentence_of_orphan(const std::string& was, const std::string& path, std::uint64_t size_bytes);

class directory_notes;
struct surveyed_directory;

class storage {
 public:
  ~storage();

  // What a partition's directory held at start.
  struct found_log {
    std::size_t directory = 0;  // index into directories()
    bool clean = false;
    // Found by the partition's name: each says which topic it is about.
    log::checkpointed recovery_point;
    log::checkpointed log_start_offset;
    log::checkpointed high_watermark;
    log::checkpointed cleaned_to;

    // Without trusting partition.metadata, which has no checksum.
    bool may_have_records_of(const uuid& topic) const noexcept {
      const bool had_records = high_watermark.value > offset{0} || recovery_point.of(topic) > offset{0};
      return high_watermark.speaks_of(topic) && (had_records || !clean);
    }
  };

  // If one of several log.dirs can't be read, it is left out, as if it had failed later (failed_at_start); but not the
  // one that holds the metadata log. log.dirs hold partitions; metadata.log.dir holds the metadata log alone, unless it
  // is one of them: a partition found there is refused with a sentence that says what to do. Formats empty directories,
  // refuses foreign ones; `d` outlives the storage. The cluster id is the configured one, else the one found, else a
  // new one.
  static result<std::unique_ptr<storage>> open(log::disk& d, const broker_config& config, random_source& random);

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
  // The epoch that the mark of the directory's clean end names; nothing: there was no such mark.
  std::optional<broker_epoch> epoch_of_clean_end(std::size_t i) const noexcept {
    return was_clean(i) ? std::optional(directories_[i]->previous_broker_epoch()) : std::nullopt;
  }
  // The epoch under which this broker was registered last, if that process shut down cleanly and no directory is
  // missing.
  std::optional<broker_epoch> kept_epoch() const noexcept;
  // The same epoch, if the directories that are there have everything. A controller that knows which replicas were in
  // the missing ones needs no more.
  std::optional<broker_epoch> kept_epoch_of_present() const noexcept;
  // The last registration that the directories name, whatever they may have lost since; -1: none.
  broker_epoch noted_epoch() const noexcept;
  // Notes that this broker is registered under this epoch. On a worker thread, any time until close_clean. False: not
  // every directory that can be used notes this epoch.
  bool note_registered(broker_epoch epoch) const;
  // Whether log.dirs has this directory, and it can be used.
  bool has_directory(const uuid& id) const noexcept { return find_directory(id).has_value(); }
  // Whether an operator has formatted another data directory in the place of this one, which says that it is lost for
  // good. Zero: of all that are missing.
  bool is_given_up(const uuid& id) const;
  // Whether a data directory that this broker had isn't there, and nobody has given it up.
  bool is_one_away() const;
  // Compares the logs that were found with the cluster's state, when that has let this process serve for the first
  // time. On a worker thread, once, before any shard looks for logs.
  //
  //   a replica of this broker                              it stays
  //   the state names its topic id, and other replicas;
  //   or a committed record deleted that topic id           it is removed
  //   anything else                                         it is set aside as an orphan (log/orphans.hpp)
  //
  // An orphan whose topic id the state knows comes back.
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
  bool has_vanished(const log::topic_partition& tp, const uuid& topic) const noexcept {
    const auto at = vanished_.find(tp);
    return at != vanished_.end() && at->second.speaks_of(topic);
  }
  // A partition that was moving to another data directory when the last run ended.
  struct found_future {
    std::optional<log::topic_partition> tp;  // nothing: it isn't known which partition this is a copy of
    std::size_t directory = 0;
    std::string path;
  };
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
  struct directory_failure {
    std::size_t directory = 0;  // index; directory_count() is a metadata.log.dir that isn't one of log.dirs
    bool is_gone = false;       // it was removed or replaced under the running broker; else it can't be written to
    error why;
  };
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
  explicit storage(log::disk& d);

  result<void> open_all(const std::vector<surveyed_directory>& found, const broker_config& config,
                        random_source& random);
  // `new_id` counts if the directory has none yet.
  result<std::unique_ptr<log::log_directory>> open_formatted(const std::string& path, const broker_config& config,
                                                             const uuid& new_id);
  result<void> open_directory(const std::string& path, const std::map<std::string, error>& unusable,
                              const broker_config& config, random_source& random);
  result<void> take_directory(std::unique_ptr<log::log_directory> opened);
  result<void> take_partition(const log::found_partition& p);
  // What the checkpoints of the directory that was opened last say.
  found_log checkpoints_of(const log::topic_partition& tp);
  const log::log_directory& metadata() const noexcept {
    return metadata_only_ ? *metadata_only_ : *directories_[metadata_index_];
  }
  result<void> take_metadata_directory(std::unique_ptr<log::log_directory> opened);
  void count_partitions();
  void find_vanished();

  // Parts of reconcile(): each of them renames, and notes what it did.
  std::optional<reconciliation::moved> rename_log(reconciliation& out, std::size_t directory, std::string from,
                                                  std::string to);
  void set_aside(reconciliation& out, std::size_t directory, const std::string& path, const log::topic_partition& tp,
                 log::orphan_reason why, timestamp_ms now);
  void settle_namesakes(reconciliation& out, const metadata::image& image, const std::set<uuid>& deleted,
                        broker_id self, timestamp_ms now, uuid unique);
  void settle_copies(reconciliation& out, const metadata::image& image, broker_id self, timestamp_ms now);
  void bring_back_orphans(reconciliation& out, const metadata::image& image, broker_id self);
  void find_unexpected(reconciliation& out, const metadata::image& image, timestamp_ms now);
  void find_unaccounted(const metadata::image& image, broker_id self);

  log::disk& disk_;
  std::string cluster_id_;
  std::string metadata_path_;
  uuid metadata_id_{};
  std::unique_ptr<directory_notes> notes_;
  std::vector<std::unique_ptr<log::log_directory>> directories_;
  std::unique_ptr<log::log_directory> metadata_only_;  // null when one of directories_ holds the metadata log
  std::size_t metadata_index_ = 0;                     // then this one
  std::map<log::topic_partition, found_log> found_;
  std::vector<found_future> futures_;
  log::offset_checkpoint::table vanished_;
  std::set<std::pair<uuid, partition_id>> unaccounted_;
  std::set<std::pair<uuid, partition_id>> unexpected_;
  struct found_orphan {
    log::orphan_name name;
    std::string path;
    found_log log;
  };
  std::vector<found_orphan> orphans_;
  // Logs whose name a log in another data directory has, too: reconcile() says which one counts.
  std::vector<std::pair<log::topic_partition, found_log>> namesakes_;     // of another topic
  std::vector<std::pair<log::topic_partition, found_log>> older_copies_;  // of the same topic
  std::unique_ptr<std::atomic<bool>[]> failed_;                           // as many as directories_
  std::unique_ptr<std::atomic<std::int64_t>[]> partition_counts_;         // as many
  std::vector<error> failed_at_start_;
};

}  // namespace jackdaw::broker
