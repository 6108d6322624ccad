// Raft's persistent state on the disk: the log as a partition log (`__cluster_metadata-0`), term and vote in
// `quorum-state`, snapshots of the cluster state beside them. docs/development/formats/metadata.md tells the bytes.
//
// Entry i is one batch with one record at offset i - 1; the batch's leader epoch is the entry's term.
#pragma once

#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "commit_mark.hpp"
#include "jackdaw/log/partition_log.hpp"
#include "jackdaw/metadata/image.hpp"
#include "jackdaw/raft/log_reader.hpp"
#include "jackdaw/raft/raft_node.hpp"
#include "state_parts.hpp"
#include "synced_mark.hpp"
#include "vote_file.hpp"

namespace jackdaw::broker {

// Shard 0's thread only, but for the jobs that it hands out.
class raft_log final : public raft::log_reader {
 public:
  // Entries that were on the disk and are gone, both ends included.
  struct lost_entries {
    raft_index first;
    raft_index last;
  };
  // What the directory held. An empty directory gives `first_voters`, no entries, the empty image.
  struct restored {
    raft::restored_state state;
    metadata::image_ptr image;  // of the snapshot
    state_parts parts;
    std::uint64_t snapshot_bytes = 0;  // its file's size
    std::string repaired;              // what was damaged and is cut or put aside, in words
    std::optional<lost_entries> lost;  // then only begin_anew() may follow
    std::optional<error> unsynced;     // why the entries may not be on the disk: it is full
  };

  struct open_options {
    std::string directory;
    bool clean = false;          // the directory's last owner closed it
    std::int32_t segment_bytes;  // an entry that is larger gets a segment of its own
    timestamp_ms now;
    raft::voter_set first_voters;
    uuid directory_id{};  // of the metadata directory
  };
  static result<std::unique_ptr<raft_log>> open(log::disk& d, const open_options& options, restored& found);

  // The log goes on without the entries that the disk has lost. A voter had acknowledged them, so this node counts as
  // another voter, with the id `directory`; zero: it was no voter.
  result<void> begin_anew(const uuid& directory, const raft::hard_state& state);
  // The directory id by which this node is a voter, or isn't: that in quorum-state, else that of the metadata
  // directory.
  const uuid& directory_id() const noexcept { return own_directory_id_.is_zero() ? directory_id_ : own_directory_id_; }
  // What quorum-state says: the disk has replaced another one, or may have. Zero: nothing.
  const uuid& own_directory_id() const noexcept { return own_directory_id_; }
  const synced_mark& synced() const noexcept { return synced_; }
  commit_mark& committed() noexcept { return committed_; }

  // Writes a ready's part for the disk. It is durable once a sync_job made afterwards has run. errc::no_space,
  // errc::io: some entries aren't written yet; they are kept, and write_rest() goes on where this stopped.
  result<void> write(const raft::ready& r, timestamp_ms now);
  result<void> write_rest(timestamp_ms now);

  // A truncation takes up to six fsyncs, so writing stops before it. Run a truncation_job, then call write_rest().
  bool needs_truncation() const noexcept {
    return !rest_.empty() && (rest_.front().reset || rest_.front().truncate_from);
  }
  // Any thread.
  struct truncation_job {
    result<void> run();

    log::truncation_job segments;
    raft_index last;                    // the last entry that remains
    std::optional<synced_mark> mark{};  // present if it must be lowered
    bool is_mark_lowered = false;
  };
  // No other job may run until truncation_done(). Meanwhile, only entries from `readable_from` on can be read.
  result<truncation_job> prepare_truncation(raft_index readable_from);
  result<void> truncation_done(truncation_job job, const result<void>& outcome);
  bool is_truncating() const noexcept { return retained_.has_value(); }

  // Any thread.
  class sync_job {
   public:
    result<void> run(log::disk& d) const;

   private:
    friend class raft_log;
    std::string directory_;
    std::optional<stored_vote> state_;  // the new content of quorum-state
    log::flush_job flush_;
  };
  sync_job prepare_sync();
  void sync_done(const sync_job& job);
  // The next job has to sync the same state and entries again, after a repair if that is needed.
  void sync_failed(const sync_job& job, const error& why);
  bool needs_repair() const noexcept { return log_->needs_repair(); }
  result<log::repair_job> prepare_repair() { return log_->prepare_repair(); }
  // errc::corrupt: entries that were written are gone.
  result<void> repair_done(const log::repair_job& job, const log::repair_job::outcome& outcome);

  // After a snapshot: forgets entries before `first` (whole segments).
  void drop_before(raft_index first, timestamp_ms now);
  // Names of files that can be removed; a worker does it.
  std::vector<std::string> take_removable(timestamp_ms now) { return log_->take_removable_files(now); }

  result<std::vector<raft::entry>> entries(raft_index from, raft_index to, std::size_t max_bytes) override;

  // When this node wrote its newest entry, by its own clock; nothing if there is none, or it can't be read.
  std::optional<timestamp_ms> newest_entry_time();

  const std::string& directory() const noexcept { return directory_; }
  std::uint64_t size_bytes() const noexcept { return log_->size_bytes(); }
  result<void> close();

 private:
  raft_log(log::disk& d, std::string directory, const uuid& id)
      : disk_(d),
        directory_(std::move(directory)),
        synced_(d, directory_),
        committed_(d, directory_),
        directory_id_(id) {}

  result<std::vector<std::byte>> read(raft_index from, raft_index to, std::size_t max_bytes);
  result<void> open_log(const open_options& options, restored& found);
  result<void> load(const open_options& options, restored& found);
  result<void> sync_found(const open_options& options, restored& found);
  result<void> will_end_at(raft_index last);
  raft_index last_index() const noexcept { return raft_index{log_->log_end_offset().value()}; }
  result<void> load_state(raft::hard_state& state);
  result<void> load_snapshot(const raft::voter_set& first_voters, restored& found);
  result<void> replay(restored& found);
  result<bool> continues(const raft::log_position& snapshot);
  result<void> append(std::vector<raft::entry>& entries, timestamp_ms now);

  // The part of a ready that isn't written yet.
  struct unwritten {
    std::optional<raft::log_position> reset;
    std::optional<raft_index> truncate_from;
    std::vector<raft::entry> append;
  };
  result<std::vector<raft::entry>> retained_entries(raft_index from, raft_index to, std::size_t max_bytes) const;

  log::disk& disk_;
  std::string directory_;
  synced_mark synced_;
  commit_mark committed_;
  uuid directory_id_{};
  uuid own_directory_id_{};
  std::unique_ptr<log::partition_log> log_;
  log::append_scratch scratch_;
  std::deque<unwritten> rest_;
  std::optional<std::vector<raft::entry>> retained_;  // serves reads while a worker owns the segments
  std::optional<stored_vote> unsynced_state_;
};

}  // namespace jackdaw::broker
