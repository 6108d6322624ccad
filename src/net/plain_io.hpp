// Calls on a connected socket that doesn't block, for streams whose bytes go to the kernel as they are.
#pragma once

#include <cstdint>
#include <span>

#include "byte_stream.hpp"

namespace jackdaw::net {

// Lets a read_plain() that returns bytes also report `is_drained`. Has no effect if the socket does not support that.
void enable_drain_reports(int fd) noexcept;

// As byte_stream has them.
io_result read_plain(int fd, mutable_bytes into);
io_result write_plain(int fd, std::span<const iovec> parts, bool more_follows);
io_result write_file_plain(int fd, int file, std::uint64_t position, std::size_t bytes);

}  // namespace jackdaw::net
