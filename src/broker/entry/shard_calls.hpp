// What a task (context/task.hpp) has other shards do. The task itself stays where it is.
#pragma once

#include <memory>
#include <optional>
#include <type_traits>
#include <utility>
#include <vector>

#include "context/waits.hpp"
#include "shard_state.hpp"

namespace jackdaw::broker {

template <class Returned>
struct value_of_call {
  using type = Returned;
};
template <class T>
struct value_of_call<task<T>> {
  using type = T;
};
template <class Call>
using value_of_call_t = typename value_of_call<std::invoke_result_t<const Call&, shard_state&>>::type;

// On the called shard. `done` always travels back, since a task may be destroyed only by its own shard.
template <class T, class Call>
void run_call(shard_state& there, const Call& call, shard_id back, resumer<T> done) {
  auto* into = &done.value();
  auto reply = [&env = there.env, back, done = std::move(done)](bool has_finished) mutable {
    env.post(back, [has_finished, done = std::move(done)](broker::shard&) mutable {
      if (has_finished) done.with_value_set();
    });
  };
  if constexpr (std::is_same_v<std::invoke_result_t<const Call&, shard_state&>, task<>>) {
    there.tasks.spawn(call(there), std::move(reply));
  } else if constexpr (std::is_same_v<std::invoke_result_t<const Call&, shard_state&>, task<T>>) {
    there.tasks.spawn(then_call(call(there), [into](T value) { into->emplace(std::move(value)); }), std::move(reply));
  } else if constexpr (std::is_void_v<T>) {
    call(there);
    reply(true);
  } else {
    into->emplace(call(there));
    reply(true);
  }
}

// Runs `call(shard_state&)` on the shard `to`, by a message even if that is this shard, and gives what it returns. If
// it returns a task, that runs there, and its value is given. `call` may use the variables of the calling task, which
// isn't running meanwhile, and nothing else of the caller's shard.
template <captures_by_reference Call>
[[nodiscard]] auto on_shard(shard_context& shard, shard_id to, Call call) {
  using T = value_of_call_t<Call>;
  return wait_for<T>([&shard, to, call](resumer<T> done) {
    shard.env.post(to, [call, back = shard.id(), done = std::move(done)](broker::shard& s) mutable {
      run_call<T>(s.state(), call, back, std::move(done));
    });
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

// on_shard() as a task, for when_all().
template <captures_by_reference Call>
task<value_of_call_t<Call>> task_on_shard(shard_context& shard, shard_id to, Call call) {
  co_return co_await on_shard(shard, to, call);
}

template <class Call, class T>
task<> run_owned_call(shard_context& shard, shard_id to, Call call, unique_function<void(T)> done) {
  auto value = co_await on_shard(shard, to, [&call](shard_state& there) { return call(there); });
  done(std::move(value));
}

// As on_shard(), but gives nothing if the shard is stalled, or stalls before it responds. The call may then still run,
// so it must own what it uses.
template <class Call, class T = value_of_call_t<Call>>
task<std::optional<T>> unless_stalled(shard_context& shard, shard_id to, Call call) {
  if (shard.is_stalled(to)) co_return std::nullopt;
  const auto value = std::make_shared<std::optional<T>>();
  const auto arrived = std::make_shared<wait_list>();
  shard.tasks.spawn(run_owned_call<Call, T>(shard, to, std::move(call), [value, arrived](T received) {
    value->emplace(std::move(received));
    arrived->wake_all();
  }));
  while (!value->has_value() && !shard.is_stalled(to)) {
    co_await arrived->wait_until(shard, shard.now.steady + shard_monitor::stalled_after);
  }
  co_return std::move(*value);
}

// unless_stalled() for all shards at the same time. Gives their values, by shard.
template <class Call, class T = value_of_call_t<Call>>
task<std::vector<std::optional<T>>> gather_from_shards(shard_context& shard, Call call) {
  std::vector<std::optional<T>> values(shard.shard_count());
  std::vector<task<>> parts;
  for (std::uint32_t i = 0; i < shard.shard_count(); ++i)
    parts.push_back(store_into(&values[i], unless_stalled(shard, shard_id{i}, call)));
  co_await when_all(std::move(parts));
  co_return values;
}

// on_shard() for all shards at the same time. It waits for stalled shards too.
template <captures_by_reference Call>
task<> on_each_shard(shard_context& shard, Call call) {
  std::vector<task<>> parts;
  for (std::uint32_t i = 0; i < shard.shard_count(); ++i) parts.push_back(task_on_shard(shard, shard_id{i}, call));
  return when_all(std::move(parts));
}

// Each shard gets a copy of `call`, and runs it later. Nothing waits for the calls.
template <class Call>
void post_to_each_shard(shard_context& shard, const Call& call) {
  for (std::uint32_t i = 0; i < shard.shard_count(); ++i)
    shard.env.post(shard_id{i}, [call](broker::shard& s) { call(s.state()); });
}

}  // namespace jackdaw::broker
