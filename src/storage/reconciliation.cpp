// Compares the logs that were found at startup with the cluster metadata: surveys them, decides
// (reconciliation_rules.hpp), and applies that plan.
#include <fmt/format.h>

#include <optional>
#include <tuple>
#include <utility>

#include "jackdaw/metadata/partition_visits.hpp"
#include "jackdaw/storage/data_directories.hpp"
#include "jackdaw/storage/deleted_log_names.hpp"
#include "reconciliation_rules.hpp"

namespace jackdaw::storage {

std::string sentence_of_orphan(const std::string& was, const std::string& path, std::uint64_t size_bytes) {
  return fmt::format(
      "Orphaned log quarantined (from={} bytes={} to={}). The new name gives the reason. The log is restored if its "
      "topic reappears in the cluster metadata. Use `jackdaw log orphans` to list or remove orphans",
      was, size_bytes, path);
}

// It only reads.
class reconciliation_survey {
 public:
  reconciliation_survey(const data_directories& directories, const cluster_view& cluster)
      : directories_(directories), cluster_(cluster) {}

  reconciliation_facts run() &&;

 private:
  surveyed_log read(const log::topic_partition& name, const found_log& found, std::string path,
                    std::optional<std::string> orphan_reason = {}) const;
  surveyed_log read(const log::topic_partition& name, const found_log& found) const {
    return read(name, found, directories_.directories_[found.directory]->partition_path(name));
  }
  void add_selected(const log::topic_partition& name);

  const data_directories& directories_;
  const cluster_view& cluster_;
  reconciliation_facts facts_;
};

reconciliation_facts reconciliation_survey::run() && {
  for (const auto& [name, found] : directories_.found_) {
    if (cluster_.needs_topic_id(name)) add_selected(name);
  }
  for (const auto& [name, found] : directories_.namesakes_) {
    facts_.namesakes.push_back(read(name, found));
    add_selected(name);
  }
  for (const auto& [name, found] : directories_.older_copies_) {
    facts_.copies.push_back(read(name, found));
    add_selected(name);
  }
  for (const auto& orphan : directories_.orphans_) {
    if (!is_restorable(orphan.name.reason)) continue;
    const auto& one = facts_.orphans.emplace_back(
        read({orphan.name.topic, orphan.name.partition}, orphan.log, orphan.path, orphan.name.reason));
    if (const auto* topic = one.topic_id ? cluster_.image.find_topic(*one.topic_id) : nullptr)
      add_selected({topic->name(), orphan.name.partition});
  }
  facts_.futures = directories_.futures_;
  return std::move(facts_);
}

void reconciliation_survey::add_selected(const log::topic_partition& name) {
  const auto* found = directories_.find(name);
  if (found != nullptr && !facts_.logs.contains(name)) facts_.logs.emplace(name, read(name, *found));
}

surveyed_log reconciliation_survey::read(const log::topic_partition& name, const found_log& found, std::string path,
                                         std::optional<std::string> orphan_reason) const {
  auto& disk = directories_.disk();
  surveyed_log one{name, std::move(path), found, directories_.directory_id(found.directory)};
  one.topic_id = log::topic_id_of(disk, one.path);
  one.has_move_marker = disk.exists(one.path + log::moved_here_marker);
  one.awaits_upload = is_marked_deleted_log(disk, one.path);
  one.orphan_reason = std::move(orphan_reason);
  if (!one.topic_id) return one;
  const bool needs_last_batch = one.orphan_reason ? cluster_.needs_last_batch_of_orphan(*one.topic_id, name.partition)
                                                  : cluster_.needs_last_batch(*one.topic_id, name.partition);
  if (needs_last_batch) std::tie(one.last_epoch, one.log_end) = log::extent_of(disk, one.path);
  return one;
}

// Each log changes by one rename, so a crash leaves it under its old or its new name. The next startup decides again.
class reconciliation_writer {
 public:
  reconciliation_writer(data_directories& directories, timestamp_ms now, uuid unique)
      : directories_(directories), disk_(directories.disk()), now_(now), unique_(unique) {}

  reconciliation apply(reconciliation_plan plan) &&;

 private:
  void apply_change(const log_change& change);
  std::optional<reconciliation::moved> rename(const log_change& change, std::string to);

