// The steps of TLS handshakes that a shard gives to workers: each signature takes milliseconds, and after a network's
// failure all clients come at once. On the shard's thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <utility>

#include "byte_stream.hpp"
#include "jackdaw/base/unique_function.hpp"

namespace jackdaw::net {

class handshake_queue {
 public:
  using run_function = unique_function<void(unique_function<void()> work, unique_function<void()> done)>;
  using done_function = unique_function<void(const io_result&)>;

  // A handshake that has begun goes first, since its client has waited once already; then those of brokers.
  enum class place : std::uint8_t { begun, of_broker, last };

  explicit handshake_queue(run_function run_on_worker) : run_on_worker_(std::move(run_on_worker)) {}

  // A worker calls the stream's greet(). Until `done` is called the owner may let go of the stream, and do nothing else
  // with it.
  void add(const std::shared_ptr<byte_stream>& stream, place where, done_function done);
  // Ends the steps that no worker has yet, as failed.
  void clear();

 private:
  struct step {
    std::weak_ptr<byte_stream> stream;
    done_function done;
  };
  // Handshakes that have not begun.
  struct backlog {
    step take();
    void drop_abandoned();

    std::deque<step> steps;
    bool is_newest_next = false;
  };
  step take_next();
  void begin_next();

  run_function run_on_worker_;
  std::deque<step> begun_;
  backlog brokers_;
  backlog clients_;
  std::size_t running_ = 0;
  int broker_turns_ = 0;  // in a row, while clients waited
};

}  // namespace jackdaw::net
