// The quorum's disk: writes at once, syncs beside everything else. When it is full or fails, no entry is lost, no new
// one is acknowledged, and the disk is tried again every second.
#include "context/waits.hpp"
#include "quorum.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "jackdaw/base/assert.hpp"

namespace jackdaw::broker {

// A voter that has lost entries that it had acknowledged is no voter any more: the others have the entries, and take
// the node in again as one with a new disk. The entries of an only voter are on no other node.
result<void> quorum::go_on_after_loss(const raft_log::restored& found) {
  const auto& in_log = found.state.log.voters();
  const auto& voters = (in_log.empty() ? found.state.snapshot.voters : in_log.back().second).voters;
  const auto is_self = [this](const raft::voter& v) { return v.id == shard_.node_id(); };
  const auto own = std::count_if(voters.begin(), voters.end(), is_self);
  const auto what = fmt::format("Metadata log entries lost: entries {} to {} are missing from {}",
                                found.lost->first.value(), found.lost->last.value(), directory());
  if (own != 0 && voters.size() == 1) {
    return jackdaw::fail(errc::corrupt,
                         fmt::format("{}, and there is no other voter. If other brokers exist, see Quorum loss in "
                                     "docs/operations/disaster-recovery.md. Otherwise, restore the directory from a "
                                     "copy of the data directory, or remove {} to continue "
                                     "without the topics, configuration changes and committed offsets in those entries",
                                     what, log_->synced().path()));
  }
  if (own == 0) {
    shard_.log(log_level::warning, what + "; fetching them from the voters");
    return log_->begin_anew(uuid{}, found.state.hard_state);
  }
  shard_.log(
      log_level::error,
      fmt::format(
          "{}. This node cannot vote until the other voters add it back, which is automatic if they form a majority: "
          "start all of them first. If too many voters have lost entries, run `jackdaw quorum recover` to compare the "
          "remaining logs",
          what));
  return log_->begin_anew(random_uuid(shard_.random), found.state.hard_state);
}

// Writes a ready's part for the disk, or with null the rest of earlier ones.
void quorum::write(const raft::ready* r) {
  auto written = r != nullptr ? log_->write(*r, shard_.now.wall) : log_->write_rest(shard_.now.wall);
  if (!written) return on_disk_trouble(written.error());
  if (log_->needs_truncation()) return;
  persist_wanted_ = persist_taken_;
  JD_ASSERT(persist_done_ <= persist_wanted_, persist_done_, persist_wanted_);
}

// Raft must be able to read the entries that are not applied yet. Only a leader needs older ones, and this node cannot
// be elected meanwhile, because its vote is synced after the truncation.
void quorum::begin_truncation() {
  auto job = log_->prepare_truncation(applied_);
  if (!job) return on_disk_trouble(job.error());
  syncing_ = true;
  struct attempt {
    raft_log::truncation_job job;
    result<void> outcome{};
  };
  auto a = std::make_shared<attempt>(attempt{std::move(*job)});
  shard_.env.run_on_worker(
      work_class::quorum, [a] { a->outcome = a->job.run(); },
      [this, a] { truncation_ended(log_->truncation_done(std::move(a->job), a->outcome)); });
}

void quorum::truncation_ended(const result<void>& outcome) {
  syncing_ = false;
  if (!outcome) {
    on_disk_trouble(outcome.error());
  } else if (disk_trouble_) {
    retry();
  } else {
    write(nullptr);
    pump();
  }
  go_on_closing();
}

void quorum::begin_sync() {
  if (syncing_ || disk_trouble_) return;
  if (log_->needs_truncation()) return begin_truncation();
  if (persist_wanted_ == persist_done_) return;
  syncing_ = true;
  sync_began_ = shard_.now.steady;
  sync_covers_ = raft_->last_index();
  struct attempt {
    std::uint64_t id;
    raft_log::sync_job job;
    result<void> outcome{};
  };
  auto a = std::make_shared<attempt>(attempt{persist_wanted_, log_->prepare_sync()});
  shard_.env.run_on_worker(
      work_class::quorum, [a, &disk = shard_.disk()] { a->outcome = a->job.run(disk); },
      [this, a] { sync_ended(a->id, a->job, a->outcome); });
}

void quorum::sync_ended(std::uint64_t id, const raft_log::sync_job& job, const result<void>& outcome) {
  JD_ASSERT(syncing_ && id > persist_done_ && id <= persist_wanted_, id, persist_done_, persist_wanted_);
  syncing_ = false;
  if (outcome) {
    log_->sync_done(job);
    persist_done_ = id;
    raft_->persisted(id, shard_.now.steady);
    activity_.syncs.add(shard_.now.steady - sync_began_, shard_.now.steady);
    out_.on_synced(shard_.now.steady - sync_began_);
    pump();
  } else {
    log_->sync_failed(job, outcome.error());
    on_disk_trouble(outcome.error());
  }
  go_on_closing();
}

void quorum::on_disk_trouble(const error& why) {
  if (why.code != errc::no_space && why.code != errc::io) return fail(why);
  if (!disk_trouble_) {
    shard_.log(log_level::error,
               "Metadata log is not writable; topic and configuration changes are rejected until the disk recovers: " +
                   to_string(why));
  }
  disk_trouble_ = why;
  // The other voters go on without this disk.
  if (!closing_ && raft_->can_be_spared() && !raft_->is_transferring() && hand_over()) pump();
  if (!retry_timer_.is_set()) retry_timer_.set(shard_.now.steady + std::chrono::seconds(1), [this] { retry(); });
}

// The followers can commit without the leader's disk, but the leader could send no snapshot and free no memory.
void quorum::hand_over_if_hung() {
  constexpr duration sync_timeout = std::chrono::seconds(5);
  const bool is_syncing_entries = syncing_ && !disk_trouble_ && !log_->is_truncating();
  if (!is_syncing_entries || shard_.now.steady < sync_began_ + sync_timeout) return;
  if (!takes_proposals() || !raft_->can_be_spared()) return;
  // The other voters must have newer entries on their disks, or they may be just as slow.
  if (raft_->commit_index() <= sync_covers_ || !hand_over()) return;
  shard_.log(log_level::error,
             "Metadata log fsync is not completing; transferring quorum leadership. Check the disk of " + directory());
}

void quorum::retry() {
  if (!disk_trouble_ || closing_) return;
  // The end of the sync or repair that is under way tells more.
  if (syncing_) return on_disk_trouble(error(*disk_trouble_));
  if (log_->needs_repair()) return tasks_.spawn(repair());
  write(nullptr);
  if (log_->needs_truncation()) return begin_truncation();
  if (persist_wanted_ != persist_taken_) return;
  disk_trouble_.reset();
  shard_.log(log_level::info, "Metadata log is writable again");
  pump();
}

task<> quorum::repair() {
  JD_ASSERT(!syncing_ && disk_trouble_, persist_done_, persist_wanted_);
  auto job = log_->prepare_repair();
  if (!job) co_return on_disk_trouble(job.error());
  syncing_ = true;
  const auto outcome =
      co_await on_worker(shard_, work_class::quorum, [&job, &disk = shard_.disk()] { return job->run(disk); });
  JD_ASSERT(syncing_, persist_done_, persist_wanted_);
  syncing_ = false;
  const result<void> repaired = outcome ? log_->repair_done(*job, *outcome) : result<void>(outcome.error());
  if (repaired) {
    retry();
  } else {
    on_disk_trouble(repaired.error());
  }
  go_on_closing();
}

}  // namespace jackdaw::broker
