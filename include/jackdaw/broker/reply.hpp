// What goes back on a connection: bytes in memory with slices of segment files between them.
#pragma once

#include <cstdint>
#include <cstring>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "jackdaw/base/buffer.hpp"
#include "jackdaw/base/endian.hpp"
#include "jackdaw/base/time.hpp"
#include "jackdaw/base/unique_function.hpp"
#include "jackdaw/log/disk.hpp"

namespace jackdaw::broker {

// `size` bytes of `file` from `position`; the file keeps them until the last reference goes, even when the log
// has deleted it by name.
struct file_slice {
  std::shared_ptr<log::file> file;
  std::uint64_t position = 0;
  std::uint32_t size = 0;
};

// A slice that is sent after the first `at` bytes of the reply's memory.
struct reply_slice {
  std::size_t at = 0;
  file_slice slice;
};

// The request whose times an answer counts for; see late_answer.
struct answer_mark {
  static constexpr std::uint16_t untold = UINT16_MAX;
  time_point arrived{};  // the request
  std::uint16_t row = untold;
};

// An answer that was sent in a later batch of events than the one in which it was ready: earlier requests of its
// connection weren't answered yet, or the peer didn't take it.
struct late_answer {
  answer_mark about;
  time_point ready;
  time_point next;  // nothing was left before it
  time_point left;
};

struct reply {
  enum class action {
    send,
    skip,      // no answer (acks=0): the request's turn passes
    let_pass,  // answers of later requests may go first; this one's comes by a second call of the sink
    release,   // the request has freed `released_bytes`; its response comes by a second call of the sink
    close,     // close the connection once earlier replies and `bytes` are sent; `reason` goes to the log
  };
  action what = action::send;
  std::uint32_t released_bytes = 0;
  buffer bytes;                     // starts with the 4-byte size of the whole frame, slices included
  std::vector<reply_slice> slices;  // `at` ascending
  // The connection isn't read from for this long, beginning now: the client has used up a quota (KIP-219).
  duration mute_for{};
  // The client has logged in: the limits for clients without a login don't hold for it.
  bool admits = false;
  // The peer is a node of this cluster. Its messages may have any size, because it cannot split a metadata log entry.
  bool is_from_node = false;
  // The next frame is a SASL token without a request header, so it may be empty.
  bool expects_token = false;
  answer_mark about{};
  std::string reason;

  std::size_t size_bytes() const noexcept {
    std::size_t size = bytes.size();
    for (const auto& s : slices) size += s.slice.size;
    return size;
  }
  static reply nothing() {
    reply r;
    r.what = action::skip;
    return r;
  }
  static reply others_first() {
    reply r;
    r.what = action::let_pass;
    return r;
  }
  static reply frame_released(std::size_t size) {
    reply r;
    r.what = action::release;
    r.released_bytes = static_cast<std::uint32_t>(size);
    return r;
  }
  static reply close_connection(std::string why) {
    reply r;
    r.what = action::close;
    r.reason = std::move(why);
    return r;
  }
  // The same for a connection of another node, which is told why, too: an operator looks into the log of the node that
  // doesn't get in.
  static reply refuse_node(std::string why) {
    reply r = close_connection(std::move(why));
    r.bytes = buffer(2 * sizeof(std::int32_t) + r.reason.size());
    store_be(r.bytes.data(), static_cast<std::int32_t>(sizeof(std::int32_t) + r.reason.size()));
    store_be(r.bytes.data() + sizeof(std::int32_t), refusal_id);
    std::memcpy(r.bytes.data() + 2 * sizeof(std::int32_t), r.reason.data(), r.reason.size());
    return r;
  }
  // In place of a request's correlation id: what follows is the text of a refusal.
  static constexpr std::int32_t refusal_id = -20000;
};

// Called exactly once, on the shard that took the request, now or later; never after shard::close_connection. Before
// that call it may be called once with reply::others_first(), by requests of nodes, which tell answers apart by their
// correlation ids, or once with reply::frame_released().
using reply_sink = unique_function<void(reply)>;

}  // namespace jackdaw::broker
