// The requests for one destination, from when they are queued until their responses arrive. The queue outlives a
// connection, so requests can wait while its owner tries several addresses.
#pragma once

#include <sys/uio.h>

#include <cstdint>
#include <deque>
#include <memory>
#include <span>
#include <vector>

#include "jackdaw/base/buffer.hpp"
#include "jackdaw/base/unique_function.hpp"
#include "peer_identity.hpp"

namespace jackdaw::net {

// A frame starts with its size. A call is a request that has a response, and is sent once its first byte is written.
class request_queue {
 public:
  using done_function = unique_function<void(result<std::shared_ptr<buffer>>)>;

  void send(std::vector<std::byte> frame) { push(std::move(frame), false); }
  // Ahead of the queued frames, none of which may be partly written.
  void send_first(std::vector<std::byte> frame);
  // Assigns the correlation ID, which is never 0.
  void call(std::vector<std::byte> frame, done_function done);

  bool has_frames() const noexcept { return !frames_.empty(); }
  std::size_t frame_bytes() const noexcept { return frame_bytes_; }
  std::size_t call_count() const noexcept { return calls_.size(); }
  bool has_sent_calls() const noexcept { return calls_sent_ != 0; }
  std::int32_t oldest_call_id() const noexcept { return calls_.front().correlation_id; }
  // After a failure: the owner drops the frames, and fails each call.
  void drop_frames() noexcept;
  done_function take_oldest_call() { return take_call(0); }

 private:
  friend class outbound_connection;
  struct queued_frame {
    std::vector<std::byte> bytes;
    bool is_call = false;
  };
  struct pending_call {
    std::int32_t correlation_id = 0;
    done_function done;
  };

  void push(std::vector<std::byte> frame, bool is_call);
  void pop();
  done_function take_call(std::size_t index);
  bool is_between_frames() const noexcept { return front_written_ == 0; }
  // Returns how many of `parts` it has filled with unwritten bytes. Stops at a call that the peer does not support.
  std::size_t gather(std::span<iovec> parts, const peer_versions& versions);
  void consume(std::size_t written);
  // Removes the call at which gather() returned 0.
  done_function take_unsupported_call();
  // Empty unless a sent call has this ID. With `in_order`, it must be the oldest.
  done_function take_sent_call(std::int32_t id, bool in_order);

  std::deque<queued_frame> frames_;
  std::size_t frame_bytes_ = 0;
  std::size_t front_written_ = 0;
  std::deque<pending_call> calls_;
  std::size_t calls_sent_ = 0;  // the first ones of calls_
  std::int32_t last_correlation_id_ = 0;
};

}  // namespace jackdaw::net
