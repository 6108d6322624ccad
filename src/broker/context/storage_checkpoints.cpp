// The checkpoint files of all data directories: the last write, and entries whose partitions are gone.
#include <algorithm>
#include <set>
#include <string>

#include "directory_survey.hpp"
#include "jackdaw/broker/storage.hpp"

namespace jackdaw::broker {
namespace {

bool is_here(const metadata::image& image, const log::topic_partition& tp, const log::checkpointed& row,
             broker_id self) {
  const auto* topic = row.topic.is_zero() ? image.find_topic(tp.topic) : image.find_topic(row.topic);
  return topic != nullptr && topic->name() == tp.topic && topic->has(tp.partition) &&
         topic->partition(tp.partition).replicas.contains(self);
}

}  // namespace

void storage::write_log_starts() {
  for (std::size_t i = 0; i < directories_.size(); ++i) {
    if (!is_failed(i)) static_cast<void>(directories_[i]->log_starts().write_now(disk_));
  }
}

// Rows of orphans stay: without its log start, one that comes back would bring back deleted records.
void storage::forget_checkpoints(const metadata::image& image, broker_id self, const reconciliation& outcome) {
  std::set<std::string> set_aside;
  for (const auto& o : outcome.set_aside) set_aside.insert(o.from);
  for (std::size_t i = 0; i < directories_.size(); ++i) {
    if (is_failed(i)) continue;
    auto& directory = *directories_[i];
    const auto is_orphan = [&](const log::topic_partition& tp) {
      return set_aside.contains(directory.partition_path(tp)) ||
             std::ranges::any_of(orphans_, [&](const found_orphan& o) {
               return o.log.directory == i && o.name.topic == tp.topic && o.name.partition == tp.partition;
             });
    };
    for (auto* rows :
         {&directory.recovery_points(), &directory.log_starts(), &directory.high_watermarks(), &directory.cleaned()}) {
      if (rows->is_being_written()) continue;  // a write that failed at startup is being retried
      for (const auto& [tp, row] : rows->written()) {
        if (tp.topic == metadata_topic || is_here(image, tp, row, self) || is_orphan(tp)) continue;
        rows->remove(tp, row.topic);
        vanished_.erase(tp);
      }
    }
  }
}

}  // namespace jackdaw::broker
