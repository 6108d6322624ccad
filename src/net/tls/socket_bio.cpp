#include "socket_bio.hpp"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <utility>

#include "jackdaw/base/assert.hpp"
#include "plain_io.hpp"

namespace jackdaw::net {
namespace {

// No room for all of it: OpenSSL keeps the record until it is asked again.
int gather(BIO* bio, socket_end& end, const char* data, int size) {
  const auto bytes = static_cast<std::size_t>(size);
  if (bytes > end.send_buffer.size() - end.gathered) {
    BIO_set_retry_write(bio);
    return -1;
  }
  std::memcpy(end.send_buffer.data() + end.gathered, data, bytes);
  end.gathered += bytes;
  return size;
}

int write_socket(BIO* bio, const char* data, int size) {
  BIO_clear_retry_flags(bio);
  auto& end = *static_cast<socket_end*>(BIO_get_data(bio));
  if (!end.send_buffer.empty()) return gather(bio, end, data, size);
  const iovec part{const_cast<char*>(data), static_cast<std::size_t>(size)};
  auto sent = send_rest(end);
  if (sent.what == io_result::state::some) sent = write_plain(end.fd, {&part, 1}, false);
  if (sent.what == io_result::state::some) return static_cast<int>(sent.bytes);
  if (sent.what == io_result::state::full) BIO_set_retry_write(bio);
  errno = sent.error;
  return -1;
}

constexpr std::size_t ahead_bytes = 64 * 1024;

io_result read_ahead(socket_end& end) {
  if (end.is_drained) return {io_result::state::full};
  if (!end.ahead) end.ahead = std::make_unique_for_overwrite<std::byte[]>(ahead_bytes);
  const auto got = read_plain(end.fd, {end.ahead.get(), ahead_bytes});
  end.is_over = end.is_over || got.what == io_result::state::end;
  end.is_drained = got.is_drained;
  end.ahead_at = 0;
  end.ahead_end = got.bytes;
  return got;
}

// Asks for a retry only if both the buffer and the socket are empty, so a wait for the socket misses nothing.
int read_socket(BIO* bio, char* data, int size) {
  BIO_clear_retry_flags(bio);
  auto& end = *static_cast<socket_end*>(BIO_get_data(bio));
  if (end.ahead_at == end.ahead_end) {
    if (const auto got = read_ahead(end); got.what != io_result::state::some) {
      if (got.what == io_result::state::full) BIO_set_retry_read(bio);
      end.ahead.reset();
      errno = got.error;
      return got.what == io_result::state::end ? 0 : -1;
    }
  }
  const auto given = std::min(static_cast<std::size_t>(size), end.ahead_end - end.ahead_at);
  std::memcpy(data, end.ahead.get() + end.ahead_at, given);
  end.ahead_at += given;
  return static_cast<int>(given);
}

long control_socket(BIO* bio, int command, long, void*) {
  const auto* end = static_cast<socket_end*>(BIO_get_data(bio));
  if (command == BIO_CTRL_EOF) return end->is_over && end->ahead_at == end->ahead_end ? 1 : 0;
  return command == BIO_CTRL_FLUSH ? 1 : 0;
}

const BIO_METHOD* method() {
  static const BIO_METHOD* const made = [] {
    BIO_METHOD* const m = BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "jackdaw's socket");
    if (m == nullptr) return m;
    BIO_meth_set_write(m, write_socket);
    BIO_meth_set_read(m, read_socket);
    BIO_meth_set_ctrl(m, control_socket);
    return m;
  }();
  return made;
}

}  // namespace

BIO* make_socket_bio(socket_end& end) {
  BIO* const bio = method() == nullptr ? nullptr : BIO_new(method());
  if (bio == nullptr) return nullptr;
  BIO_set_data(bio, &end);
  BIO_set_init(bio, 1);
  return bio;
}

io_result send_rest(socket_end& end) {
  if (end.rest.empty()) return {};
  const iovec part{end.rest.data() + end.rest_at, end.rest.size() - end.rest_at};
  const auto sent = write_plain(end.fd, {&part, 1}, false);
  if (sent.what != io_result::state::some) return sent;
  end.rest_at += sent.bytes;
  if (end.rest_at < end.rest.size()) return {io_result::state::full};
  end.rest = buffer();
  return {};
}

io_result send_gathered(socket_end& end) {
  const std::size_t size = std::exchange(end.gathered, 0);
  if (size == 0) return {};
  JD_ASSERT(end.rest.empty(), end.rest.size());
  const iovec part{end.send_buffer.data(), size};
  const auto sent = write_plain(end.fd, {&part, 1}, false);
  if (sent.what == io_result::state::failed || sent.bytes == size) return sent;
  // A socket that takes less than it is given is full.
  end.rest = buffer(size - sent.bytes);
  end.rest_at = 0;
  std::memcpy(end.rest.data(), end.send_buffer.data() + sent.bytes, end.rest.size());
  return {io_result::state::full};
}

}  // namespace jackdaw::net
