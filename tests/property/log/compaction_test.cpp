// Random keys, tombstones, transactions and producers, compacted in pieces while the log goes on, with crashes and
// failures of the disk at any operation, a policy that changes, and moves to other directories: what a reader finds is
// what the model allows.
#include "jackdaw/log/compaction.hpp"

#include <gtest/gtest.h>
#include <rapidcheck.h>

#include <stdlib.h>

#include <algorithm>
#include <map>
#include <memory>
#include <sstream>

#include "compacted_log.hpp"
#include "jackdaw/log/handover.hpp"

namespace jackdaw::log::compaction_properties {
namespace {

using testing::crash_kind;
using testing::disk_operation;

class changing_log : compacted_log {
 public:
  explicit changing_log(std::uint64_t seed) : compacted_log(seed) {}

  void step(std::uint32_t op, std::uint32_t arg) {
    trace_ << op % 24 << ':' << arg << ' ';
    clock_ += 1 + arg % 9;
    switch (op % 24) {
      default: write(arg, -1); break;
      case 5:
      case 6:
      case 7: write(arg, arg % 3, true); break;
      case 8: write(arg, 3 + arg % 3, false); break;
      case 9:
      case 10: end_transaction(arg % 3, arg % 8 < 5); break;
      case 11: RC_ASSERT(bool(log_->roll(now()))); break;
      case 12: flush(); break;
      case 13:
      case 14: compact(); break;
      case 15: go_on(arg); break;
      case 16: crash(crash_kind::process, arg); break;
      case 17: crash(arg % 2 == 0 ? crash_kind::power : crash_kind::worst, arg); break;
      case 18: fail_somewhere(arg); break;
      case 19: arg % 3 == 0 ? cut(arg) : reopen_clean(arg); break;
      case 20: names_fail_from(arg); break;
      case 21: hand_out_removal(); break;
      case 22: change_policy(); break;
      case 23: move(); break;
    }
    log_->check();
    verify();
  }

  void finish() {
    job_.reset();
    take_back_removal();
    failing_runs_ = 0;
    if (!config_.cleanup_compact) change_policy();
    for (std::int64_t before = -1; before < cleaned_to(*log_).value();) {
      before = cleaned_to(*log_).value();
      compact();
    }
    verify();
  }
  std::string trace() const { return trace_.str(); }

 private:
  // ---- compaction

  void begin() {
    log_survey survey(*log_, log_->log_end_offset(), now());
    if (!survey.run(disk_) || !survey.range().is_due(config_, now()) || has_unplaced_segment(*log_)) return;
    compaction_limits limits;
    limits.map_bytes = 80 * (1 + random_.below(4));
    limits.secret[0] = random_.next();
    job_ = std::make_unique<compaction_job>(compaction_job::prepare(*log_, survey.range(), limits, now()));
    committed_ = std::max(committed_, end());
  }
  // A piece of it; errors are the disk's, or come from changes of the log.
  result<void> go_on_once() {
    auto next = job_->run(disk_, 1 + random_.below(1500));
    if (!next) return next.error();
    if (*next == compaction_job::step::more) return {};
    if (*next == compaction_job::step::segment_ready) {
      model_.cleaning(job_->end().value());
      if (!job_->put_into(*log_)) {
        give_up();
        return {};
      }
      auto placed = place();
      if (has_unplaced_segment(*log_)) give_up();
      return placed;
    }
    job_->finish(*log_);
    if (random_.one_in(2)) cleaned_checkpoint_ = cleaned_to(*log_).value();
    give_up();
    return {};
  }
  void give_up() {
    job_->clear(disk_);
    job_.reset();
  }
  // Names are given and files removed by a worker, for whom the disk may fail at some operation, once or for ever.
  result<void> run(removal_job& removal) {
    const bool fails = failing_runs_ > 0 && !removal.empty();
    if (!fails) return removal.run(disk_);
    --failing_runs_;
    disk_.set_fault_hook([left = fails_from_](disk_operation, const std::string&) mutable -> std::optional<errc> {
      return left == 0 ? std::optional(errc::io) : (--left, std::nullopt);
    });
    static_cast<void>(removal.run(disk_));
    disk_.set_fault_hook({});
    return {};
  }
  result<void> place() {
    auto removal = log_->prepare_removal(now());
    auto done = run(removal);
    log_->removal_done(std::move(removal));
    return done;
  }
  void names_fail_from(std::uint32_t arg) {
    fails_from_ = arg % 40;
    failing_runs_ = arg % 3 == 0 ? INT32_MAX : 1;
  }
  // The worker has it, and everything else goes on.
  void hand_out_removal() {
    if (removal_) return take_back_removal();
    removal_ = log_->prepare_removal(now());
  }
  void take_back_removal() {
    if (!removal_) return;
    RC_ASSERT(bool(run(*removal_)));
    log_->removal_done(std::move(*removal_));
    removal_.reset();
  }
  // While it isn't to be compacted all stays that is there.
  void change_policy() {
    config_.cleanup_compact = !config_.cleanup_compact;
    log_->set_config(std::make_shared<const log_config>(config_));
    kept_ = config_.cleanup_compact ? compacted_model::found_records() : read_all();
  }
  // The log was cut: a transaction that was committed may be open again.
  void forget_kept() {
    const offset stable = log_->last_stable_offset(log_->log_end_offset());
    std::erase_if(kept_, [stable](const written_record& r) { return offset{r.at} >= stable; });
  }
  void go_on(std::uint32_t pieces) {
    for (std::uint32_t i = 0; i <= pieces % 6; ++i) {
      if (!job_) begin();
      if (!job_) return;
      if (auto done = go_on_once(); !done) RC_FAIL("compaction: " + to_string(done.error()));
    }
  }
  void compact() {
    RC_ASSERT(bool(log_->roll(now())));
    flush();
    RC_ASSERT(bool(place()));
    if (!job_) begin();
    while (job_) {
      if (auto done = go_on_once(); !done) RC_FAIL("compaction: " + to_string(done.error()));
    }
  }

