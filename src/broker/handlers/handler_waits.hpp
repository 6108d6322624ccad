// What handlers that are tasks wait for, beside context/waits.hpp and entry/shard_calls.hpp.
#pragma once

#include <utility>
#include <vector>

#include "entry/broker_calls.hpp"
#include "entry/own_requests.hpp"
#include "entry/request.hpp"
#include "entry/shard_calls.hpp"

namespace jackdaw::broker {

// Rights depend on the image, so a request that has waited is decoded and admitted again. False as request::decode().
template <class Request>
bool decode_again(request& r, Request& message) {
  message = {};
  return r.decode(message);
}

// ask_here() for a task. The views in `message` live until the task has begun.
template <class Request, class Response = typename Request::response>
task<result<decoded_answer<Response>>> ask_in_name_of(shard_state& shard, asker sender, std::int16_t version,
                                                      Request message) {
  auto frame = co_await wait_for<std::vector<std::byte>>([&](auto done) {
    ask_here(shard, sender, version, protocol::message_ref::of(message), with_copy_of_frame(std::move(done)));
  });
  co_return decode_answer<Response>(std::move(frame), version);
}

// The same in this broker's own name.
template <class Request>
auto ask_as_broker(shard_state& shard, std::int16_t version, Request message) {
  return ask_in_name_of(shard, asker{}, version, std::move(message));
}

}  // namespace jackdaw::broker
