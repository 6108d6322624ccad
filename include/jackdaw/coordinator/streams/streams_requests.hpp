// The requests of members of streams groups: StreamsGroupHeartbeat, StreamsGroupTopologyDescriptionUpdate, on top of
// the runtime of all groups.
#pragma once

#include <string>

#include "jackdaw/coordinator/runtime/group_runtime.hpp"

namespace jackdaw::coordinator {

// Lives no longer than its runtime. Every waiter is answered through effects, of this call or a later one.
class streams_requests {
 public:
  explicit streams_requests(group_runtime& runtime) : runtime_(runtime) {}

  // Answered by a streams_answer.
  void heartbeat(const std::string& group, streams_heartbeat r, waiter w, now_t now, coordinator_effects& out);
  // Answered by a rows_answer without rows.
  void describe_topology(const std::string& group, const std::string& member_id,
                         metadata::streams_description description, waiter w, now_t now, coordinator_effects& out);

 private:
  streams_group* open(const std::string& group, const streams_heartbeat& r, now_t now, coordinator_effects& out);

  group_runtime& runtime_;
};

}  // namespace jackdaw::coordinator
