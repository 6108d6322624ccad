// Requests of this node to a broker, whichever it is: another node, or this one.
#pragma once

#include <cstdint>
#include <vector>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/unique_function.hpp"
#include "jackdaw/protocol/frames.hpp"
#include "shard_state.hpp"

namespace jackdaw::broker {

// Asks in the name of this node. `done` runs once on this thread, at once or later, with the answer's frame, without
// its size; with nothing if there is no such broker, it can't be reached, or its answer was lost. Its address is that
// of the newest state that this shard may look at: on shard 0 the committed one.
void call_broker(shard_state& shard, broker_id to, std::int16_t version, const protocol::message_ref& message,
                 unique_function<void(bytes_view frame)> done);

// The broker's side of a call from a dedicated controller (quorum/reverse_calls.hpp). `done` is as above.
void serve_reverse_call(shard_state& control_shard, bytes_view request, unique_function<void(bytes_view frame)> done);

// A decoded answer with the bytes that its views point into.
template <class Response>
struct decoded_answer {
  std::vector<std::byte> frame;
  Response body;
};

template <class Response>
result<decoded_answer<Response>> decode_answer(std::vector<std::byte> frame, std::int16_t version) {
  auto decoded = protocol::decode_response<Response>(frame, version);
  if (!decoded) return decoded.error();
  return decoded_answer<Response>{std::move(frame), std::move(decoded->body)};
}

// A callback that ends the wait with a copy of the frame: the view lives only during the call.
unique_function<void(bytes_view frame)> with_copy_of_frame(resumer<std::vector<std::byte>> done);

// call_broker() for a task: gives an error where that gives no frame, or one that can't be read. The views in `request`
// live until the task has begun.
template <class Request, class Response = typename Request::response>
task<result<decoded_answer<Response>>> ask_broker(shard_state& shard, broker_id to, std::int16_t version,
                                                  Request request) {
  auto frame = co_await wait_for<std::vector<std::byte>>([&](auto done) {
    call_broker(shard, to, version, protocol::message_ref::of(request), with_copy_of_frame(std::move(done)));
  });
  co_return decode_answer<Response>(std::move(frame), version);
}

}  // namespace jackdaw::broker
