#include "handshake_queue.hpp"

#include <cerrno>
#include <iterator>

namespace jackdaw::net {
namespace {

// Enough to keep a worker busy. The other steps wait here, where those of closed connections cost nothing, and where
// logins don't wait behind them.
constexpr std::size_t running_max = 2;
constexpr io_result given_up{io_result::state::failed, ECONNABORTED};

}  // namespace

void handshake_queue::add(const std::shared_ptr<byte_stream>& stream, place where, done_function done) {
  auto& line = where == place::last ? waiting_ : ahead_;
  line.insert(where == place::begun ? line.begin() : line.end(), step{stream, std::move(done)});
  begin_next();
}

void handshake_queue::clear() {
  for (auto* line : {&ahead_, &waiting_}) {
    for (auto& one : std::exchange(*line, {})) one.done(given_up);
  }
}

// A queue that is longer than the clients' timeout has only abandoned connections at its front, and their retries keep
// it that long. Every other turn therefore goes to the newest client.
handshake_queue::step handshake_queue::take_next() {
  const bool is_client = ahead_.empty();
  auto& line = is_client ? waiting_ : ahead_;
  const auto chosen = is_client && is_newest_next_ ? std::prev(line.end()) : line.begin();
  auto next = std::move(*chosen);
  line.erase(chosen);
  if (is_client && !next.stream.expired()) is_newest_next_ = !is_newest_next_;
  return next;
}

void handshake_queue::begin_next() {
  while (running_ < running_max && !(ahead_.empty() && waiting_.empty())) {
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
          begin_next();
        });
  }
}

}  // namespace jackdaw::net
