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

// Waits for `work`, but no longer than `limit`. The work goes on after that, so it owns what it uses.
inline task<> wait_no_longer_than(shard_state& shard, duration limit, task<> work) {
  co_await wait_at_most<bool>(shard, shard.now.steady + limit, [&](first_of<bool> done) {
    shard.tasks.spawn(then_call(std::move(work), std::move(done)));
  });
}

template <class T, class Begin>
task<T> await_callback(shard_state& shard, const Begin* begin) {
  co_return co_await wait_for<T>([&](resumer<T> done) { (*begin)(shard, std::move(done)); });
}

// wait_for() on shard 0: `begin(shard_state&, resumer<T>)` runs there, as a call of on_shard() does.
template <class T, captures_by_reference Begin>
task<T> wait_on_control_shard(shard_state& shard, Begin begin) {
  co_return co_await on_shard(shard, control_shard_id,
                              [&](shard_state& there) { return await_callback<T>(there, &begin); });
}

// ask_here() for a task. The views in `message` live until the task has begun.
template <class Request, class Answer = decoded_answer<typename Request::response>>
task<result<Answer>> ask_in_name_of(shard_state& shard, asker sender, std::int16_t version, Request message) {
  auto frame = co_await wait_for<std::vector<std::byte>>([&](auto done) {
    ask_here(shard, sender, version, protocol::message_ref::of(message),
             [done = std::move(done)](bytes_view came) mutable { done(came.begin(), came.end()); });
  });
  auto decoded = protocol::decode_response<typename Request::response>(frame, version);
  if (!decoded) co_return decoded.error();
  co_return Answer{std::move(frame), std::move(decoded->body)};
}

// The same in this broker's own name.
template <class Request>
auto ask_as_broker(shard_state& shard, std::int16_t version, Request message) {
  return ask_in_name_of(shard, asker{}, version, std::move(message));
}

}  // namespace jackdaw::broker
