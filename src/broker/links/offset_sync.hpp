// Copies the committed offsets of a source's groups to the group coordinator.
#pragma once

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "jackdaw/link/omissions.hpp"
#include "jackdaw/link/skipped_offsets.hpp"
#include "link_command.hpp"
#include "source_groups.hpp"

namespace jackdaw::broker {

struct synced_offsets {
  std::string error;  // if not empty, some offsets may be out of date
  std::vector<std::string> active_at_source{};
  std::vector<std::string> active_here{};  // or with commits of their own
  std::vector<link::skipped_offset> conflicts{};
  std::vector<std::string> unchecked{};  // groups whose first transactional commit for a partition may be pending
  // (group, topic): the group became active here before its last offsets were copied.
  std::set<std::pair<std::string, std::string>> started_early{};
};

class offset_sync {
 public:
  // For a `promotion`: only of its topics. Pending transactional commits are an error, unless it allows stale offsets.
  task<synced_offsets> run(const link_session* session, const link::source_metadata* source,
                           const link_command* promotion);
  // The groups whose offsets the last round did not copy. A failed round keeps what it could not check again.
  const std::vector<link::omission>& omissions() const noexcept { return omissions_; }
  // The next round also moves local offsets back to the fork points.
  void on_failback() noexcept {
    has_rewound_ = false;
    copied_.clear();
  }

 private:
  struct omitted_group {
    std::string reason;
    std::string topic{};  // empty if the reason applies to all topics
  };

  // By group and mirror ID, over the partitions.
  using offset_sums = std::map<std::pair<std::string, uuid>, std::uint64_t>;

  void find_early_starts(const group_query& query, bool is_promotion, offset_sums sent, synced_offsets& synced);
  void update_omissions(const link_session& session, const source_groups& read, const synced_offsets& synced,
                        const link_command* promotion);
  task<> store(const link_session* session, const source_groups* read, offset_sums* sent, synced_offsets* out);
  task<> send(const link_session* session, protocol::mirror_offsets_request request, synced_offsets* out);

  std::set<std::string, std::less<>> known_groups_;  // with offsets for a mirror
  bool has_rewound_ = false;
  offset_sums copied_;  // as of the last round that stored them
  std::map<std::string, omitted_group, std::less<>> omitted_;
  std::vector<link::omission> omissions_;
};

}  // namespace jackdaw::broker
