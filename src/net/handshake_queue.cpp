#include "handshake_queue.hpp"

#include <cerrno>
#include <iterator>

namespace jackdaw::net {
namespace {

// Enough to keep a worker busy. The other steps wait here, where those of closed connections cost nothing, and where
// logins don't wait behind them.
constexpr std::size_t running_max = 2;
// Clients can use the inter-broker listener too, and must not block the other listeners.
constexpr int broker_turns_max = 3;
constexpr io_result given_up{io_result::state::failed, ECONNABORTED};

}  // namespace

// In a queue that is longer than the clients' timeout, the oldest client is about to leave, and retries keep the queue
// that long. Every other turn therefore goes to the newest client.
handshake_queue::step handshake_queue::backlog::take() {
  const auto chosen = std::exchange(is_newest_next, !is_newest_next) ? std::prev(steps.end()) : steps.begin();
  auto next = std::move(*chosen);
  steps.erase(chosen);
  return next;
}

// Otherwise, these connections would fill max.connections, and new ones would time out in the kernel's accept queue.
void handshake_queue::backlog::drop_abandoned() {
  while (!steps.empty()) {
    const auto stream = steps.front().stream.lock();
    if (stream && !stream->is_handshake_abandoned()) return;
    auto done = std::move(steps.front().done);
    steps.pop_front();
    done(stream ? io_result{io_result::state::end} : given_up);
  }
}

void handshake_queue::add(const std::shared_ptr<byte_stream>& stream, place where, done_function done) {
  auto& first_steps = where == place::last ? clients_.steps : brokers_.steps;
  (where == place::begun ? begun_ : first_steps).push_back({stream, std::move(done)});
  begin_next();
}

void handshake_queue::clear() {
  for (auto* line : {&begun_, &brokers_.steps, &clients_.steps}) {
    for (auto& one : std::exchange(*line, {})) one.done(given_up);
  }
}

handshake_queue::step handshake_queue::take_next() {
  if (!begun_.empty()) {
    auto next = std::move(begun_.back());
    begun_.pop_back();
    return next;
  }
  if (clients_.steps.empty()) return brokers_.take();
  if (!brokers_.steps.empty() && broker_turns_++ < broker_turns_max) return brokers_.take();
  broker_turns_ = 0;
  return clients_.take();
}

void handshake_queue::begin_next() {
  while (running_ < running_max && !(begun_.empty() && brokers_.steps.empty() && clients_.steps.empty())) {
    auto next = take_next();
    auto stream = next.stream.lock();
    if (!stream) {
      next.done(given_up);
      continue;
    }
    ++running_;
    auto outcome = std::make_unique<io_result>();
    // Only the function that runs on the shard owns the stream: its socket belongs to the shard's loop.
    auto work = [stream = stream.get(), outcome = outcome.get()] { *outcome = stream->greet(); };
    run_on_worker_(
        work, [this, stream = std::move(stream), outcome = std::move(outcome), done = std::move(next.done)]() mutable {
          --running_;
          stream.reset();
          done(*outcome);
          brokers_.drop_abandoned();
          clients_.drop_abandoned();
          begin_next();
        });
  }
}

}  // namespace jackdaw::net
