#include "log_end_offsets.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstring>
#include <utility>

#include "jackdaw/base/crc32c.hpp"

namespace jackdaw::broker {
namespace {

// In native byte order, because the file never leaves its machine. The first entry has only the file's identity, as its
// `end`. Any other entry is free if its `end` is 0.
struct stored_entry {
  std::int64_t end;
  std::uint64_t topic_high;
  std::uint64_t topic_low;
  std::int64_t partition;
};

constexpr std::uint32_t entries_per_page = 128;
constexpr std::size_t page_bytes = entries_per_page * sizeof(stored_entry);
constexpr std::uint64_t mapped_bytes = 64 << 20;  // two million logs; further ones need a system call per append

std::uint64_t position_of(log_end_offsets::entry at) { return static_cast<std::uint64_t>(at) * sizeof(stored_entry); }

stored_entry entry_in(bytes_view content, log_end_offsets::entry at) {
  stored_entry out{};
  std::memcpy(&out, content.data() + position_of(at), sizeof out);
  return out;
}

}  // namespace

log_end_offsets::log_end_offsets(log::disk& d, std::string directory)
    : disk_(d), directory_(std::move(directory)), path_(directory_ + "/log-end-offsets") {
  const auto content = log::read_whole(disk_, path_);
  was_valid_ = content && !content->empty() && content->size() % page_bytes == 0 &&
               !disk_.mount_id(directory_).empty() && entry_in(*content, entry::none).end == identity();
  if (!was_valid_) return;
  size_ = static_cast<std::uint32_t>(content->size() / sizeof(stored_entry));
  for (std::uint32_t i = size_ - 1; i > 0; --i) {
    const auto found = entry_in(*content, entry{i});
    const partition_key key{{found.topic_high, found.topic_low},
                            partition_id{static_cast<std::int32_t>(found.partition)}};
    if (found.end == 0 || !entries_.emplace(key, entry{i}).second) free_.push_back(entry{i});
  }
}

// A copy of the file has another birth ID, and may have been taken before the last appends.
std::int64_t log_end_offsets::identity() const {
  const std::string text = "0 " + disk_.mount_id(directory_) + ' ' + disk_.birth_id(path_);
  return std::int64_t{crc32c(as_bytes(text))} + 1;
}

void log_end_offsets::start() {
  is_valid_ = true;
  if (!was_valid_) static_cast<void>(disk_.remove(path_));
  auto opened = disk_.open_mapped(path_, mapped_bytes);
  if (!opened) return invalidate();
  file_ = std::move(*opened);
  if (!was_valid_ && !(file_->truncate(0) && grow() && file_->store(identity(), 0))) invalidate();
}

offset log_end_offsets::find(const partition_key& key) const {
  const std::lock_guard lock(mutex_);
  const auto found = entries_.find(key);
  if (found == entries_.end()) return offset{0};
  std::int64_t end = 0;
  const auto bytes = std::as_writable_bytes(std::span(&end, 1));
  const auto size = file_ != nullptr ? file_->read_at(bytes, position_of(found->second)) : std::size_t{0};
  return offset{size && *size == sizeof end ? end : INT64_MAX};  // an unknown end may be beyond the log's
}

void log_end_offsets::set(entry& at, const partition_key& key, offset end) {
  if (at == entry::none) {
    at = find_or_add(key, end);
    if (at == entry::none) return;
  }
  if (!file_->store(end.value(), position_of(at))) invalidate();
}

log_end_offsets::entry log_end_offsets::find_or_add(const partition_key& key, offset end) {
  if (!is_valid_) return entry::none;
  const std::lock_guard lock(mutex_);
  if (const auto found = entries_.find(key); found != entries_.end()) return found->second;
  if (end == offset{0}) return entry::none;
  const stored_entry stored{0, key.topic_id.high, key.topic_id.low, key.partition.value()};
  const bytes_view parts[] = {std::as_bytes(std::span(&stored, 1))};
  if ((free_.empty() && !grow()) || !file_->write_at(parts, position_of(free_.back()))) {
    invalidate();
    return entry::none;
  }
  const entry at = entries_[key] = free_.back();
  free_.pop_back();
  return at;
}

// Writes the page, so that a full disk fails here and not in a later store.
bool log_end_offsets::grow() {
  static constexpr std::array<std::byte, page_bytes> zeros{};
  const bytes_view parts[] = {zeros};
  if (!file_->write_at(parts, position_of(entry{size_}))) return false;
  const auto first = std::max(size_, 1U);
  size_ += entries_per_page;
  for (auto i = size_; i > first; --i) free_.push_back(entry{i - 1});
  return true;
}

void log_end_offsets::erase(const partition_key& key) {
  const std::lock_guard lock(mutex_);
  if (const auto erased = entries_.extract(key)) release(erased.mapped());
}

void log_end_offsets::erase_if(const std::function<bool(const partition_key&)>& is_removed) {
  const std::lock_guard lock(mutex_);
  std::erase_if(entries_, [&](const auto& e) {
    if (!is_removed(e.first)) return false;
    release(e.second);
    return true;
  });
}

void log_end_offsets::release(entry at) {
  if (file_ == nullptr || !file_->store(0, position_of(at))) invalidate();
  free_.push_back(at);
}

void log_end_offsets::invalidate() {
  if (is_valid_.exchange(false) && !disk_.remove(path_) && file_ != nullptr) file_->store(0, 0);
}

}  // namespace jackdaw::broker
