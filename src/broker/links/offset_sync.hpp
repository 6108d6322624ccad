// Copies the committed offsets of a source's groups to the group coordinator.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "link_command.hpp"
#include "source_groups.hpp"

namespace jackdaw::broker {

struct synced_offsets {
  std::string error;  // if not empty, some offsets may be out of date
  std::vector<std::string> active_at_source{};
  std::vector<std::string> active_here{};  // or with commits of their own
};

class offset_sync {
 public:
  // For a `promotion`: only of its topics, and transactional commits that are still pending are an error.
  task<synced_offsets> run(const link_session* session, const link::source_metadata* source,
                           const link_command* promotion);
  // The next round also moves local offsets back to the fork points.
  void on_failback() noexcept { has_rewound_ = false; }

 private:
  task<> store(const link_session* session, const source_groups* read, synced_offsets* out);
  task<> send(const link_session* session, protocol::mirror_offsets_request request, synced_offsets* out);

  std::set<std::string, std::less<>> known_groups_;  // with offsets for a mirror
  bool has_rewound_ = false;
};

}  // namespace jackdaw::broker
