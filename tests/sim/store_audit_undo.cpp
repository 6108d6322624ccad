// The audit of the undo period: no object is deleted before it is due, and every due object is deleted.
#include <fmt/format.h>

#include "jackdaw/tier/deletion_queue.hpp"
#include "sim_store.hpp"
#include "world.hpp"

namespace jackdaw::sim {

// The change was committed between two refreshes, so the earlier one is a lower bound.
void store_audit::note_obsolete_objects(duration after) {
  if (world_.store()->undo_period == duration{}) return;
  for (auto& [key, object] : committed_) {
    if (!object.obsolete_after && !is_unexpired(object)) object.obsolete_after = after;
  }
}

// The earliest time at which the object can have become obsolete. Nothing if it needs no undo period.
std::optional<duration> store_audit::wait_start(const std::string& key) const {
  if (const auto found = committed_.find(key); found != committed_.end()) return found->second.obsolete_after;
  auto start = world_.time().now();
  if (key.ends_with(".snapshot") || key.ends_with(".checkpoint")) {
    const auto mark = puts_.find(key.substr(0, key.rfind('.')) + ".snapshot.obsolete");
    return mark != puts_.end() ? mark->second.at : start;
  }
  const auto object = tier::parse_backup_key(key);
  if (!object || object->is_keep_mark || object->is_range_mark) return std::nullopt;
  const auto chain = key.substr(0, key.rfind('/') + 1);
  const auto root = key.substr(0, key.find('/'));
  const auto path = key.substr(tier::backups_prefix(root).size());
  const auto topic_mark = fmt::format("/obsolete-backups/{}/{}", root, path.substr(0, path.find('/')));
  for (const auto& [other, put] : puts_) {
    const auto mark = other.starts_with(chain) ? tier::parse_backup_key(other) : std::nullopt;
    if (other.ends_with(topic_mark) || (mark && mark->is_range_mark && mark->covers(*object)))
      start = std::min(start, put.at);
  }
  return start;
}

// A restore treats the objects under a mark as deleted.
void store_audit::check_mark(const std::string& key) {
  const auto object = tier::parse_backup_key(key);
  auto& objects = world_.store()->bucket().objects;
  const bool is_mark = key.ends_with(".obsolete") || (object && object->is_range_mark);
  if (!is_mark || !world_.scenario().must_restore || objects.contains(key)) return;
  refresh();
  objects[key] = {};
  const bool is_restorable = has_complete_checkpoint();
  objects.erase(key);
  if (!is_restorable && has_complete_checkpoint())
    world_.violated("a complete checkpoint stays", "the last one needs the objects under the mark " + key);
}

void store_audit::check_due_time(const std::string& key) {
  const auto undo_period = world_.store()->undo_period;
  const auto start = undo_period > duration{} ? wait_start(key) : std::nullopt;
  if (!start) return;
  world_.struck("tiered: object deleted after the undo period");
  // Modification times are in whole milliseconds.
  const auto waited = world_.time().now() - *start;
  if (waited + std::chrono::milliseconds(1) < undo_period)
    world_.violated("objects wait for the undo period",
                    fmt::format("{} is deleted after {} s", key, in_seconds(waited)));
}

// Snapshots keep becoming obsolete, and are deleted only at the next upload.
std::optional<violation> store_audit::overdue_deletion() const {
  if (image_->remote_roots().empty()) return std::nullopt;
  const auto& root = image_->remote_roots().back();
  const auto overdue_before = world_.time().now() - world_.store()->undo_period - std::chrono::seconds(10);
  for (const auto& [key, content] : world_.store()->bucket().objects) {
    const bool is_snapshot_mark = key.starts_with(root) && key.ends_with(".obsolete");
    const auto object = key.starts_with(root) ? tier::parse_backup_key(key) : std::nullopt;
    if (tier::parse_queue_key(root, key) || (object && object->is_range_mark) ||
        (is_snapshot_mark && puts_.at(key).at < overdue_before))
      return violation{"due objects are deleted", key + " is still waiting"};
  }
  return std::nullopt;
}

}  // namespace jackdaw::sim
