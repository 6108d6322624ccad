// Compares the bucket with the committed metadata throughout a run.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "facts.hpp"
#include "jackdaw/metadata/image.hpp"
#include "jackdaw/tier/keys.hpp"

namespace jackdaw::sim {

class world;
struct violation;

struct process_id {
  broker_id node;
  std::uint64_t life = 0;
  bool operator==(const process_id&) const = default;
};

// jackdaw.remote.storage.orphan.grace.ms
inline constexpr duration orphan_grace = std::chrono::seconds(6);

class store_audit {
 public:
  explicit store_audit(world& w) : world_(w) {}

  // Examines what has been committed since the last call.
  void refresh();
  void before_put(const std::string& key, bytes_view content, process_id by);
  void before_remove(const std::string& key, process_id by);
  // The metadata log may continue from an earlier index. Segments whose commit is lost must stay until they expire.
  void forget_commits();
  // Whether the key is in a root that this cluster has, or had before a quorum recovery.
  bool is_in_roots(const std::string& key);
  // The highest sequence number of a claim in the cluster's own root in the bucket; 0 if there is none.
  std::int64_t stored_claim();
  // An upload or deletion that is still due. After the faults, there must eventually be none.
  std::optional<violation> pending_work();

  // The committed batches of a partition that precede the batches `local`.
  std::vector<std::byte> batches_before(const uuid& topic, partition_id p, bytes_view local);
  // Disabling tiering may have deleted the records below this offset.
  offset dropped_below(log_number log);
  // The leader's local log start offset, if disabling tiering has left it above the next generation's tiered end, and
  // no replica has the records in between. Uploads and consumers then wait for DeleteRecords.
  std::optional<offset> gap_end(const uuid& topic, partition_id p);

 private:
  struct committed_object {
    uuid topic;
    partition_id partition;
    metadata::remote_generation generation;
    offset end;
    std::optional<duration> obsolete_after{};
  };
  struct first_put {
    process_id by;
    duration at;
  };

  void add_ranges(const tier::log_location& where, offset start, std::span<const metadata::remote_range> ranges);
  bool add_object(const tier::log_location& where, const metadata::remote_range& range, tier::object_kind kind);
  void promise_records(const tier::log_location& where, bytes_view batches);
  void end_generation(const uuid& topic, metadata::remote_generation generation);
  void count_election(const metadata::image& before, const uuid& topic, partition_id p);
  std::optional<log_number> number_of_log(const uuid& topic, partition_id p) const;
  bool is_lost_tail(const std::string& key) const;
  bool is_referenced(const std::string& key) const;
  bool is_unexpired(const committed_object& object) const;

  // store_audit_roots.cpp
  std::optional<committed_object> locate(const std::string& key) const;
  void check_root(const std::string& key);
  void check_grace_period(const std::string& key, process_id by);
  void check_start_mark_removal(const std::string& key);
  bool may_keep_start_mark(const std::string& key) const;
  void check_other_removal(const std::string& key);
  bool is_never_swept(const std::string& key, const committed_object& object) const;
  bool may_stay_unreferenced(const std::string& key) const;
  bool has_complete_checkpoint() const;
  std::optional<violation> pending_root_work() const;

  // store_audit_undo.cpp
  void note_obsolete_objects(duration after);
  std::optional<duration> wait_start(const std::string& key) const;
  void check_mark(const std::string& key);
  void check_due_time(const std::string& key);
  std::optional<violation> overdue_deletion() const;

  world& world_;
  duration refreshed_at_{};
  metadata::image_ptr image_ = metadata::image::empty();
  std::map<std::string, committed_object> committed_;  // by key, including expired objects
  std::map<std::string, committed_object> before_recovery_;
  std::map<std::string, first_put> puts_;
  std::set<std::string> roots_;
  std::map<log_number, offset> dropped_;
};

}  // namespace jackdaw::sim
