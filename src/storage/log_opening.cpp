#include "jackdaw/storage/log_opening.hpp"

#include <algorithm>
#include <utility>

#include "jackdaw/log/handover.hpp"
#include "jackdaw/log/journaled_log.hpp"
#include "log_start_rules.hpp"

namespace jackdaw::storage {
namespace {

// The directory belongs to another topic with the same name, whose deletion this broker has not seen.
opened_log replace_other_topic(const data_directories& directories, const log_plan& plan) {
  auto& disk = directories.disk();
  if (auto allowed = directories.check_new_log(plan.directory, plan.name); !allowed) return {allowed.error()};
  const auto name = log::orphan_directory_name(plan.name, log::orphan_reason::unknown_topic, plan.options.now);
  auto path = directories.directory_path(plan.directory) + '/' + name;
  if (auto renamed = disk.rename(plan.options.directory, path); !renamed) return {renamed.error()};
  opened_log opened;
  opened.log = log::partition_log::open(disk, replacement_options(plan), &opened.report);
  // A retry has the same plan, which requires the directory that was found at startup. The new one has no records.
  if (!opened.log && disk.remove_all(plan.options.directory) && disk.rename(path, plan.options.directory))
    return opened;
  opened.orphan_bytes = log::size_of(disk, path);
  opened.orphan = std::move(path);
  return opened;
}

// The records stay if the offset is rejected, but the log must not grow past that offset while it is still on disk.
result<void> settle_log_start(const data_directories& directories, const log_plan& plan, log::partition_log& log) {
  const auto action = decide_log_start(plan.uncertain_log_start, log.log_start_offset(), log.log_end_offset());
  if (action == log_start_action::reject) return directories.check_new_log(plan.directory, plan.name);
  if (action == log_start_action::advance) static_cast<void>(log.move_log_start(plan.uncertain_log_start));
  return {};
}

}  // namespace

log_findings opened_log::findings(offset log_end) const {
  return {.log_end = log_end,
          .high_watermark = high_watermark,
          .is_replacement = !orphan.empty(),
          .lacks_synced_records = report.damaged_below_recovery_point,
          .was_truncated = report.has_truncated(),
          .has_suspect_last_batch = unverified && unverified->is_suspect};
}

opened_log open_log(const data_directories& directories, const log_plan& plan) {
  const auto allowed = plan.options.must_exist ? directories.check_place(plan.directory)
                                               : directories.check_new_log(plan.directory, plan.name);
  if (!allowed) return {allowed.error()};
  opened_log opened;
  // Opening can delete the file.
  opened.high_watermark =
      std::max(plan.high_watermark, log::handed_over_high_watermark(directories.disk(), plan.options.directory));
  opened.log = log::partition_log::open(directories.disk(), plan.options, &opened.report);
  if (!opened.log && opened.log.error().code == errc::invalid_argument) return replace_other_topic(directories, plan);
  if (!opened.log) return opened;
  if (auto settled = settle_log_start(directories, plan, **opened.log); !settled) {
    opened.log = settled.error();
    return opened;
  }
  opened.unverified = log::find_last_batch_after_gap(**opened.log, opened.high_watermark);
  return opened;
}

void sync_log(const data_directories& directories, const log_plan& plan, opened_log& opened) {
  if (!opened.log) return;
  auto& log = **opened.log;
  // If this repair fails, the broker's flush rounds try again.
  if (log.needs_repair()) static_cast<void>(log.repair_now());
  const auto release_journal = [&] { directories.earlier_journal(plan.directory).release(log::journal_id_of(log)); };
  if (!log.needs_repair() && !log.wants_flush()) release_journal();
  if (!log.wants_flush()) return;
  // Otherwise another crash could lose the recovered records, and the files would stay open until a later sync.
  const auto job = log.prepare_flush();
  if (auto synced = job.run(directories.disk())) {
    log.flush_done(job);
    release_journal();
  } else {
    log.flush_failed(job, synced.error());
  }
  log.release_files();
}

}  // namespace jackdaw::storage
