// A leader's decisions about one partition's backup: where the next upload belongs, what a checkpoint may rely on, and
// which objects can be deleted. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "jackdaw/tier/backup.hpp"
#include "jackdaw/tier/checkpoint.hpp"

namespace jackdaw::tier {

// A chain is replaced if it exceeds twice the local log plus these bytes, or has this many small segments.
inline constexpr std::uint64_t backup_slack_bytes = 4U << 20U;
inline constexpr std::size_t backup_small_segments_max = 1000;

struct backed_up_log {
  offset start;
  offset end;
  std::uint64_t size_bytes = 0;
  std::size_t segment_count = 0;
  protocol::removal_mark removals{};
  bool can_expire = true;  // retention or DeleteRecords can advance `start`
};

// The chains that may have the only copy of records, for example after an unclean election. Each needs a keep mark
// before the leader uploads or deletes anything.
std::vector<backup_listing::tip> chains_with_lost_records(const backup_listing& listing, const backed_up_log& local,
                                                          const log::leader_epochs& epochs);

// The objects that no restorable checkpoint needs.
struct backup_deletion {
  offset start{0};
  std::string chain{};
  std::vector<std::string> abandoned{};  // chains that are selected too

  bool selects(const backup_object& object, leader_epoch own_epoch) const noexcept;
  bool operator==(const backup_deletion&) const = default;
};

class backup_state {
 public:
  explicit backup_state(leader_epoch epoch) noexcept : epoch_(epoch) {}

  bool is_loaded() const noexcept { return is_loaded_; }
  // Continues the listed chain if it is a prefix of the log.
  void load(backup_listing listing, const backed_up_log& local, const log::leader_epochs& epochs);
  // For a later listing, while no upload is running. Returns false, and abandons the chain, if objects are missing.
  bool verify(const backup_listing& listing);

  // ---- Uploads are planned when their files are opened, and complete in the same order.
  const backup_extent& stored() const noexcept { return stored_; }
  offset planned_to() const noexcept { return planned_.to; }
  // The extent that the next segment extends, starting at `to`. Call it only if there are records to upload.
  backup_extent plan(const backed_up_log& local, std::uint64_t random);
  void planned(offset end, leader_epoch last_epoch) noexcept;
  void cancel_plans() { planned_ = stored_; }
  void cancel_plans_from(backup_extent first) { planned_ = std::move(first); }
  // Removing a tombstone or marker at or above this offset would restart the copy.
  offset removal_limit() const noexcept { return planned_.chain == stored_.chain ? stored_.to : offset{0}; }
  // A segment's `cleaned_to` includes that of the contiguous ones before it, so that a new leader needs only one index.
  offset cleaned_before(const backup_extent& plan) const noexcept;
  void uploaded(backup_extent plan, const segment_index& index);

  // ---- Checkpoints
  void sample(log_sample& sample, checkpoint_id id, checkpoint_id restorable);
  std::optional<backup_deletion> due_deletion() const;
  void deleted(const backup_deletion& deletion);

 private:
  struct sampled_range {
    offset start;
    offset end;
  };

  bool is_wasteful(const backed_up_log& local) const;
  bool restores_last_sample(const backup_extent& extent) const noexcept;

  leader_epoch epoch_;
  bool is_loaded_ = false;
  backup_extent stored_;
  backup_extent planned_;
  backup_extent reported_;  // `stored_`, or an earlier value if only that can restore the last sample
  std::vector<backup_listing::segment> segments_;  // of the last chain that was written
  std::string oldest_chain_;
  std::string newest_chain_;
  bool has_unchecked_marks_ = false;  // a listing had range marks, which may lack their queue entries
  // This leader's chains that have not reached their offset here, or their `cleaned_to`. Samples omit them, so no
  // checkpoint relies on them.
  std::map<std::string, offset> partial_;
  std::vector<std::string> abandoned_;

  std::optional<sampled_range> last_sample_;
  std::vector<std::pair<checkpoint_id, backup_deletion>> pending_;  // each is permitted once its ID is restorable
  backup_deletion permitted_;
};

}  // namespace jackdaw::tier