  // ---- what may happen

  void crash(crash_kind kind, std::uint32_t arg) {
    const auto known = producers();
    const std::int64_t before = end();
    const std::int64_t synced = log_->recovery_point().value();
    job_.reset();
    removal_.reset();
    failing_runs_ = 0;
    log_.reset();
    disk_.set_fault_hook({});
    disk_.crash(kind);
    if (arg % 4 == 0) forget_snapshots();
    open(false);
    // Of a producer whose last batch was lost, the one before may have been compacted away.
    has_lost_ = has_lost_ || end() != before;
    RC_ASSERT(end() >= synced && end() <= before);
    RC_ASSERT(kind != crash_kind::process || end() == before);
    model_.cut(end());
    if (end() == before) {
      RC_ASSERT(producers() == known);
    } else {
      sequences_.clear();
      for (const auto& [id, p] : producers()) sequences_[id] = p.sequence + 1;
    }
    committed_ = std::min(committed_, end());
    forget_kept();
    flush();  // as a restarted broker does
  }
  void forget_snapshots() {
    if (has_lost_) return;
    const auto entries = disk_.list(directory_);
    if (!entries) return;  // the machine's end took the directory
    for (const auto& entry : *entries) {
      if (entry.name.ends_with(".snapshot")) RC_ASSERT(bool(disk_.remove(directory_ + '/' + entry.name)));
    }
  }
  void reopen_clean(std::uint32_t arg) {
    if (job_) give_up();
    take_back_removal();
    const auto known = producers();
    RC_ASSERT(bool(log_->close(true)));
    checkpoint_ = end();
    start_checkpoint_ = log_->log_start_offset().value();
    log_.reset();
    if (arg % 2 == 0) forget_snapshots();
    open(true);
    RC_ASSERT(producers() == known);
  }

  // The disk fails at some operation of a compaction, and works again; or the machine ends there.
  void fail_somewhere(std::uint32_t arg) {
    take_back_removal();
    failing_runs_ = 0;
    flush();
    RC_ASSERT(bool(place()));
    if (!job_) begin();
    if (!job_) return;
    std::uint32_t left = arg % 60;
    disk_.set_fault_hook([&left](disk_operation, const std::string&) -> std::optional<errc> {
      return left == 0 ? std::optional(errc::io) : (--left, std::nullopt);
    });
    result<void> done;
    while (job_ && done) done = go_on_once();
    if (arg % 3 != 0) return crash(arg % 3 == 1 ? crash_kind::power : crash_kind::worst, arg);
    disk_.set_fault_hook({});
    if (job_) give_up();
    RC_ASSERT(bool(place()));
  }
  // As a follower cuts what nobody has committed.
  void cut(std::uint32_t arg) {
    take_back_removal();
    const std::int64_t to = std::max(committed_, end() - static_cast<std::int64_t>(arg % 5));
    RC_ASSERT(bool(log_->truncate_to(offset{to})));
    log_->high_watermark_moved(log_->log_end_offset());
    model_.cut(end());
    committed_ = std::min(committed_, end());
    forget_kept();
    for (const auto& [id, p] : producers()) sequences_[id] = p.sequence + 1;
    for (auto& [id, next] : sequences_) {
      if (!producers().contains(id)) next = 0;
    }
    flush();
  }

