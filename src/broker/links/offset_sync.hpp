// Copies the committed offsets of a source's groups to the group coordinator.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "jackdaw/link/offset_barrier.hpp"
#include "jackdaw/link/omissions.hpp"
#include "jackdaw/link/skipped_offsets.hpp"
#include "link_command.hpp"
#include "source_groups.hpp"
#include "topic_sync.hpp"

namespace jackdaw::broker {

struct synced_offsets {
  std::string error;  // if not empty, some offsets may be out of date
  std::vector<std::string> active_at_source{};
  std::vector<std::string> active_here{};  // or with commits of their own
  std::vector<link::skipped_offset> conflicts{};
  std::vector<std::string> unchecked{};  // groups whose first transactional commit for a partition may be pending
  // (group, topic): the group became active here before its last offsets were copied.
  std::set<std::pair<std::string, std::string>> started_early{};
  std::vector<std::string> held{};  // groups that stay behind the source until the mirrors have their output
  std::string held_reason{};        // empty while that is only the usual lag
};

class offset_sync {
 public:
  // `command` is null, a sync or a promotion. A promotion copies only the offsets of its topics, and pending
  // transactional commits are an error for it, unless it allows stale offsets.
  task<synced_offsets> run(const link_session* session, const link::source_metadata* source, const topic_sync* topics,
                           const link_command* command);
  // The groups whose offsets the last round did not copy. A failed round keeps what it could not check again.
  const std::vector<link::omission>& omissions() const noexcept { return omissions_; }
  // The next round also moves local offsets back to the fork points.
  void on_failback() noexcept {
    has_rewound_ = false;
    copied_.clear();
    pending_.reset();
  }

 private:
  struct omitted_group {
    std::string reason;
    std::string topic{};  // empty if the reason applies to all topics
  };

  // Committed offsets, and the source's end offsets that were read after them.
  struct offset_snapshot {
    source_groups read;
    link::offset_barrier barrier{};
    time_point at{};
  };
  struct sync_scope {
    const link_session& session;
    const link_command* command;
    const link_command* promotion;  // `command`, if it is one
    group_query query;
  };

  // By group and mirror ID, over the partitions.
  using offset_sums = std::map<std::pair<std::string, uuid>, std::uint64_t>;

  void find_early_starts(const group_query& query, bool is_promotion, offset_sums sent, synced_offsets& synced);
  void update_omissions(const link_session& session, const source_groups& read, const synced_offsets& synced,
                        const link_command* promotion);
  task<> apply_when_copied(const sync_scope* scope, const offset_snapshot* latest, synced_offsets* out);
  task<> apply(const sync_scope* scope, const offset_snapshot* snapshot, const link::mirror_progress* progress,
               bool is_held, synced_offsets* out);
  void keep_pending(const sync_scope& scope, offset_snapshot latest, synced_offsets& synced);
  task<> send(const link_session* session, protocol::mirror_offsets_request request, synced_offsets* out);

  std::set<std::string, std::less<>> known_groups_;  // with offsets for a mirror
  bool has_rewound_ = false;
  // The oldest snapshot that waits for the mirrors. Replacing it in each round would starve a link that always lags.
  std::optional<offset_snapshot> pending_;
  offset_sums copied_;  // as of the last round that stored them
  std::map<std::string, omitted_group, std::less<>> omitted_;
  std::vector<link::omission> omissions_;
};

}  // namespace jackdaw::broker
