#include "salvaging_reader.hpp"

#include <algorithm>

#include "jackdaw/base/assert.hpp"

namespace jackdaw::log {
namespace {

constexpr std::uint64_t salvage_step_bytes = 1 << 20;
constexpr std::uint64_t salvage_page_bytes = 4096;
// Each failure can take seconds.
constexpr std::size_t failed_pages_max = 1024;

}  // namespace

result<bytes_view> salvaging_reader::read(std::uint64_t position, std::uint64_t size) {
  JD_ASSERT(position + size <= end_, position, size, end_);
  if (position < position_ || position + size > position_ + buffer_.size()) {
    position_ = position;
    buffer_.assign(std::min(std::max(size, salvage_step_bytes), end_ - position), std::byte{0});
    const auto whole = file_->read_at(buffer_, position_);
    if (!whole && whole.error().code != errc::io) return whole.error();
    if (const auto salvaged = whole ? result<void>() : read_pages(); !salvaged) return salvaged.error();
  }
  return bytes_view(buffer_).subspan(position - position_, size);
}

result<void> salvaging_reader::read_pages() {
  for (std::uint64_t done = 0; done < buffer_.size();) {
    const std::uint64_t at = position_ + done;
    const auto size = std::min<std::uint64_t>(salvage_page_bytes - at % salvage_page_bytes, buffer_.size() - done);
    const auto page = mutable_bytes(buffer_).subspan(done, size);
    done += size;
    if (!failed_pages_.contains(at / salvage_page_bytes) && file_->read_at(page, at)) continue;
    std::ranges::fill(page, std::byte{0});
    failed_pages_.insert(at / salvage_page_bytes);
    if (failed_pages_.size() > failed_pages_max) return fail(errc::io, "too many pages of the segment are unreadable");
  }
  return {};
}

bool salvaging_reader::has_failed_in(std::uint64_t position, std::uint64_t size) const noexcept {
  const auto page = failed_pages_.lower_bound(position / salvage_page_bytes);
  return page != failed_pages_.end() && *page * salvage_page_bytes < position + size;
}

}  // namespace jackdaw::log
