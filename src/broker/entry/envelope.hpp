// A client's request on its way from the broker that got it to the active controller, and the answer on its way back:
// Kafka's Envelope (KIP-590), with more beside the answer (docs/development/formats/forwarding.md).
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "jackdaw/base/bytes.hpp"
#include "jackdaw/base/result.hpp"
#include "jackdaw/protocol/error_codes.hpp"
#include "request.hpp"

namespace jackdaw::broker {

// A frame, size included, with the request as it came, its sender's principal and its sender's address.
// `stamp` is of this node's clock.
std::vector<std::byte> to_envelope(const request& r, const request_stamp& stamp);
// The same with another request (`instead`, without its frame's size) by the same client, which is not fenced.
std::vector<std::byte> to_envelope(const request& r, bytes_view instead);

// The same for a delegated request (delegation.hpp), which the receiving broker executes itself.
std::vector<std::byte> to_delegating_envelope(const shard_state& shard, const caller& user, std::string_view address,
                                              bytes_view encoded);

// The tag of a LeaveGroup request that spares members that have been part of a generation
// (docs/development/formats/forwarding.md).
inline constexpr std::uint32_t only_newcomers_tag = 10000;

// The request was not executed, because its client may have sent a later one (controller/request_fence.hpp).
inline constexpr auto outdated_request_error = protocol::error_code::request_timed_out;

struct enveloped_answer {
  // Whether the request was executed at all. NOT_CONTROLLER: it wasn't.
  protocol::error_code error = protocol::error_code::none;
  bytes_view bytes;            // the answer's frame without its size; a view into the frame that was read
  raft_index changed;          // the cluster's state has its changes from here on; -1: none that the client must see
  std::int32_t mute_ms = 0;    // how long the client isn't to be read from, by its quota
  std::string_view rejection;  // why a delegated request was rejected; a view like `bytes`
};
// `frame` is the answer to an Envelope, without its size.
result<enveloped_answer> from_envelope(bytes_view frame);

// For the log of the broker that forwarded the request.
std::string describe_envelope_error(protocol::error_code code);

// At the active controller, or at any broker for a delegated request: answers what the envelope holds, as if its client
// had sent it here.
void handle_envelope(request_ptr r);

}  // namespace jackdaw::broker
