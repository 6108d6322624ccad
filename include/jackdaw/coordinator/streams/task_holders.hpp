// An index of a streams group's stored members by the tasks that they hold: assigned, or pending revocation. With it,
// reconciliation visits only the members that can block a task.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "jackdaw/coordinator/streams/stored_streams_group.hpp"

namespace jackdaw::coordinator {

class task_holders {
 public:
  explicit task_holders(const stored_streams_group::member_map& members);
  // A copy would refer to the member IDs of the original.
  task_holders(task_holders&&) = default;
  task_holders& operator=(task_holders&&) = default;

  // Applies a change of one member. `before` is null if it joins, and `after` is null if it leaves.
  void update(const metadata::streams_member* before, const metadata::streams_member* after);

  // The IDs of the members that hold any of these tasks in any role. Valid until the next update.
  std::set<std::string_view> find(const metadata::task_list& tasks) const;
  bool has_stale_member(std::int32_t topology_epoch) const noexcept;
  std::size_t bytes() const noexcept { return bytes_; }

 private:
  std::set<std::string, std::less<>> member_ids_;
  std::set<std::pair<metadata::streams_task, std::string_view>> holders_;  // the views refer to member_ids_
  std::multiset<std::int32_t> topology_epochs_;                            // one for each member
  std::size_t bytes_ = 0;
};

}  // namespace jackdaw::coordinator