  data_directories& directories_;
  log::disk& disk_;
  const timestamp_ms now_;
  const uuid unique_;
  reconciliation out_;
};

reconciliation reconciliation_writer::apply(reconciliation_plan plan) && {
  directories_.namesakes_.clear();
  directories_.older_copies_.clear();
  directories_.futures_ = std::move(plan.futures);
  directories_.vanished_.insert(plan.vanished.begin(), plan.vanished.end());
  // A log that is not selected stays unused even if its rename fails.
  for (const auto& [name, found] : plan.selected) {
    directories_.found_.erase(name);
    if (found) directories_.found_.emplace(name, *found);
  }
  for (const auto& change : plan.changes) apply_change(change);
  for (const auto& [name, topic] : plan.unexpected) {
    if (directories_.found_.contains(name)) directories_.unexpected_.emplace(topic, name.partition);
  }
  for (const auto i : out_.changed) {
    if (auto synced = disk_.sync_directory(directories_.directory_path(i)); !synced)
      out_.failures.push_back(synced.error().detail);
  }
  return std::move(out_);
}

void reconciliation_writer::apply_change(const log_change& change) {
  const auto& name = change.name;
  const auto& directory = *directories_.directories_[change.found.directory];
  switch (change.action) {
    case log_action::remove:
      if (rename(change, directory.deleted_path(name, unique_))) out_.removed.push_back(name);
      return;
    case log_action::keep_for_upload:
      if (rename(change, deleted_log_path(disk_, directory.path(), name, now_))) out_.removed.push_back(name);
      return;
    case log_action::remove_move_source:
      rename(change, directory.deleted_path(name, {static_cast<std::uint64_t>(now_.value), change.found.directory}));
      return;
    case log_action::remove_move_marker: static_cast<void>(disk_.remove(change.path + log::moved_here_marker)); return;
    case log_action::quarantine:
      if (auto moved = rename(change, directory.path() + '/' + log::orphan_directory_name(name, change.reason, now_)))
        out_.set_aside.push_back(std::move(*moved));
      return;
    case log_action::restore:
      if (auto moved = rename(change, directory.partition_path(name))) {
        out_.came_back.push_back(std::move(*moved));
        directories_.found_.emplace(name, change.found);
      }
      return;
  }
}

std::optional<reconciliation::moved> reconciliation_writer::rename(const log_change& change, std::string to) {
  const auto size = log::size_of(disk_, change.path);
  if (const auto renamed = disk_.rename(change.path, to); !renamed) {
    out_.failures.push_back("Failed to rename " + change.path + " to " + to + ": " + renamed.error().detail);
    return std::nullopt;
  }
  out_.changed.insert(change.found.directory);
  return reconciliation::moved{change.path, std::move(to), size};
}

reconciliation data_directories::reconcile(const metadata::image& image,
                                           const std::set<metadata::topic_name_and_id>& deleted, broker_id self,
                                           timestamp_ms now, uuid unique) {
  const cluster_view cluster(image, deleted, self);
  auto facts = reconciliation_survey(*this, cluster).run();
  auto plan = decide_reconciliation(std::move(facts), cluster);
  auto outcome = reconciliation_writer(*this, now, unique).apply(std::move(plan));
  find_unaccounted(image, self);
  count_partitions();
  return outcome;
}

void data_directories::find_unaccounted(const metadata::image& image, broker_id self) {
  if (!history_.missing.may_have_replicas) return;
  visit_allocated_partitions(image,
                             [&](const metadata::topic& topic, partition_id p, const metadata::partition_state& state) {
                               if (state.replicas.contains(self) && !found_.contains({topic.name(), p}))
                                 unaccounted_.emplace(topic.id(), p);
                             });
}

void data_directories::forget_checkpoints(const metadata::image& image, broker_id self, const reconciliation& outcome) {
  std::set<std::string> set_aside;
  for (const auto& o : outcome.set_aside) set_aside.insert(o.from);
  for (std::size_t i = 0; i < directories_.size(); ++i) {
    if (is_failed(i)) continue;
    auto& directory = *directories_[i];
    std::set<log::topic_partition> orphans;
    for (const auto& orphan : orphans_) {
      if (orphan.log.directory == i) orphans.insert({orphan.name.topic, orphan.name.partition});
    }
    for (auto* rows :
         {&directory.recovery_points(), &directory.log_starts(), &directory.high_watermarks(), &directory.cleaned()}) {
      if (rows->is_being_written()) continue;  // a write that failed at startup is being retried
      for (const auto& [tp, row] : rows->written()) {
        if (!set_aside.empty() && set_aside.contains(directory.partition_path(tp))) orphans.insert(tp);
      }
      for (const auto& [tp, topic] : decide_obsolete_checkpoints(rows->written(), orphans, image, self)) {
        rows->remove(tp, topic);
        for (auto [at, last] = vanished_.equal_range(tp); at != last;)
          at = at->second.topic == topic ? vanished_.erase(at) : std::next(at);
      }
    }
  }
}

}  // namespace jackdaw::storage
