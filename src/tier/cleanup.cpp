#include "jackdaw/tier/cleanup.hpp"

#include <algorithm>
#include <utility>

#include "jackdaw/base/quorum_recovery.hpp"
#include "jackdaw/tier/retention.hpp"

namespace jackdaw::tier {
namespace {

// Fails if a manifest can't be read, because it may list the object.
result<bool> is_referenced(object_store& store, const log_location& where, const metadata::remote_log& remote,
                           manifest_path& manifests, const object_name& name) {
  if (name.end <= remote.start) return false;
  const offset last{name.end.value() - 1};
  const auto* top = range_at(remote.ranges, last);
  if (top == nullptr) return false;
  auto range = *top;
  while (!name.belongs_to(range)) {
    if (range.level == 0) return false;
    if (manifests.children_of(range) == nullptr) {
      auto children = load_manifest(store, where, range);
      if (!children) return children.error();
      manifests.add(range, std::move(*children));
    }
    range = *range_at(*manifests.children_of(range), last);
  }
  return true;
}

}  // namespace

bool is_orphan(const object_name& name, const sweep_view& view) noexcept {
  const auto& remote = view.remote;
  if (name.end <= remote.start) return true;
  if (name.upload_epoch > view.epoch) return false;
  // Commits can have been lost. Then these objects are the only copy of the records that the local log lacks.
  if (name.end > remote.end && (remote.end < view.local_start || name.end > view.high_watermark)) return false;
  if (name.upload_epoch < view.epoch) return true;
  if (name.kind != object_kind::manifest) return name.base < remote.end;
  // A manifest can still be committed if it starts at a range of the entry and covers more than that range.
  const auto* first = range_at(remote.ranges, name.base);
  return first != nullptr && (first->base != name.base || first->end >= name.end);
}

cleanup_job cleanup_job::of_expired(const log_location& where, metadata::root_index root, offset start) {
  cleanup_job job;
  job.prefix_ = partition_prefix(where, root);
  job.until_ = key_after(where, root, start);
  job.deletes_marks_below_ = start;
  return job;
}

cleanup_job cleanup_job::of_expired_with_mark(const log_location& where, start_mark mark) {
  auto job = of_expired(where, where.own_root(), mark.start);
  job.unstored_mark_ = start_mark_key(where, mark);
  return job;
}

cleanup_job cleanup_job::of_orphans(const log_location& where, sweep_view view, offset from, sweep_remainder& kept) {
  cleanup_job job;
  job.reason_ = "orphan";
  job.prefix_ = partition_prefix(where, where.own_root());
  job.after_ = key_after(where, where.own_root(), from);
  job.selects_ = [&kept, where, leader = std::move(view), manifests = manifest_path()](
                     object_store& store, const object_name& name, timestamp_ms modified) mutable -> result<bool> {
    const bool predates_recovery = name.kind != object_kind::manifest && name.end > leader.remote.start &&
                                   recovery_generation(name.upload_epoch) < recovery_generation(leader.epoch);
    if (!predates_recovery && !is_orphan(name, leader)) return false;
    const auto referenced = is_referenced(store, where, leader.remote, manifests, name);
    if (!referenced) return referenced.error();
    if (*referenced) return false;
    if (predates_recovery && name.kind == object_kind::index) ++kept.before_recovery;
    if (predates_recovery) return false;
    if (name.end <= leader.remote.start) {
      kept.has_expired = leader.schedule.has_undo_period();
      return !kept.has_expired;
    }
    // An object of unknown age is kept.
    if (modified.value < 0) return false;
    if (leader.schedule.is_due(deletion_wait::grace, modified)) return true;
    kept.young_from = std::min(kept.young_from.value_or(name.base), name.base);
    return false;
  };
  return job;
}

cleanup_job cleanup_job::of_generation(std::string_view root, const uuid& topic,
                                       metadata::remote_generation generation) {
  cleanup_job job;
  job.prefix_ = generation_prefix(root, topic, generation);
  job.has_partitions_ = true;
  job.deletes_marks_below_ = offset{INT64_MAX};
  job.reason_ = "topic deleted or tiering disabled";
  return job;
}

cleanup_job cleanup_job::of_keys(std::vector<std::string> keys, std::string reason) {
  cleanup_job job;
  job.pending_ = std::move(keys);
  job.has_more_ = false;
  job.reason_ = std::move(reason);
  return job;
}

bool cleanup_job::is_in_partition_directory(std::string_view key) const noexcept {
  if (!key.starts_with(prefix_)) return false;
  key.remove_prefix(prefix_.size());
  return key.rfind('/') == (has_partitions_ ? key.find_first_not_of("0123456789") : std::string_view::npos);
}

result<void> cleanup_job::select_page(object_store& store) {
  const auto page = store.list(prefix_, after_);
  if (!page) return page.error();
  std::vector<std::string> keys;
  bool has_more = page->has_more;
  for (const auto& object : page->objects) {
    if (!until_.empty() && object.key > until_) {
      has_more = false;
      break;
    }
    if (!is_in_partition_directory(object.key)) continue;
    if (const auto mark = parse_start_mark(object.key); mark && mark->start < deletes_marks_below_)
      keys.push_back(object.key);
    const auto name = parse_object_name(object.key);
    if (!name) continue;
    const auto selected = selects_ ? selects_(store, *name, object.modified) : result<bool>(true);
    if (!selected) return selected.error();
    if (*selected) keys.push_back(object.key);
  }
  pending_ = std::move(keys);
  has_more_ = has_more;
  if (has_more) after_ = page->objects.back().key;
  return {};
}

result<std::uint64_t> cleanup_job::run_page(object_store& store) {
  selected_.clear();
  if (!unstored_mark_.empty()) {
    const auto stored = put_bytes(store, unstored_mark_, as_bytes(unstored_mark_));
    // Retention must be able to free a full store. Without the mark, a restore only reports too much as lost.
    if (!stored && stored.error().code != errc::no_space) return stored.error();
    unstored_mark_.clear();
  }
  if (pending_.empty()) {
    if (const auto listed = select_page(store); !listed) return listed.error();
  }
  const auto end =
      pending_.begin() + static_cast<std::ptrdiff_t>(std::min(pending_.size(), store.removal_batch_size()));
  selected_.assign(pending_.begin(), end);
  if (!selected_.empty()) {
    if (const auto removed = store.remove(selected_); !removed) return removed.error();
  }
  pending_.erase(pending_.begin(), end);
  const auto is_segment = [](const std::string& key) {
    const auto name = parse_object_name(key);
    return name && name->kind == object_kind::log;
  };
  return static_cast<std::uint64_t>(std::ranges::count_if(selected_, is_segment));
}

}  // namespace jackdaw::tier
