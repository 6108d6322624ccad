// The Produce requests of one connection that are in flight, in arrival order. They are dispatched to the partitions'
// owners in that order, and relayed to new leaders in that order (docs/development/internals.md, "Produce ordering").
#pragma once

#include <algorithm>
#include <utility>
#include <vector>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/base/unique_function.hpp"

namespace jackdaw::broker {

// On the connection's home shard.
class produce_turns {
 public:
  using request_key = const void*;  // the request's address

  // The first call queues the request. False while it is blocked or an earlier request has not been dispatched.
  bool try_dispatch(request_key r, bool is_blocked) {
    auto at = find(r);
    if (at == in_flight_.end()) at = in_flight_.insert(at, turn{r});
    at->is_dispatched = !is_blocked && (at == in_flight_.begin() || std::prev(at)->is_dispatched);
    return at->is_dispatched;
  }
  // Whether no earlier request is in flight.
  bool is_first(request_key r) const { return !in_flight_.empty() && in_flight_.front().key == r; }
  // end() gives `then` back once this request is the first.
  void wait(request_key r, unique_function<void()> then) {
    const auto found = find(r);
    JD_ASSERT(found != in_flight_.end() && found != in_flight_.begin(), in_flight_.size());
    found->then = std::move(then);
  }
  // The request has been completed or relayed. Returns what the next request waits to do; null: nothing.
  [[nodiscard]] unique_function<void()> end(request_key r) {
    const auto found = find(r);
    if (found == in_flight_.end()) return nullptr;
    in_flight_.erase(found);
    return in_flight_.empty() ? nullptr : std::exchange(in_flight_.front().then, nullptr);
  }

  // The client must retry a rejected batch itself, and later batches must not overtake it. This lasts as long as the
  // connection, because the broker cannot tell when the client has read the response.
  void note_failure() noexcept { has_failed_ = true; }
  bool may_relay() const noexcept { return !has_failed_; }

 private:
  struct turn {
    request_key key = nullptr;
    bool is_dispatched = false;
    unique_function<void()> then{};
  };
  std::vector<turn>::iterator find(request_key r) { return std::ranges::find(in_flight_, r, &turn::key); }

  std::vector<turn> in_flight_;
  bool has_failed_ = false;
};

}  // namespace jackdaw::broker