  // As a broker does it. The checkpoints of the other data directory don't speak of the log yet.
  void move() {
    if (job_) give_up();
    take_back_removal();
    const auto known = producers();
    const auto to = "/d/t" + std::to_string(++moves_) + "-0";
    auto copy = copy_to(to);
    const log_handover handover(*log_, log_->log_end_offset());
    RC_ASSERT(bool(handover.put_into(disk_, to)) && bool(take_handover(*copy, disk_, now())));
    const auto rest = copy->prepare_flush();
    RC_ASSERT(bool(rest.run(disk_)));
    copy->flush_done(rest);
    const auto old = std::exchange(log_, std::move(copy));
    const auto stable = old->last_stable_offset(old->log_end_offset());
    inherit(*log_, *old);
    RC_ASSERT(log_->last_stable_offset(log_->log_end_offset()) == stable && producers() == known);
    RC_ASSERT(log_->log_start_offset() == old->log_start_offset() && log_->log_end_offset() == old->log_end_offset());
    RC_ASSERT(log_->epochs() == old->epochs() && cleaned_to(*log_) == cleaned_to(*old));
    RC_ASSERT(bool(disk_.remove_all(std::exchange(directory_, to))) && bool(disk_.sync_directory("/d")));
    start_checkpoint_ = checkpoint_ = cleaned_checkpoint_ = 0;
    if (random_.one_in(3)) crash(random_.one_in(2) ? crash_kind::process : crash_kind::worst, 1);
  }
  std::unique_ptr<partition_log> copy_to(const std::string& directory) {
    open_options how;
    how.directory = directory;
    how.topic_id = uuid{1, 2};
    how.config = std::make_shared<const log_config>(config_);
    how.now = now();
    how.is_new = true;
    how.log_start_offset = log_->log_start_offset();
    std::unique_ptr<partition_log> copy;
    for (auto at = how.log_start_offset; at < log_->log_end_offset();) {
      auto piece = log_->read(at, 700, log_->log_end_offset(), true);
      RC_ASSERT(bool(piece) && !piece->cold);
      if (piece->slice.empty()) break;
      std::vector<std::byte> bytes(piece->slice.size_bytes);
      RC_ASSERT(piece->slice.file->read_at(bytes, piece->slice.position).value() == bytes.size());
      if (!copy) {
        how.log_start_offset = std::min(how.log_start_offset, protocol::batch_view(bytes).base_offset());
        copy = partition_log::open(disk_, how).value();
      }
      append_options options;
      options.now = now();
      options.origin = append_origin::raft;
      RC_ASSERT(copy->append(bytes, options, scratch_).ok());
      at = copy->log_end_offset();
    }
    return copy ? std::move(copy) : partition_log::open(disk_, how).value();
  }

  std::unique_ptr<compaction_job> job_;
  std::optional<removal_job> removal_;  // that a worker has
  std::uint32_t fails_from_ = 0;        // operation of a removal
  std::int32_t failing_runs_ = 0;
  std::ostringstream trace_;
  int moves_ = 0;
  bool has_lost_ = false;       // records that producers' state was made of
  std::int64_t committed_ = 0;  // no follower cuts below it
};

// Printed by RapidCheck with its seed; a failure is replayed by RC_PARAMS="seed=... max_success=...".
const bool is_configured = ::setenv("RC_PARAMS", "max_success=1000 max_size=150", 0) == 0;

TEST(compaction_property, one_record_of_each_key) {
  ASSERT_TRUE(is_configured && rc::check("a compacted log is its model", [] {
                const auto seed = *rc::gen::arbitrary<std::uint64_t>().as("seed of the disk");
                const auto steps = *rc::gen::container<std::vector<std::pair<std::uint32_t, std::uint32_t>>>(
                    rc::gen::pair(rc::gen::inRange<std::uint32_t>(0, 24), rc::gen::inRange<std::uint32_t>(0, 10'000)));
                changing_log log(seed);
                for (const auto& [op, arg] : steps) log.step(op, arg);
                log.finish();
              }));
}

}  // namespace
}  // namespace jackdaw::log::compaction_properties
