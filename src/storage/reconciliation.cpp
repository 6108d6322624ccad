// What was found on the disks, compared with the cluster's state: see data_directories::reconcile().
#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "jackdaw/base/quorum_recovery.hpp"
#include "jackdaw/metadata/partition_visits.hpp"
#include "jackdaw/storage/data_directories.hpp"
#include "jackdaw/storage/deleted_log_names.hpp"
#include "metadata_log_name.hpp"

namespace jackdaw::storage {
namespace {

enum class fate { stays, removed, orphan };

bool has_replica(const metadata::topic* topic, partition_id partition, broker_id self) {
  return topic != nullptr && topic->has(partition) && topic->partition(partition).replicas.contains(self);
}

// Topic ids are never used again. So if the state has the log's topic id with other replicas, or a committed record
// deleted that id, the log is surely of no use here.
fate fate_of(const metadata::image& image, const std::set<uuid>& deleted, const log::topic_partition& tp,
             const std::optional<uuid>& id, broker_id self) {
  if (!id) return fate::orphan;
  if (deleted.contains(*id)) return fate::removed;
  const auto* topic = image.find_topic(*id);
  if (topic == nullptr || topic->name() != tp.topic || !topic->has(tp.partition)) return fate::orphan;
  return has_replica(topic, tp.partition, self) ? fate::stays : fate::removed;
}

// Metadata that a quorum recovery lost may have assigned the partition to this broker.
bool predates_recovery(log::disk& d, const std::string& path, const metadata::partition_state* state) {
  if (state != nullptr && state->is_unallocated) return true;
  const auto generation = state == nullptr ? 0 : recovery_generation(state->leader_epoch);
  return generation > 0 && recovery_generation(log::extent_of(d, path).first) < generation;
}

// Only doubtful logs need a look into their directories: the others are checked when they are opened.
bool is_doubtful(const metadata::image& image, const std::set<std::string>& deleted_names,
                 const log::topic_partition& tp, broker_id self) {
  const auto* topic = image.find_topic(tp.topic);
  return deleted_names.contains(tp.topic) || !has_replica(topic, tp.partition, self) ||
         topic->partition(tp.partition).is_unallocated;
}

std::string removed_path(log::disk& d, const log::log_directory& directory, const log::topic_partition& tp,
                         timestamp_ms now, const uuid& unique) {
  const bool awaits_upload = is_marked_deleted_log(d, directory.partition_path(tp));
  return awaits_upload ? deleted_log_path(d, directory.path(), tp, now) : directory.deleted_path(tp, unique);
}

log::orphan_reason reason_of_orphan(const std::optional<uuid>& id) {
  return id ? log::orphan_reason::unknown_topic : log::orphan_reason::no_topic_id;
}

// Nothing unless this broker may have had records of the topic that now has the log's name.
std::optional<log::checkpointed> expected_end(const metadata::image& image, const log::topic_partition& tp,
                                              const found_log& found, fate what, broker_id self) {
  if (what == fate::stays) return std::nullopt;
  const auto* topic = image.find_topic(tp.topic);
  if (!has_replica(topic, tp.partition, self) || topic->partition(tp.partition).is_unallocated) return std::nullopt;
  if (!found.may_have_records_of(topic->id())) return std::nullopt;
  // A deleted topic's log is normal after a topic was recreated, unless a checkpoint has records of the new topic.
  const bool had_records = found.high_watermark.topic == topic->id() && found.high_watermark.value > offset{0};
  if (what == fate::removed && !had_records) return std::nullopt;
  return log::checkpointed{found.high_watermark.value, topic->id()};
}

bool is_here(const metadata::image& image, const log::topic_partition& tp, const log::checkpointed& row,
             broker_id self) {
  const auto* topic = row.topic.is_zero() ? image.find_topic(tp.topic) : image.find_topic(row.topic);
  return topic != nullptr && topic->name() == tp.topic && topic->has(tp.partition) &&
         topic->partition(tp.partition).replicas.contains(self);
}

}  // namespace

std::string sentence_of_orphan(const std::string& was, const std::string& path, std::uint64_t size_bytes) {
  return fmt::format(
      "Orphaned log quarantined (from={} bytes={} to={}). The new name gives the reason. The log is restored if its "
      "topic reappears in the cluster metadata. Use `jackdaw log orphans` to list or remove orphans",
      was, size_bytes, path);
}

std::optional<reconciliation::moved> data_directories::rename_log(reconciliation& out, std::size_t directory,
                                                                  std::string from, std::string to) {
  const auto size = log::size_of(disk_, from);
  if (const auto renamed = disk_.rename(from, to); !renamed) {
    out.failures.push_back("Failed to rename " + from + " to " + to + ": " + renamed.error().detail);
    return std::nullopt;
  }
  out.changed.insert(directory);
  return reconciliation::moved{std::move(from), std::move(to), size};
}

reconciliation data_directories::reconcile(const metadata::image& image,
                                           const std::set<metadata::topic_name_and_id>& deleted, broker_id self,
                                           timestamp_ms now, uuid unique) {
  reconciliation out;
  std::set<uuid> ids;
  std::set<std::string> names;
  for (const auto& t : deleted) {
    ids.insert(t.id);
    names.insert(t.name);
  }
  settle_namesakes(out, image, ids, self, now, unique);
  settle_copies(out, image, self, now);
  std::erase_if(found_, [&](const auto& entry) {
    const auto& [tp, found] = entry;
    if (tp.topic == metadata_topic || !is_doubtful(image, names, tp, self)) return false;
    const auto& directory = *directories_[found.directory];
    const auto path = directory.partition_path(tp);
    const auto id = log::topic_id_of(disk_, path);
    const auto what = fate_of(image, ids, tp, id, self);
    if (const auto end = expected_end(image, tp, found, what, self)) vanished_.emplace(tp, *end);
    if (what == fate::removed && predates_recovery(disk_, path, image.find_partition(*id, tp.partition))) {
      set_aside(out, found.directory, path, tp, log::orphan_reason::quorum_recovery, now);
      return true;
    }
    if (what == fate::removed &&
        rename_log(out, found.directory, path, removed_path(disk_, directory, tp, now, unique)))
      out.removed.push_back(tp);
    if (what != fate::orphan) return what != fate::stays;
    set_aside(out, found.directory, path, tp, reason_of_orphan(id), now);
    return true;
  });
  std::erase_if(futures_, [&](const found_future& copy) {
    const auto* topic = copy.tp ? image.find_topic(copy.tp->topic) : nullptr;
    if (!copy.tp || (topic != nullptr && topic->has(copy.tp->partition))) return false;
    set_aside(out, copy.directory, copy.path, *copy.tp, log::orphan_reason::unfinished_copy, now);
    return true;
  });
  bring_back_orphans(out, image, self);
  find_unexpected(out, image, now);
  find_unaccounted(image, self);
  count_partitions();
  for (const auto i : out.changed) {
    if (auto synced = disk_.sync_directory(directory_path(i)); !synced) out.failures.push_back(synced.error().detail);
  }
  return out;
}

// An empty log must not claim the partition, because another replica may have records.
void data_directories::find_unexpected(reconciliation& out, const metadata::image& image, timestamp_ms now) {
  std::erase_if(found_, [&](const auto& entry) {
    const auto& [tp, found] = entry;
    const auto* topic = image.find_topic(tp.topic);
    if (topic == nullptr || !topic->has(tp.partition) || !topic->partition(tp.partition).is_unallocated) return false;
    const auto path = directories_[found.directory]->partition_path(tp);
    const auto checkpointed = std::max(found.recovery_point.of(topic->id()), found.log_start_offset.of(topic->id()));
    if (checkpointed <= offset{0} && log::extent_of(disk_, path).second == offset{0}) {
      set_aside(out, found.directory, path, tp, log::orphan_reason::quorum_recovery, now);
      return true;
    }
    unexpected_.emplace(topic->id(), tp.partition);
    return false;
  });
}

void data_directories::find_unaccounted(const metadata::image& image, broker_id self) {
  if (!history_.missing.may_have_replicas) return;
  visit_allocated_partitions(image,
                             [&](const metadata::topic& topic, partition_id p, const metadata::partition_state& state) {
                               if (state.replicas.contains(self) && !found_.contains({topic.name(), p}))
                                 unaccounted_.emplace(topic.id(), p);
                             });
}

// Of two logs of one partition that one counts whose directory the state names. What a move has left behind goes.
void data_directories::settle_copies(reconciliation& out, const metadata::image& image, broker_id self,
                                     timestamp_ms now) {
  for (auto& [tp, copy] : std::exchange(older_copies_, {})) {
    const auto* topic = image.find_topic(tp.topic);
    const auto counts = found_.find(tp);
    if (topic == nullptr || !topic->has(tp.partition) || counts == found_.end()) {
      set_aside(out, copy.directory, directories_[copy.directory]->partition_path(tp), tp,
                log::orphan_reason::older_copy, now);
      continue;
    }
    const auto named = topic->partition(tp.partition).directories.of(self);
    if (named == directory_id(copy.directory)) std::swap(counts->second, copy);
    const auto& directory = *directories_[copy.directory];
    const auto marker = directories_[counts->second.directory]->partition_path(tp) + log::moved_here_marker;
    const bool has_moved = disk_.exists(marker) &&
                           (named == metadata::moving_directory || named == directory_id(counts->second.directory));
    if (has_moved) {
      const uuid unique{static_cast<std::uint64_t>(now.value), copy.directory};
      rename_log(out, copy.directory, directory.partition_path(tp), directory.deleted_path(tp, unique));
    } else {
      set_aside(out, copy.directory, directory.partition_path(tp), tp, log::orphan_reason::older_copy, now);
    }
    if (disk_.exists(marker)) static_cast<void>(disk_.remove(marker));
  }
}

void data_directories::set_aside(reconciliation& out, std::size_t directory, const std::string& path,
                                 const log::topic_partition& tp, log::orphan_reason why, timestamp_ms now) {
  auto moved =
      rename_log(out, directory, path, directory_path(directory) + '/' + log::orphan_directory_name(tp, why, now));
  if (moved) out.set_aside.push_back(std::move(*moved));
}

void data_directories::settle_namesakes(reconciliation& out, const metadata::image& image,
                                        const std::set<uuid>& deleted, broker_id self, timestamp_ms now, uuid unique) {
  for (auto& [tp, other] : namesakes_) {
    const auto path_in = [&, &name = tp](std::size_t i) { return directories_[i]->partition_path(name); };
    auto& counts = found_.at(tp);
    if (fate_of(image, deleted, tp, log::topic_id_of(disk_, path_in(other.directory)), self) == fate::stays)
      std::swap(counts, other);
    const auto path = path_in(other.directory);
    const auto id = log::topic_id_of(disk_, path);
    if (fate_of(image, deleted, tp, id, self) != fate::removed) {
      set_aside(out, other.directory, path, tp, log::orphan_reason::unknown_topic, now);
    } else if (rename_log(out, other.directory, path,
                          removed_path(disk_, *directories_[other.directory], tp, now, unique))) {
      out.removed.push_back(tp);
    }
  }
  namesakes_.clear();
}

void data_directories::bring_back_orphans(reconciliation& out, const metadata::image& image, broker_id self) {
  for (const auto& orphan : orphans_) {
    const auto& why = orphan.name.reason;
    if (why == log::name_of(log::orphan_reason::unfinished_copy) ||
        why == log::name_of(log::orphan_reason::older_copy) ||
        why == log::name_of(log::orphan_reason::quorum_recovery) || why == log::name_of(log::orphan_reason::failback))
      continue;
    const auto id = log::topic_id_of(disk_, orphan.path);
    const auto* topic = id ? image.find_topic(*id) : nullptr;
    if (!has_replica(topic, orphan.name.partition, self)) continue;
    const log::topic_partition tp{topic->name(), orphan.name.partition};
    if (found_.contains(tp)) continue;
    const auto to = directories_[orphan.log.directory]->partition_path(tp);
    auto moved = rename_log(out, orphan.log.directory, orphan.path, to);
    if (!moved) continue;
    out.came_back.push_back(std::move(*moved));
    found_.emplace(tp, orphan.log).first->second.clean = false;
  }
}

// Rows of orphans stay: without its log start, one that comes back would bring back deleted records.
void data_directories::forget_checkpoints(const metadata::image& image, broker_id self, const reconciliation& outcome) {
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
        for (auto [at, last] = vanished_.equal_range(tp); at != last;)
          at = at->second.topic == row.topic ? vanished_.erase(at) : std::next(at);
      }
    }
  }
}

}  // namespace jackdaw::storage
