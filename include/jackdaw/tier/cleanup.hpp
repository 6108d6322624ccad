// Deletes segments, manifests and start marks by listing them. Objects with other names are never deleted.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "jackdaw/tier/deletion_schedule.hpp"
#include "jackdaw/tier/objects.hpp"

namespace jackdaw::tier {

// A leader's state from before the listing. Decisions remain safe if it is stale.
struct sweep_view {
  metadata::remote_log remote;
  leader_epoch epoch;
  offset local_start;
  offset high_watermark;
  deletion_schedule schedule{.store_time = {INT64_MAX}};  // with an undo period, expired objects are left to the queue
};

// The unreferenced objects that a sweep did not delete.
struct sweep_remainder {
  std::uint64_t before_recovery = 0;  // segments
  std::optional<offset> young_from;   // the lowest base offset of an orphan in its grace period
  bool has_expired = false;
};

// For an object that `view.remote` doesn't refer to: whether it can never be committed, and its records are expired or
// have another copy.
bool is_orphan(const object_name& name, const sweep_view& view) noexcept;

// Works in steps of at most one page and one removal batch, so that a large deletion doesn't hold a worker.
class cleanup_job {
 public:
  // `start` must be committed. Keeps the start mark of `start`, and deletes lower ones.
  static cleanup_job of_expired(const log_location& where, metadata::root_index root, offset start);
  // The same in the cluster's own root, but first stores that mark.
  static cleanup_job of_expired_with_mark(const log_location& where, start_mark mark);
  // Examines the objects in the cluster's own root that end above `from`. Uncommitted segments from before a quorum
  // recovery may be the only copy of acknowledged records. They stay until they expire, and are noted in `kept`,
  // which must outlive the job.
  static cleanup_job of_orphans(const log_location& where, sweep_view view, offset from, sweep_remainder& kept);
  static cleanup_job of_generation(std::string_view root, const uuid& topic, metadata::remote_generation generation);
  static cleanup_job of_keys(std::vector<std::string> keys, std::string reason);

  bool is_done() const noexcept { return !has_more_ && pending_.empty(); }
  // Blocks on the store, and returns the number of deleted segments. Can be repeated after an error.
  result<std::uint64_t> run_page(object_store& store);
  // For the server log: the keys that the last run_page() tried to delete, and why.
  const std::vector<std::string>& selected() const noexcept { return selected_; }
  const std::string& reason() const noexcept { return reason_; }
  // Whether objects between the selected keys can remain.
  bool has_gaps() const noexcept { return selects_ != nullptr || prefix_.empty(); }

 private:
  using selector = std::function<result<bool>(object_store&, const object_name&, timestamp_ms modified)>;

  bool is_in_partition_directory(std::string_view key) const noexcept;
  result<void> select_page(object_store& store);

  std::string prefix_;
  bool has_partitions_ = false;  // the prefix is a generation's
  std::string after_;
  std::string until_;  // empty: no limit
  selector selects_;   // empty: all
  std::string unstored_mark_;
  offset deletes_marks_below_{0};
  std::string reason_ = "expired";
  std::vector<std::string> selected_;
  std::vector<std::string> pending_;  // listed and selected, but not deleted yet
  bool has_more_ = true;
};

}  // namespace jackdaw::tier
