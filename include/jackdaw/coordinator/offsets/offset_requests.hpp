// Committed offsets, beside the groups that they belong to: which commits are allowed, which offsets expire or go with
// their topic.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "jackdaw/coordinator/runtime/group_runtime.hpp"
#include "jackdaw/coordinator/runtime/sweep.hpp"

namespace jackdaw::coordinator {

struct commit_request {
  std::string group;
  std::string member_id;
  std::optional<std::string> instance_id;
  std::int32_t generation = -1;
  std::int64_t retention_ms = -1;                   // of OffsetCommit up to version 4
  std::vector<metadata::committed_offset> offsets;  // times are filled in here
  bool knows_absent_groups = true;  // GROUP_ID_NOT_FOUND, since version 9; older versions get ILLEGAL_GENERATION
};

// True, and counted, if the memory for groups is used up and these offsets would take more of it, because the group has
// none yet in some of their partitions. What a group has committed before it can always bring up to date.
bool refuse_growth(group_runtime& runtime, const std::string& group,
                   const std::vector<metadata::committed_offset>& offsets);

// Lives no longer than its runtime. Every waiter is answered by a rows_answer: one error for the whole request, or a
// row for each offset in it.
class offset_requests {
 public:
  explicit offset_requests(group_runtime& runtime) : runtime_(runtime) {}

  void commit(commit_request request, waiter w, now_t now, coordinator_effects& out);
  void remove(const std::string& group, const std::vector<offset_key>& offsets, waiter w, coordinator_effects& out);

  // One step of the sweep that removes offsets and groups past their retention. The waiter is answered once the step's
  // records are stored.
  sweep_progress expire(const sweep_position& from, waiter w, now_t now, coordinator_effects& out);
  // Removes offsets for which `is_gone` holds, as their topics were deleted, in the same way.
  using gone_function = std::function<bool(const offset_key&, const stored_offset&)>;
  sweep_progress forget_if(const gone_function& is_gone, const sweep_position& from, waiter w,
                           coordinator_effects& out);

 private:
  protocol::error_code check_commit(const commit_request& r, now_t now);
  bool expire_group(const group_entry& entry, sweep_position& position, sweep_budget& budget, now_t now,
                    std::vector<metadata::record>& out);

  group_runtime& runtime_;
};

}  // namespace jackdaw::coordinator
