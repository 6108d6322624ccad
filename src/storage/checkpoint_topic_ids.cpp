#include "checkpoint_topic_ids.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <string>

#include "jackdaw/log/handover.hpp"
#include "jackdaw/log/orphans.hpp"
#include "metadata_log_name.hpp"

namespace jackdaw::storage {
namespace {

bool has_entries_without_id(const log::offset_checkpoint& checkpoint) {
  return std::ranges::any_of(checkpoint.written(), [](const auto& entry) {
    return entry.second.topic.is_zero() && entry.first.topic != metadata_topic;
  });
}

// Returns the topic ID for each partition's checkpoint entries. A checkpoint stores one ID per topic name, so the first
// readable log of a name supplies the ID. Older Kafka releases can leave a deleted topic's log in place, and only the
// metadata shows which topic is current. A log with a different ID therefore keeps its log start offset in its own
// directory, and its partition is added to `moved`.
result<std::map<log::topic_partition, uuid>> topic_ids_of(log::disk& disk, log::log_directory& directory,
                                                          std::vector<log::found_partition> logs,
                                                          std::set<log::topic_partition>& moved) {
  std::map<std::string, uuid> by_name;
  for (auto& one : logs) {
    const auto id = log::read_topic_id(disk, one.path);
    const bool has_start = directory.log_starts().find(one.tp).value_or(log::checkpointed{}).value > offset{0};
    if (!id && has_start && id.error().code == errc::io) return id.error();
    one.topic_id = id ? std::optional(*id) : std::nullopt;
    if (id) by_name.try_emplace(one.tp.topic, *id);
  }
  std::map<log::topic_partition, uuid> ids;
  for (const auto& one : logs) {
    const auto id = by_name.find(one.tp.topic);
    if (id == by_name.end()) continue;
    // After a crash, a log start offset beyond the log end offset can belong to an earlier topic with this name.
    const auto start = directory.log_starts().find(one.tp).value_or(log::checkpointed{});
    const bool is_uncertain = !directory.was_clean() && start.topic.is_zero() && start.value > offset{0};
    if (is_uncertain && !log::reaches(disk, one.path, start.value)) continue;
    if (one.topic_id.value_or(id->second) == id->second) {
      ids.emplace(one.tp, id->second);
    } else if (start.topic.is_zero() && start.value > offset{0} && one.path == directory.partition_path(one.tp)) {
      const auto kept = log::hand_over_log_start(disk, one.path, start.value);
      if (!kept && kept.error().code == errc::io) return kept.error();  // a broker must start with a full disk
      if (kept) moved.insert(one.tp);
    }
  }
  return ids;
}

std::vector<log::found_partition> logs_then_orphans(const log::log_directory& directory, const log_inventory& found) {
  std::vector<log::found_partition> logs;
  for (const auto& [tp, one] : found.logs) logs.push_back({tp, directory.partition_path(tp), {}});
  for (const auto& o : found.orphans) logs.push_back({{o.name.topic, o.name.partition}, o.path, {}});
  return logs;
}

}  // namespace

result<log_inventory> migrate_checkpoints(log::disk& disk, log::log_directory& directory, log_inventory found) {
  const auto all = {&directory.log_starts(), &directory.recovery_points(), &directory.high_watermarks(),
                    &directory.cleaned()};
  if (std::ranges::none_of(all, [](const auto* checkpoint) { return has_entries_without_id(*checkpoint); }))
    return found;
  std::set<log::topic_partition> moved;
  const auto ids = topic_ids_of(disk, directory, logs_then_orphans(directory, found), moved);
  if (!ids) return ids.error();
  for (auto* checkpoint : all) {
    // A recovery point or high watermark without a log is the evidence that records were lost.
    const bool is_evidence = checkpoint == &directory.recovery_points() || checkpoint == &directory.high_watermarks();
    for (const auto& [tp, row] : checkpoint->written()) {
      if (!row.topic.is_zero() || tp.topic == metadata_topic) continue;
      if (const auto id = ids->find(tp); id != ids->end()) {
        checkpoint->set(tp, id->second, row.value);
      } else if (!is_evidence) {
        checkpoint->remove(tp);
      }
    }
    // A broker must start with a full disk. The next checkpoint write stores the changes.
    if (!checkpoint->write_now(disk) && checkpoint == &directory.log_starts()) directory.note_starts_without_id();
  }
  // A log that is opened with its start offset assumes that the checkpoint has it, and deletes its own copy.
  for (auto& [tp, one] : found.logs) {
    if (moved.contains(tp)) one.log_start_offset = {};
  }
  return found;
}

}  // namespace jackdaw::storage
