// The Produce requests of one connection that are in flight, in arrival order. They are dispatched to the partitions'
// owners in that order, and relayed to new leaders in that order (docs/development/internals.md, "Produce ordering").
#pragma once

#include <boost/intrusive/list.hpp>
#include <map>
#include <utility>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/base/unique_function.hpp"

namespace jackdaw::broker {

// On the connection's home shard.
class produce_turns {
 public:
  using request_key = const void*;  // the request's address

  // The first call queues the request. False while it is blocked or an earlier request has not been dispatched.
  bool try_dispatch(request_key r, bool is_blocked) {
    const auto [entry, is_new] = turns_.try_emplace(r);
    if (is_new) {
      entry->second.key = r;
      in_flight_.push_back(entry->second);
    }
    const auto at = in_flight_.iterator_to(entry->second);
    at->is_dispatched = !is_blocked && (at == in_flight_.begin() || std::prev(at)->is_dispatched);
    return at->is_dispatched;
  }
  // Whether no earlier request is in flight.
  bool is_first(request_key r) const { return !in_flight_.empty() && in_flight_.front().key == r; }
  // end() gives `then` back once this request is the first.
  void wait(request_key r, unique_function<void()> then) {
    const auto found = turns_.find(r);
    JD_ASSERT(found != turns_.end() && !is_first(r), turns_.size());
    found->second.then = std::move(then);
  }
  // The request has been completed or relayed. Returns what the next request waits to do; null: nothing.
  [[nodiscard]] unique_function<void()> end(request_key r) {
    if (turns_.erase(r) == 0) return nullptr;
    return in_flight_.empty() ? nullptr : std::exchange(in_flight_.front().then, nullptr);
  }

  // The client must retry a rejected batch itself, and later batches must not overtake it. This lasts as long as the
  // connection, because the broker cannot tell when the client has read the response.
  void note_failure() noexcept { has_failed_ = true; }
  bool may_relay() const noexcept { return !has_failed_; }

 private:
  struct turn : boost::intrusive::list_base_hook<boost::intrusive::link_mode<boost::intrusive::auto_unlink>> {
    request_key key = nullptr;
    bool is_dispatched = false;
    unique_function<void()> then{};
  };

  // Indexed, because the limit on requests in flight is configurable.
  std::map<request_key, turn> turns_;
  boost::intrusive::list<turn, boost::intrusive::constant_time_size<false>> in_flight_;
  bool has_failed_ = false;
};

}  // namespace jackdaw::broker
