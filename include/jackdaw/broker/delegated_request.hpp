// A delegated request: one that the console sends to any broker of the cluster on behalf of a user (shard::ask). That
// broker applies the user's ACLs and quotas. It never creates a topic implicitly.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "jackdaw/broker/shard.hpp"
#include "jackdaw/protocol/apis.hpp"

namespace jackdaw::broker {

struct server_info;

struct delegated_request {
  outside_caller caller;
  broker_id to;
  std::vector<std::byte> frame;  // with its size
};

struct delegated_response {
  std::shared_ptr<buffer> owner;    // of `bytes`
  bytes_view bytes;                 // the frame without its size and without the slices
  std::vector<reply_slice> slices;  // positions in `bytes`
  duration throttle{};
};

using delegated_sink = unique_function<void(result<delegated_response>)>;

struct request_traits {
  bool may_change = true;
  // Another broker would only forward the request to the active controller, so this one does.
  bool is_for_any_broker = false;
  duration max_wait{};  // of a Fetch
};

// These functions are thread-safe.

// The highest supported version up to `limit`, if any.
std::optional<std::int16_t> delegated_version(protocol::api_key key, std::int16_t limit) noexcept;
// `frame` has no size. Fails with errc::unsupported if the request cannot be delegated.
result<request_traits> inspect_delegated(bytes_view frame);
// Avoids shard 0 and stalled shards. The choice is stable, so that connections to other brokers are reused.
shard_id shard_for_delegated(const server_info& server, time_point now) noexcept;

}  // namespace jackdaw::broker
