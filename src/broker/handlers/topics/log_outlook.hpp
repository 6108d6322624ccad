// What time will do to a partition's log, for `jackdaw log explain` (docs/development/formats/log_outlook.md).
#pragma once

#include <string>

#include "entry/shard_state.hpp"
#include "jackdaw/protocol/messages/log_outlook.hpp"

namespace jackdaw::broker {

// What features add to (shard_feature::describe_log).
struct log_description {
  protocol::log_outlook message;
  timestamp_ms rolls_at{INT64_MAX};  // when a feature closes the active segment
  std::string upload_error{};        // `message` has a view of it
};

// In messages -1 stands for never.
inline std::int64_t or_never(timestamp_ms t) noexcept { return t.value == INT64_MAX ? -1 : t.value; }

// Runs on the partition's shard, and uses `p` only before its first wait. Gives the encoded message; empty if the log's
// files can't be read.
task<std::string> encoded_outlook(shard_state& owner, const partition* p);

}  // namespace jackdaw::broker
