#include "batch_file.hpp"

#include <algorithm>

#include "jackdaw/protocol/legacy_records.hpp"

namespace jackdaw::migration {

result<batch_file> batch_file::open(log::disk& disk, const std::string& path) {
  auto opened = disk.open(path, log::open_mode::read_existing);
  if (!opened) return opened.error();
  const auto bytes = (*opened)->size();
  if (!bytes) return bytes.error();
  batch_file file;
  file.file_ = std::move(*opened);
  file.size_ = *bytes;
  return file;
}

result<bytes_view> batch_file::read(std::uint64_t position, std::size_t length) {
  constexpr std::size_t read_ahead_bytes = 256 << 10;
  if (position < window_position_ || position + length > window_position_ + window_.size()) {
    window_.resize(std::min<std::uint64_t>(length + read_ahead_bytes, size_ - position));
    window_position_ = position;
    const auto count = file_->read_at(window_, position);
    if (!count) return count.error();
    if (*count != window_.size()) return fail(errc::busy, "a log file shrank while it was read; stop Kafka first");
  }
  return bytes_view(window_).subspan(position - window_position_, length);
}

result<std::optional<protocol::batch_view>> batch_file::batch_at(std::uint64_t position) {
  const std::optional<protocol::batch_view> none;
  if (position + protocol::batch_peek_bytes > size_) return none;
  const auto start = read(position, protocol::batch_peek_bytes);
  if (!start) return start.error();
  const auto length = protocol::peek_batch_size(*start);
  if (!length || *length > size_ - position) return none;
  const auto bytes = read(position, *length);
  if (!bytes) return bytes.error();
  const protocol::batch_view batch(*bytes);
  const bool is_valid = batch.magic() == protocol::batch_magic ? protocol::validate(batch).has_value()
                                                               : protocol::parse_legacy_message(*bytes).has_value();
  return is_valid ? std::optional(batch) : none;
}

result<bool> batch_file::has_batch_after(std::uint64_t position, offset next) {
  while (++position + protocol::batch_header_bytes <= size_) {
    const auto header = read(position, protocol::batch_header_bytes);
    if (!header) return header.error();
    const protocol::batch_view candidate(*header);
    if (candidate.magic() != protocol::batch_magic) continue;
    if (candidate.base_offset() < next || candidate.base_offset() - next > INT32_MAX) continue;
    const auto batch = batch_at(position);
    if (!batch) return batch.error();
    if (batch->has_value()) return true;
  }
  return false;
}

}  // namespace jackdaw::migration
