// Snapshots of the cluster metadata in the bucket (docs/development/formats/tiered-storage.md). Calls block on the
// store.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "jackdaw/metadata/image.hpp"
#include "jackdaw/tier/checkpoint_tracker.hpp"
#include "jackdaw/tier/deletion_schedule.hpp"
#include "jackdaw/tier/object_store.hpp"

namespace jackdaw::restore {

inline constexpr std::size_t snapshots_kept = 5;

using record_source = std::function<void(const std::function<void(metadata::record)>& yield)>;

struct timed_checkpoint {
  tier::checkpoint cut;
  time_point taken_at;
};

// One maintenance broker's uploads to one root, and their retention.
class snapshot_uploader {
 public:
  // The limit for checkpoints of earlier maintenance brokers, while none of this one's is complete.
  static constexpr std::size_t found_checkpoints_kept = 64;

  // Uploads `image` and `others` (groups, transactions and schemas) to the image's last root, and then the checkpoint,
  // if any. Uploads nothing if only the claim has changed since the newest snapshot. Then deletes obsolete snapshots.
  result<void> upload(tier::object_store& store, const metadata::image& image, const record_source& others,
                      timestamp_ms now, const timed_checkpoint* checkpoint = nullptr);
  // upload() marks the obsolete snapshots that are not due, and a later call deletes them. A suspension does not apply
  // to those that this uploader stored.
  void set_schedule(const tier::deletion_schedule& schedule) noexcept { schedule_ = schedule; }
  // Of the marked snapshots and checkpoints in the last listing.
  std::int64_t waiting_bytes() const noexcept { return waiting_bytes_; }

  const tier::checkpoint_tracker& checkpoints() const noexcept { return checkpoints_; }
  // Of the last listing. Older ones are deleted soon after a checkpoint completes, so this estimates when the newest
  // complete checkpoint of an earlier maintenance broker was taken.
  std::optional<timestamp_ms> oldest_checkpoint_time() const noexcept { return oldest_checkpoint_time_; }
  // The keys of the deletions that were attempted since the last call.
  std::vector<std::string> take_deleted() { return std::exchange(deleted_, {}); }

 private:
  struct listing;
  result<void> store_unless_current(tier::object_store& store, const metadata::image& image,
                                    const record_source& others, timestamp_ms now, const tier::checkpoint* cut,
                                    listing& existing);
  void select_obsolete(const listing& existing, listing& obsolete);
  result<void> delete_due(tier::object_store& store, const std::string& root, const listing& obsolete);
  bool is_kept(const std::string& key) const { return schedule_.is_suspended && !own_keys_.contains(key); }

  struct uploaded {
    std::string key;
    std::size_t digest = 0;
    std::optional<std::vector<tier::log_sample>> samples;
  };
  uploaded last_;
  std::set<std::string> own_keys_;  // of snapshots
  tier::checkpoint_tracker checkpoints_;
  std::optional<timestamp_ms> oldest_checkpoint_time_;
  tier::deletion_schedule schedule_;
  std::int64_t waiting_bytes_ = 0;
  std::vector<std::string> deleted_;
};

struct snapshot {
  std::string key;
  timestamp_ms taken_at;
  metadata::image_ptr image;
  std::vector<metadata::record> records;  // including the image's; an omitted secret is a config without a value
  std::vector<std::string> skipped;       // the errors of newer snapshots
};

// The newest valid snapshot. errc::not_found if the root has none, and errc::corrupt if all are invalid.
result<snapshot> load_snapshot(tier::object_store& store, const std::string& root);

struct stored_checkpoint {
  tier::object_info snapshot;
  tier::object_info checkpoint;  // for tier::load_checkpoint
  timestamp_ms taken_at;
  std::int64_t sequence = 0;  // of the snapshot
};

// The root's snapshots that have a checkpoint, newest first.
result<std::vector<stored_checkpoint>> list_checkpoints(tier::object_store& store, const std::string& root);

// All snapshots of the root, oldest first, including those that only the undo period keeps.
result<std::vector<tier::object_info>> list_snapshot_objects(tier::object_store& store, const std::string& root);

// One listed snapshot. tier::is_lost() tells a missing or corrupt object from a failure of the store.
result<snapshot> load_snapshot(tier::object_store& store, const std::string& root, const tier::object_info& object);

// The roots that contain a snapshot or records.
result<std::vector<std::string>> list_roots(tier::object_store& store);

}  // namespace jackdaw::restore
