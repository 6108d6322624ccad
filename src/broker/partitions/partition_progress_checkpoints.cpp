// Collects the offsets that are due for a checkpoint.
#include "jackdaw/log/compaction.hpp"
#include "partition_progress.hpp"

namespace jackdaw::broker {

void partition_progress::note_high_watermark(hosted_partition& p) {
  p.trail_of_high_watermark().moved(p.high_watermark(), shard_.now.wall);
  if (!std::exchange(p.checkpoints.high_watermark_due, true)) high_watermarks_due_.push_back(p.key());
}

void partition_progress::recovery_point_moved(hosted_partition& p) {
  if (!std::exchange(p.checkpoints.recovery_point_due, true)) recovery_points_due_.push_back(p.key());
}

void partition_progress::note_checkpoints(hosted_partition& p) {
  note_news(p, {.key = p.key()});
  checkpoint_row row{p.directory,       p.name, p.topic_id, p.log->recovery_point(), p.log->log_start_offset(),
                     p.high_watermark()};
  if (p.log->config().cleanup_compact) row.cleaned_to = log::cleaned_to(*p.log);
  events_.checkpoints_moved({std::move(row)});
}

void partition_progress::checkpoint_recovery_points() {
  std::vector<checkpoint_row> rows;
  for (const auto& key : std::exchange(recovery_points_due_, {})) {
    auto* p = table_.find(key);
    if (p == nullptr || !std::exchange(p->checkpoints.recovery_point_due, false)) continue;
    rows.push_back({p->directory, p->name, p->topic_id, p->log->recovery_point(), p->log->log_start_offset(), {}});
  }
  if (!rows.empty()) events_.checkpoints_moved(std::move(rows));
}

void partition_progress::checkpoint_high_watermarks() {
  std::vector<checkpoint_row> rows;
  for (const auto& key : std::exchange(high_watermarks_due_, {})) {
    auto* p = table_.find(key);
    if (p == nullptr || !std::exchange(p->checkpoints.high_watermark_due, false)) continue;
    rows.push_back({p->directory, p->name, p->topic_id, {}, {}, p->high_watermark()});
  }
  if (!rows.empty()) events_.checkpoints_moved(std::move(rows));
}

}  // namespace jackdaw::broker
