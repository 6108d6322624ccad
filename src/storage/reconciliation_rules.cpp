#include "reconciliation_rules.hpp"

#include <algorithm>
#include <array>

#include "jackdaw/base/quorum_recovery.hpp"
#include "metadata_log_name.hpp"

namespace jackdaw::storage {
namespace {

enum class fate { stays, removed, orphan };

const metadata::partition_state* partition_named(const metadata::image& image, const log::topic_partition& name) {
  const auto* topic = image.find_topic(name.topic);
  return topic != nullptr && topic->has(name.partition) ? &topic->partition(name.partition) : nullptr;
}

bool has_replica(const metadata::topic* topic, partition_id partition, broker_id self) {
  return topic != nullptr && topic->has(partition) && topic->partition(partition).replicas.contains(self);
}

// Topic IDs are never reused. A log is therefore obsolete if a committed record deleted its topic ID, or if the
// metadata assigns its partition to other brokers.
fate fate_of(const cluster_view& cluster, const surveyed_log& one) {
  if (!one.topic_id) return fate::orphan;
  if (cluster.deleted_ids.contains(*one.topic_id)) return fate::removed;
  const auto* topic = cluster.image.find_topic(*one.topic_id);
  if (topic == nullptr || topic->name() != one.name.topic || !topic->has(one.name.partition)) return fate::orphan;
  return has_replica(topic, one.name.partition, cluster.self) ? fate::stays : fate::removed;
}

// Metadata that a quorum recovery lost may have assigned the partition to this broker.
bool predates_recovery(const cluster_view& cluster, const surveyed_log& one) {
  const auto* state = cluster.image.find_partition(*one.topic_id, one.name.partition);
  if (state == nullptr) return false;
  const auto generation = recovery_generation(state->leader_epoch);
  return state->is_unallocated || (generation > 0 && recovery_generation(one.last_epoch) < generation);
}

// For a log that does not stay. Empty unless this broker may have had records of the topic that now has its name.
std::optional<log::checkpointed> expected_end(const cluster_view& cluster, const surveyed_log& one, fate what) {
  const auto* topic = cluster.image.find_topic(one.name.topic);
  const auto partition = one.name.partition;
  if (!has_replica(topic, partition, cluster.self) || topic->partition(partition).is_unallocated) return std::nullopt;
  if (!one.found.may_have_records_of(topic->id())) return std::nullopt;
  // A deleted topic's log is normal after a topic was recreated, unless a checkpoint has records of the new topic.
  const auto& high_watermark = one.found.high_watermark;
  const bool had_records = high_watermark.topic == topic->id() && high_watermark.value > offset{0};
  if (what == fate::removed && !had_records) return std::nullopt;
  return log::checkpointed{high_watermark.value, topic->id()};
}

bool have_different_topics(const duplicate_log& a, const duplicate_log& b) {
  return a.topic_id && b.topic_id && *a.topic_id != *b.topic_id;
}

struct reconciliation_planner {
  const cluster_view& cluster;
  std::map<log::topic_partition, surveyed_log> logs;  // those that are in use after the changes so far
  reconciliation_plan plan{};

  void change(log_action action, const surveyed_log& one, log::orphan_reason reason = {}) {
    plan.changes.push_back({action, one.name, one.path, one.found, reason});
  }
  void quarantine(const surveyed_log& one, log::orphan_reason reason) { change(log_action::quarantine, one, reason); }
  void remove(const surveyed_log& one) {
    if (predates_recovery(cluster, one)) return quarantine(one, log::orphan_reason::quorum_recovery);
    change(one.awaits_upload ? log_action::keep_for_upload : log_action::remove, one);
  }
  // Afterwards `other` is the log that was selected before.
  void select(surveyed_log& other) {
    plan.selected[other.name] = other.found;
    std::swap(logs.at(other.name), other);
  }
  void keep_logs_if(bool (reconciliation_planner::*rule)(const surveyed_log&));

