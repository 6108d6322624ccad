#include "text_input.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <fstream>
#include <sstream>

#include "jackdaw/base/utf8.hpp"
#include "jackdaw/net/unique_fd.hpp"

namespace jackdaw::cli {

std::string read_bytes(const std::string& path) {
  const net::unique_fd fd(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (!fd) throw failure{exit_status::failed, path + ": " + std::strerror(errno)};
  std::string content;
  char chunk[64 * 1024];
  while (true) {
    const ssize_t got = ::read(fd.get(), chunk, sizeof chunk);
    if (got < 0) throw failure{exit_status::failed, path + ": " + std::strerror(errno)};
    if (got == 0) return content;
    content.append(chunk, static_cast<std::size_t>(got));
  }
}

std::string read_text(const std::string& path, text_encoding legacy) {
  std::ifstream in(path == "-" ? "/dev/stdin" : path, std::ios::binary);
  const bool is_empty = in && in.peek() == std::ifstream::traits_type::eof() && !in.bad();
  std::ostringstream bytes;
  if (!is_empty && !(in && bytes << in.rdbuf()))
    throw failure{exit_status::not_found, "cannot read file '" + path + "'"};
  auto text = decode_text(bytes.view(), legacy);
  if (!text) throw failure{exit_status::usage, path + ": " + text.error().detail};
  return std::move(*text);
}

result<void> record_splitter::add(std::string_view bytes) {
  pending_.erase(0, taken_);
  searched_ -= std::exchange(taken_, 0);
  if (!delimiter_) return decoder_.add(bytes, pending_);
  pending_ += bytes;
  return {};
}

result<void> record_splitter::finish() {
  is_finished_ = true;
  if (delimiter_) return {};
  if (auto finished = decoder_.finish(pending_); !finished) return finished;
  // A \r alone ends lines only in a text that ends so, and has no other line end.
  if (!has_records_ && pending_.ends_with('\r') && pending_.find('\n') == std::string::npos && is_utf8(pending_)) {
    std::ranges::replace(pending_, '\r', '\n');
    searched_ = 0;
  }
  return {};
}

std::optional<std::string_view> record_splitter::next() {
  const std::string_view delimiter = delimiter_ ? std::string_view(*delimiter_) : "\n";
  const auto end = pending_.find(delimiter, searched_);
  const bool is_ended = end != std::string::npos;
  if (!is_ended && (!is_finished_ || taken_ == pending_.size())) {
    searched_ = std::max(taken_, pending_.size() - std::min(pending_.size(), delimiter.size() - 1));
    return std::nullopt;
  }
  auto record = std::string_view(pending_).substr(taken_, end - taken_);
  searched_ = taken_ = is_ended ? end + delimiter.size() : pending_.size();
  has_records_ = true;
  if (!delimiter_ && is_ended && record.ends_with('\r')) record.remove_suffix(1);
  return record;
}

}  // namespace jackdaw::cli
