// The requests of members of consumer groups (KIP-848), on top of the runtime of all groups.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "jackdaw/coordinator/runtime/group_runtime.hpp"

namespace jackdaw::coordinator {

// Lives no longer than its runtime.
class consumer_requests {
 public:
  explicit consumer_requests(group_runtime& runtime) : runtime_(runtime) {}

  // Answered by a consumer_answer, at once or when the state that it tells is stored. A classic group becomes a
  // consumer group when the first member of that protocol joins it.
  void heartbeat(const consumer_heartbeat& request, waiter w, now_t now, coordinator_effects& out);

 private:
  std::optional<consumer_answer> check(const consumer_heartbeat& r) const;
  std::optional<consumer_answer> make(const consumer_heartbeat& r, now_t now, coordinator_effects& out);

  group_runtime& runtime_;
};

// Whether a client with this member id and epoch may read the offsets of a group. Without a member id and with a
// negative epoch it may.
protocol::error_code check_fetch(const group_runtime& runtime, std::string_view group,
                                 std::optional<std::string_view> member_id, std::int32_t epoch);

}  // namespace jackdaw::coordinator
