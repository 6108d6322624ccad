#include "checkpoint_topic_ids.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>

#include "directory_survey.hpp"
#include "jackdaw/log/orphans.hpp"

namespace jackdaw::broker {
namespace {

bool has_entries_without_id(const log::offset_checkpoint& checkpoint) {
  return std::ranges::any_of(checkpoint.written(), [](const auto& entry) {
    return entry.second.topic.is_zero() && entry.first.topic != metadata_topic;
  });
}

// The names of the segments usually decide, which saves reading the last one.
bool reaches(log::disk& disk, const std::string& path, offset start) {
  const auto name = fmt::format("{:020}.log", start.value());
  const auto is_later = [&](const auto& file) { return file.name.ends_with(".log") && file.name >= name; };
  const auto files = disk.list(path);
  return (files && std::ranges::any_of(*files, is_later)) || log::extent_of(disk, path).second >= start;
}

// Zero where the logs of a name disagree or are unreadable, because a checkpoint has only one ID per name.
std::map<std::string, uuid> topic_ids_of(log::disk& disk, log::log_directory& directory, const log_paths& logs) {
  std::map<std::string, uuid> ids;
  for (const auto& [tp, path] : logs) {
    auto id = log::topic_id_of(disk, path).value_or(uuid{});
    // After a crash, a start beyond the log's end can already be an earlier topic's. Opening the log decides.
    const auto start = directory.log_starts().find(tp).value_or(log::checkpointed{});
    const bool is_uncertain = !directory.was_clean() && start.topic.is_zero() && start.value > offset{0};
    if (is_uncertain && !reaches(disk, path, start.value)) id = {};
    if (auto& known = ids.try_emplace(tp.topic, id).first->second; known != id) known = {};
  }
  return ids;
}

// After a failure, such as a full disk, the changes remain for the next write.
void write_now(log::disk& disk, log::offset_checkpoint& checkpoint) {
  auto job = checkpoint.prepare_write();
  if (!job) return;
  static_cast<void>(job->run(disk));
  checkpoint.write_done(std::move(*job));
}

}  // namespace

void add_topic_ids_to_checkpoints(log::disk& disk, log::log_directory& directory,
                                  const std::function<log_paths()>& list_logs) {
  const auto all = {&directory.log_starts(), &directory.recovery_points(), &directory.high_watermarks(),
                    &directory.cleaned()};
  if (std::ranges::none_of(all, [](const auto* checkpoint) { return has_entries_without_id(*checkpoint); })) return;
  const auto logs = list_logs();
  const auto ids = topic_ids_of(disk, directory, logs);
  for (auto* checkpoint : all) {
    // The recovery point and high watermark of a missing log stay as the evidence that it was lost.
    const bool keeps_missing = checkpoint == &directory.recovery_points() || checkpoint == &directory.high_watermarks();
    for (const auto& [tp, row] : checkpoint->written()) {
      if (!row.topic.is_zero() || tp.topic == metadata_topic) continue;
      if (!logs.contains(tp)) {
        if (!keeps_missing) checkpoint->remove(tp, row.topic);
      } else if (const uuid id = ids.at(tp.topic); !id.is_zero()) {
        checkpoint->set(tp, id, row.value);
      }
    }
    write_now(disk, *checkpoint);
  }
}

}  // namespace jackdaw::broker
