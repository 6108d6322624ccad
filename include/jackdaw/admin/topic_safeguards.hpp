// What stands between a deletion and the loss of a topic's records.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "jackdaw/net/client.hpp"

namespace jackdaw::admin {

// A value is unknown if the caller lacks the permission to describe the configs that decide it.
struct topic_safeguards {
  std::optional<bool> is_protected;
  std::optional<std::int64_t> undo_ms;  // 0: the cluster has no undo period, or does not upload the topic
  bool covers_all_records = true;       // false: a tiered topic that uploads only rolled segments, or none
  // Why records may be missing from the object store, as a clause. Empty if the leaders' uploads are on time.
  std::string upload_problem = {};
};

// Sends no request that the broker would log as an authorization failure, if the caller can describe the topic.
topic_safeguards read_topic_safeguards(net::client& client, const std::string& topic);

// States whether deleted records can be restored.
std::string describe_undo(const topic_safeguards& safeguards);

}  // namespace jackdaw::admin
