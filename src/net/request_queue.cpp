#include "request_queue.hpp"

#include <algorithm>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/base/endian.hpp"

namespace jackdaw::net {

void request_queue::call(std::vector<std::byte> frame, done_function done) {
  constexpr std::size_t id_at = 8;  // after the size, the API key and the version
  JD_ASSERT(frame.size() >= id_at + sizeof last_correlation_id_, frame.size());
  last_correlation_id_ = last_correlation_id_ == INT32_MAX ? 1 : last_correlation_id_ + 1;
  store_be(frame.data() + id_at, last_correlation_id_);
  calls_.push_back({last_correlation_id_, std::move(done)});
  push(std::move(frame), true);
}

void request_queue::send_first(std::vector<std::byte> frame) {
  JD_ASSERT(is_between_frames(), front_written_);
  frame_bytes_ += frame.size();
  frames_.push_front({std::move(frame), false});
}

void request_queue::push(std::vector<std::byte> frame, bool is_call) {
  frame_bytes_ += frame.size();
  frames_.push_back({std::move(frame), is_call});
}

void request_queue::pop() {
  frame_bytes_ -= frames_.front().bytes.size();
  front_written_ = 0;
  frames_.pop_front();
}

void request_queue::drop_frames() noexcept {
  frames_.clear();
  frame_bytes_ = front_written_ = 0;
}

std::size_t request_queue::gather(std::span<iovec> parts, const peer_versions& versions) {
  std::size_t count = 0;
  std::size_t skip = front_written_;
  for (auto it = frames_.begin(); it != frames_.end() && count < parts.size(); ++it, skip = 0) {
    if (it->is_call && !versions.supports(it->bytes)) break;
    parts[count++] = {it->bytes.data() + skip, it->bytes.size() - skip};
  }
  return count;
}

void request_queue::consume(std::size_t written) {
  while (written != 0) {
    const auto& front = frames_.front();
    if (front_written_ == 0 && front.is_call) ++calls_sent_;
    const std::size_t step = std::min(written, front.bytes.size() - front_written_);
    written -= step;
    front_written_ += step;
    if (front_written_ == front.bytes.size()) pop();
  }
}

request_queue::done_function request_queue::take_call(std::size_t index) {
  auto done = std::move(calls_[index].done);
  calls_.erase(calls_.begin() + static_cast<std::ptrdiff_t>(index));
  if (index < calls_sent_) --calls_sent_;
  return done;
}

request_queue::done_function request_queue::take_unsupported_call() {
  pop();
  return take_call(calls_sent_);
}

request_queue::done_function request_queue::take_sent_call(std::int32_t id, bool in_order) {
  const auto count = in_order ? std::min<std::size_t>(calls_sent_, 1) : calls_sent_;
  const auto last = calls_.begin() + static_cast<std::ptrdiff_t>(count);
  const auto found = std::find_if(calls_.begin(), last, [id](const auto& c) { return c.correlation_id == id; });
  return found == last ? done_function() : take_call(static_cast<std::size_t>(found - calls_.begin()));
}

}  // namespace jackdaw::net
