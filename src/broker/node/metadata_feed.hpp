// Carries committed metadata changes from shard 0 to all shards. A shard reads the feed before every request and
// message, so a change applies to the whole node once it is appended, even while some shards sleep or are stalled.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <set>
#include <vector>

#include "jackdaw/base/guarded.hpp"
#include "jackdaw/metadata/image_builder.hpp"

namespace jackdaw::broker {

using shard_set = std::set<shard_id>;

// One per node. Thread-safe.
class metadata_feed {
 public:
  // A sleeping shard is woken at this backlog, which bounds the delay of its next request.
  static constexpr std::size_t wake_backlog = 64;
  // A stalled shard's backlog is replaced by one difference between two images at this length.
  static constexpr std::size_t coalesce_backlog = 256;

  struct update {
    std::shared_ptr<const metadata::delta> change;  // may be null
    // Deleted topics of which no shard has a log left (partitions/storage/taken_names.hpp).
    std::vector<uuid> released_topics{};
  };
  struct backlog {
    std::vector<update> updates;
    // The last update's image, or one that differs from it only in its position.
    metadata::image_ptr image;
  };

  explicit metadata_feed(std::uint32_t shards) : readers_(shards) { contents_.lock()->queues.resize(shards); }

  // ---- shard 0
  // Returns the shards to wake: those that are `affected`, have waiting requests or a long backlog, and haven't been
  // woken since they last read.
  std::vector<shard_id> append(const update& next, const shard_set& affected, const shard_set& stalled);
  // For a change that only advances the position, such as an offset commit. Only shard 0 receives it as an update.
  void advance(std::shared_ptr<const metadata::delta> change);
  // The shards to wake so that no backlog keeps old images in memory.
  std::vector<shard_id> wake_lagging();

  // ---- each shard, with its own ID
  bool has_unread(shard_id id) const noexcept { return version_.load() != readers_[id.value()].version; }
  // `current`: the shard's image.
  backlog read(shard_id id, const metadata::image_ptr& current);
  // Whether every change must wake the shard. After setting it, check has_unread().
  void set_waiting(shard_id id, bool is_waiting) noexcept;
  // Call it after the change that puts the node in service, which must be applied separately.
  void allow_coalescing(shard_id id) noexcept { readers_[id.value()].may_coalesce = true; }

 private:
  // What the newest image doesn't show about the updates that were dropped.
  struct gap {
    std::set<metadata::topic_name_and_id> deleted_topics;
    std::vector<uuid> released_topics;
  };
  struct alignas(64) reader {
    std::uint64_t version = 0;  // only the reader's thread uses it
    std::atomic<bool> is_waiting = false;
    std::atomic<bool> may_coalesce = false;
  };
  struct queue {
    bool is_woken = false;
    std::vector<update> updates;
    std::unique_ptr<gap> skipped;  // if set, `updates` is empty
  };

  struct contents {
    std::vector<queue> queues;
    metadata::image_ptr newest = metadata::image::empty();
  };

  static void coalesce(queue& q);
  static std::vector<update> bridge(gap skipped, const metadata::image_ptr& from, const metadata::image_ptr& to);

  std::atomic<std::uint64_t> version_ = 0;
  std::vector<reader> readers_;
  alignas(64) guarded<contents> contents_;
};

}  // namespace jackdaw::broker
