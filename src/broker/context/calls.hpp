// Requests to other nodes:
//
//   const auto response = co_await call(shard, to_controller(), request);
//
// The destination selects the address and the lane. A call is one attempt, and its error says what is known about the
// request:
//
//   certainly not sent                       errc::unreachable (was_not_sent)
//   may have been executed, or may still be  errc::closed: the response was lost; errc::timed_out: the deadline passed;
//                                            errc::corrupt: the response is invalid
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "call_versions.hpp"
#include "jackdaw/base/backoff.hpp"
#include "jackdaw/protocol/frames.hpp"
#include "waits.hpp"

namespace jackdaw::broker {

// A response without its size.
using frame_result = result<std::shared_ptr<buffer>>;

template <class Response>
struct call_response {
  std::shared_ptr<buffer> frame;
  Response body;  // has views into `frame`
};
template <class Response>
using call_result = result<call_response<Response>>;

inline bool was_not_sent(const error& e) noexcept { return e.code == errc::unreachable; }

// For idempotent requests to the active controller. Earlier attempts stay in flight, so the backoff only limits how
// many accumulate behind a slow connection or fsync.
inline constexpr duration controller_poll_interval = std::chrono::milliseconds(100);
inline constexpr backoff controller_backoff(controller_poll_interval, std::chrono::seconds(1));

// What a destination sends. It encodes `message` before it returns.
struct outgoing_call {
  std::int16_t version = 0;
  protocol::message_ref message;
  environment::answer_function done;
};

// ---- destinations

// The node at an address, which outlives the destination.
class to_node {
 public:
  to_node(const peer_address& address, peer_lane lane) noexcept : address_(&address), lane_(lane) {}
  void send(shard_context& shard, outgoing_call out) const;

 private:
  const peer_address* address_;
  peer_lane lane_;
};

// Another broker, at its address in this shard's image.
class to_other_broker {
 public:
  explicit to_other_broker(broker_id id) noexcept : id_(id) {}
  void send(shard_context& shard, outgoing_call out) const;

 private:
  broker_id id_;
};

// This node handles the request as a client's, and may complete the call before start_call() returns. A request for the
// active controller waits for one, is forwarded in an Envelope, and gets the API's own error if there is none.
class to_this_node {
 public:
  // With this broker's permissions.
  to_this_node() noexcept = default;
  // With those of `sender`, which outlives the destination.
  explicit to_this_node(const asker& sender) noexcept : sender_(&sender) {}
  void send(shard_context& shard, outgoing_call out) const { shard.send_to_this_node(sender_, std::move(out)); }

 private:
  const asker* sender_ = nullptr;
};

// Any broker, including this one; also from a dedicated controller. Shard 0 takes the address from the committed state.
class to_broker {
 public:
  explicit to_broker(broker_id id) noexcept : id_(id) {}
  void send(shard_context& shard, outgoing_call out) const { shard.send_to_broker(id_, std::move(out)); }

 private:
  broker_id id_;
};

// The active controller, for requests that it accepts from nodes without an Envelope. Nothing is sent if the controller
// is unknown or is this node.
struct to_controller {
  static void send(shard_context& shard, outgoing_call out);
};

// For destinations. A whole frame, with its size.
result<std::vector<std::byte>> request_frame(std::int16_t version, const protocol::message_ref& message);
// Completes the call later with errc::unreachable.
void fail_unsent(shard_context& shard, environment::answer_function done, std::string why);

// ---- calls

template <class Response>
call_result<Response> decode_call_response(frame_result frame, std::int16_t version) {
  if (!frame) return frame.error();
  auto decoded = protocol::decode_response<Response>((*frame)->view(), version);
  if (!decoded) return fail(errc::corrupt, decoded.error().detail);
  return call_response<Response>{std::move(*frame), std::move(decoded->body)};
}

// call() for code that is not a task, without a deadline. `done` gets the call_result on this shard.
template <class Shard, class Destination, class Request, class Done>
void start_call(Shard& shard, const Destination& to, const Request& request, Done done) {
  const auto [message, version] = versioned(request);
  auto decode = [v = version, then = std::move(done)](frame_result frame) mutable {
    then(decode_call_response<typename Request::response>(std::move(frame), v));
  };
  to.send(shard, outgoing_call{version, protocol::message_ref::of(*message), std::move(decode)});
}

// Must be awaited in the same expression, because it refers to its arguments. The request is encoded and queued before
// the task suspends, so a shard's requests to one node on one lane keep their order. Without a deadline, the call waits
// as long as the connection lives. Neither the deadline nor cancelling the task withdraws the request.
template <class Shard, class Destination, class Request>
[[nodiscard]] auto call(Shard& shard, const Destination& to, const Request& request,
                        time_point deadline = time_point::max()) {
  using T = call_result<typename Request::response>;
  return wait_for<T>([&shard, &to, &request, deadline](resumer<T> done) {
    if (deadline == time_point::max()) return start_call(shard, to, request, std::move(done));
    first_of<T> first(std::move(done));
    first.end_at(shard, deadline, fail(errc::timed_out, "the request timed out"));
    start_call(shard, to, request, std::move(first));
  });
}

}  // namespace jackdaw::broker
