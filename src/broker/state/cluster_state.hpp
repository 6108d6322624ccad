// The cluster's committed state: the image that every shard reads, and the parts besides it. Applies committed entries,
// takes over snapshots, and hands the changes to the shards, each at once.
#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <set>
#include <utility>
#include <vector>

#include "jackdaw/base/unique_function.hpp"
#include "jackdaw/coordinator/views/changed_names.hpp"
#include "jackdaw/metadata/image_builder.hpp"
#include "jackdaw/raft/types.hpp"
#include "quorum/state_parts.hpp"

namespace jackdaw::broker {

// Shard 0's thread only.
// What committed entries did to topics: deleted some; or else created or enlarged some.
enum class topics_effect { none, changed, deleted };

class cluster_state {
 public:
  using delta_ptr = std::shared_ptr<const metadata::delta>;
  // Hands a change to every shard of the process; `applied` runs on shard 0 when no new request or message can miss it.
  // Changes arrive in the order in which they are handed over, and the next one doesn't wait for `applied`.
  using publish_function = unique_function<void(delta_ptr change, unique_function<void()> applied)>;
  // Told, on shard 0, when the image applies to all new requests.
  using published_function = unique_function<void(const metadata::image_ptr& image)>;

  // Gets the last state of each topic that an entry deletes, until take_deleted_topics().
  using deletion_observer = unique_function<void(const metadata::image& before, const metadata::topic& topic)>;

  cluster_state(publish_function publish, published_function published, deletion_observer deleting = nullptr);

  // At start: the state that the log's entries come on top of.
  void restore(metadata::image_ptr image, state_parts parts);
  // Publishes the restored state without waiting for another committed entry.
  void publish_restored();

  // The newest committed state, which may still be on its way to the shards.
  const metadata::image_ptr& committed() const noexcept { return committed_; }
  // The other parts at the same position; only committed records change them.
  coordinator::group_table& groups() noexcept { return parts_.groups; }
  registry::registry_table& schemas() noexcept { return parts_.schemas; }
  state_parts& parts() noexcept { return parts_; }
  // Which groups, transactions and schemas changed since this shard asked the last time; all of them the first time.
  // Changes are noted for the shard until leave().
  coordinator::changed_names take_changed(shard_id subscriber);
  void leave(shard_id subscriber) { changed_.erase(subscriber); }

  // The topics that committed records have deleted since the start. Noted until the first call.
  std::set<metadata::topic_name_and_id> take_deleted_topics() {
    notes_deletions_ = false;
    return std::exchange(deleted_topics_, {});
  }

  // Whether every shard has the newest committed state.
  bool is_published() const noexcept { return on_their_way_ == 0 && to_publish_.empty(); }

  // The records of one committed entry, in memory or as bytes.
  struct committed_entry {
    metadata::log_position position;
    const std::vector<metadata::record_batch>* records = nullptr;  // null: what `bytes` encode
    bytes_view bytes;
  };
  // The last entry that changed what decides on the leaders of partitions: brokers, feature levels, some settings.
  raft_index last_change_for_leaders() const noexcept { return last_change_for_leaders_; }

  // How many committed offsets this process has applied.
  std::uint64_t offsets_applied() const noexcept { return offsets_applied_; }

  // An error: an entry doesn't fit the state, or can't be read.
  result<topics_effect> apply(const std::vector<committed_entry>& entries);
  // Replaces the state by that of a snapshot.
  void install(metadata::image_ptr image, state_parts parts);

 private:
  struct effect_of_entry {
    bool touches_image = false;
    topics_effect topics = topics_effect::none;
    bool concerns_leaders = false;
  };
  void note_deletion(const metadata::record& r);
  result<void> apply_records(const std::vector<metadata::record>& records, effect_of_entry& effect);
  void publish_later(metadata::delta change);
  void publish_all();

  publish_function publish_;
  published_function published_;
  deletion_observer deleting_;
  metadata::image_ptr committed_ = metadata::image::empty();
  std::unique_ptr<metadata::image_builder> builder_;
  state_parts parts_;
  std::map<shard_id, coordinator::changed_names> changed_;
  std::vector<delta_ptr> to_publish_;
  raft_index last_to_publish_{-1};
  raft_index last_change_for_leaders_;
  std::size_t on_their_way_ = 0;  // changes that not every shard has taken over yet
  std::set<metadata::topic_name_and_id> deleted_topics_;
  bool notes_deletions_ = true;
  std::uint64_t offsets_applied_ = 0;
};

}  // namespace jackdaw::broker