  void decide_namesake(surveyed_log other);
  void decide_copy(surveyed_log copy);
  bool decide_log(const surveyed_log& one);
  void decide_future(found_future future);
  void decide_orphan(surveyed_log orphan);
  bool decide_unallocated(const surveyed_log& one);
};

void reconciliation_planner::keep_logs_if(bool (reconciliation_planner::*rule)(const surveyed_log&)) {
  std::erase_if(logs, [&](const auto& entry) {
    if ((this->*rule)(entry.second)) return false;
    plan.selected[entry.first] = std::nullopt;
    return true;
  });
}

void reconciliation_planner::decide_namesake(surveyed_log other) {
  if (fate_of(cluster, other) == fate::stays) select(other);
  if (fate_of(cluster, other) == fate::removed) return remove(other);
  quarantine(other, log::orphan_reason::unknown_topic);
}

// The log in the assigned directory stays. The other copy is deleted only if a marker proves a completed move.
void reconciliation_planner::decide_copy(surveyed_log copy) {
  const auto* state = partition_named(cluster.image, copy.name);
  if (state == nullptr) return quarantine(copy, log::orphan_reason::older_copy);
  const auto assigned = state->directories.of(cluster.self);
  if (assigned == copy.directory_id) select(copy);
  auto& kept = logs.at(copy.name);
  if (kept.has_move_marker && (assigned == metadata::moving_directory || assigned == kept.directory_id)) {
    change(log_action::remove_move_source, copy);
  } else {
    quarantine(copy, log::orphan_reason::older_copy);
  }
  if (std::exchange(kept.has_move_marker, false)) change(log_action::remove_move_marker, kept);
}

bool reconciliation_planner::decide_log(const surveyed_log& one) {
  const auto what = cluster.needs_topic_id(one.name) ? fate_of(cluster, one) : fate::stays;
  if (what == fate::stays) return true;
  if (const auto end = expected_end(cluster, one, what)) plan.vanished.emplace_back(one.name, *end);
  if (what == fate::orphan) {
    quarantine(one, one.topic_id ? log::orphan_reason::unknown_topic : log::orphan_reason::no_topic_id);
  } else {
    remove(one);
  }
  return false;
}

void reconciliation_planner::decide_future(found_future future) {
  if (!future.tp || partition_named(cluster.image, *future.tp) != nullptr)
    return plan.futures.push_back(std::move(future));
  quarantine({*future.tp, future.path, {.directory = future.directory}}, log::orphan_reason::unfinished_copy);
}

void reconciliation_planner::decide_orphan(surveyed_log orphan) {
  const auto* topic = orphan.topic_id ? cluster.image.find_topic(*orphan.topic_id) : nullptr;
  if (!is_restorable(*orphan.orphan_reason) || !has_replica(topic, orphan.name.partition, cluster.self)) return;
  orphan.name.topic = topic->name();  // the name of an orphan can be truncated
  orphan.found.clean = false;
  logs.try_emplace(orphan.name, orphan);
}

// An empty log must not claim an unallocated partition, because another replica may have records.
bool reconciliation_planner::decide_unallocated(const surveyed_log& one) {
  const auto* state = partition_named(cluster.image, one.name);
  if (state == nullptr || !state->is_unallocated) return true;
  const auto id = cluster.image.find_topic(one.name.topic)->id();
  if (std::max({one.found.recovery_point.of(id), one.found.log_start_offset.of(id), one.log_end}) == offset{0}) {
    quarantine(one, log::orphan_reason::quorum_recovery);
    return false;
  }
  plan.unexpected.emplace(one.name, id);
  return true;
}

}  // namespace

bool needs_last_batches(const duplicate_log& selected, const duplicate_log& other) {
  return !have_different_topics(selected, other) && selected.has_move_marker == other.has_move_marker;
}

duplicate_kind decide_duplicate(const duplicate_log& selected, const duplicate_log& other) {
  if (have_different_topics(selected, other)) return duplicate_kind::other_topic;
  const bool is_newer =
      needs_last_batches(selected, other) ? other.last_batch > selected.last_batch : other.has_move_marker;
  return is_newer ? duplicate_kind::newer_copy : duplicate_kind::older_copy;
}

bool is_restorable(const std::string& reason) {
  using enum log::orphan_reason;
  return std::ranges::none_of(std::array{unfinished_copy, older_copy, quorum_recovery, failback},
                              [&reason](auto permanent) { return reason == log::name_of(permanent); });
}

cluster_view::cluster_view(const metadata::image& current, const std::set<metadata::topic_name_and_id>& deleted,
                           broker_id broker)
    : image(current), self(broker) {
  for (const auto& topic : deleted) {
    deleted_ids.insert(topic.id);
    deleted_names.insert(topic.name);
  }
}

bool cluster_view::needs_topic_id(const log::topic_partition& name) const {
  if (name.topic == metadata_topic) return false;
  const auto* state = partition_named(image, name);
  return deleted_names.contains(name.topic) || state == nullptr || !state->replicas.contains(self) ||
         state->is_unallocated;
}

bool cluster_view::needs_last_batch(const uuid& topic, partition_id partition) const {
  const auto* state = image.find_partition(topic, partition);
  if (state == nullptr) return false;
  return state->replicas.contains(self) ? state->is_unallocated : recovery_generation(state->leader_epoch) > 0;
}

bool cluster_view::needs_last_batch_of_orphan(const uuid& topic, partition_id partition) const {
  return has_replica(image.find_topic(topic), partition, self) && needs_last_batch(topic, partition);
}

reconciliation_plan decide_reconciliation(reconciliation_facts facts, const cluster_view& cluster) {
  reconciliation_planner planner{cluster, std::move(facts.logs)};
  for (auto& other : facts.namesakes) planner.decide_namesake(std::move(other));
  for (auto& copy : facts.copies) planner.decide_copy(std::move(copy));
  planner.keep_logs_if(&reconciliation_planner::decide_log);
  for (auto& future : facts.futures) planner.decide_future(std::move(future));
  for (auto& orphan : facts.orphans) planner.decide_orphan(std::move(orphan));
  planner.keep_logs_if(&reconciliation_planner::decide_unallocated);
  // Last, because the earlier changes can free the name.
  for (const auto& [name, one] : planner.logs) {
    if (one.orphan_reason) planner.change(log_action::restore, one);
  }
  return std::move(planner.plan);
}

// An orphan's entries stay: restored without its log start offset, it would bring back deleted records.
std::vector<std::pair<log::topic_partition, uuid>> decide_obsolete_checkpoints(
    const std::map<log::topic_partition, log::checkpointed>& entries, const std::set<log::topic_partition>& orphans,
    const metadata::image& image, broker_id self) {
  std::vector<std::pair<log::topic_partition, uuid>> obsolete;
  for (const auto& [name, entry] : entries) {
    const auto* topic = entry.topic.is_zero() ? image.find_topic(name.topic) : image.find_topic(entry.topic);
    const bool is_assigned = has_replica(topic, name.partition, self) && topic->name() == name.topic;
    if (name.topic != metadata_topic && !is_assigned && !orphans.contains(name))
      obsolete.emplace_back(name, entry.topic);
  }
  return obsolete;
}

}  // namespace jackdaw::storage
