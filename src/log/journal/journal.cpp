#include "jackdaw/log/journal.hpp"

#include <algorithm>
#include <new>

#include "jackdaw/log/journal_format.hpp"

namespace jackdaw::log {
namespace {

constexpr std::uint64_t journal_kib = 1024;
constexpr std::uint64_t journal_mib = 1024 * journal_kib;
constexpr std::uint64_t first_journal_file_bytes = 256 * journal_kib;
constexpr std::uint64_t journal_files_min = 8;

}  // namespace

// The reserve is well above that of the metadata log (partition.cpp).
journal_sizes::journal_sizes(std::uint64_t configured_max, std::uint64_t volume_bytes) noexcept
    : max_(std::min(configured_max, volume_bytes / 50)), reserve_(std::min(volume_bytes / 25, 4096 * journal_mib)) {}

// Files grow with the journal, so that a node with few writes has few zeros to write.
std::uint64_t journal_sizes::next_file(std::uint64_t bytes) const noexcept {
  const auto size =
      std::min(std::clamp(bytes / 4, first_journal_file_bytes, 8 * journal_mib), max_ / journal_files_min);
  const auto pages = size / journal_page_bytes;
  return pages < 2 || bytes + size > max_ ? 0 : pages * journal_page_bytes;
}

bool journal_sizes::leaves_reserve(std::uint64_t file_bytes, std::uint64_t free_bytes) const noexcept {
  return free_bytes >= reserve_ + file_bytes;
}

// On a cloud volume, the three writes of a segment sync cost as much as 128 KiB.
std::uint32_t journal_sizes::range_limit() const noexcept { return static_cast<std::uint32_t>(next_file(0) / 2); }

// Each sync should free much more than it costs. The rest of the journal takes the writes while checkpoints catch up.
std::uint64_t journal_sizes::checkpoint_distance(std::size_t logs) const noexcept {
  return std::min(std::max<std::uint64_t>(logs, 32) * journal_mib, max_ / 8 * 5);
}

void journal::aligned_delete::operator()(std::byte* bytes) const noexcept {
  ::operator delete(bytes, std::align_val_t{journal_page_bytes});
}

journal::aligned_bytes journal::allocate(std::size_t size) {
  return aligned_bytes(static_cast<std::byte*>(::operator new(size, std::align_val_t{journal_page_bytes})));
}

journal::journal(disk& d, std::string directory, std::uint32_t salt, std::uint64_t max_bytes)
    : disk_(d), directory_(std::move(directory)), salt_(salt), max_bytes_(max_bytes) {
  const auto shared = shared_.lock();
  shared->pin = std::make_shared<const std::uint64_t>(0);
  shared->used.push_back({{}, shared->pin});
}

// In order, because a pin also stands for all later files.
void journal::shared_state::reclaim() {
  for (; used.front().pin.expired(); used.pop_front()) {
    if (used.front().file.path.empty()) continue;
    free_bytes += used.front().file.size_bytes;
    free.push_back(std::move(used.front().file));
  }
}

journal::status journal::current() {
  const auto shared = shared_.lock();
  shared->reclaim();
  status out{{}, shared->sizes.value_or(journal_sizes{}), *shared->pin, shared->size_bytes};
  out.has_free_file = !shared->free.empty();
  if (shared->has_room || out.has_free_file) out.pin = shared->pin;
  out.needs_file = shared->sizes ? shared->free_bytes < 2 * out.sizes.next_file(shared->size_bytes) : max_bytes_ != 0;
  return out;
}

result<void> journal::add_file() {
  const auto total = disk_.total_bytes(directory_);
  const auto free = total ? disk_.free_bytes(directory_) : total.error();
  if (!free) return free.error();
  const journal_sizes sizes(max_bytes_, *total);
  shared_.lock()->sizes = sizes;
  const auto size = sizes.next_file(shared_.lock()->size_bytes);
  if (size == 0) return {};
  if (!sizes.leaves_reserve(size, *free))
    return fail(errc::no_space, "the volume of " + directory_ + " is almost full");
  auto path = directory_ + '/' + journal_file_name(salt_, ++files_created_);
  if (disk_.exists(path)) return {};  // an earlier run had the same salt
  if (auto filled = fill(path, size); !filled) {
    static_cast<void>(disk_.remove(path));
    return filled;
  }
  const auto shared = shared_.lock();
  shared->size_bytes += size;
  shared->free_bytes += size;
  shared->free.push_back({std::move(path), size});
  return {};
}

// In small writes, which delay the journal's own writes only briefly.
result<void> journal::fill(const std::string& path, std::uint64_t size) {
  const auto opened = disk_.open_direct(path);
  if (!opened) return opened.error();
  const auto step = std::min(size, first_journal_file_bytes);
  const auto zeros = allocate(step);
  std::fill_n(zeros.get(), step, std::byte{0});
  for (std::uint64_t at = 0; at < size; at += step) {
    const bytes_view part(zeros.get(), std::min(step, size - at));
    if (auto written = (*opened)->write_at({&part, 1}, at); !written) return written;
  }
  if (auto synced = (*opened)->sync(); !synced) return synced;
  return disk_.sync_directory(directory_);
}

result<void> journal::write(std::span<journal_range* const> ranges) {
  const auto bytes_of = [](const journal_range* range) { return journal_entry_header_bytes + range->size_bytes; };
  while (!ranges.empty()) {
    const auto room = std::min<std::uint64_t>(left_, journal_block_bytes_max);
    std::size_t count = 0;
    for (auto size = journal_block_header_bytes; count < ranges.size(); ++count) {
      size += bytes_of(ranges[count]);
      if (size > room) break;
    }
    if (auto done = count == 0 ? switch_file() : write_block(ranges.first(count)); !done) return done;
    ranges = ranges.subspan(count);
  }
  return {};
}

result<void> journal::switch_file() {
  journal_file next;
  file_.reset();
  left_ = position_ = 0;
  {
    const auto shared = shared_.lock();
    shared->reclaim();
    shared->has_room = !shared->free.empty();
    if (!shared->has_room) return fail(errc::busy, "the journal of " + directory_ + " is full");
    next = std::move(shared->free.front());
    shared->free.pop_front();
    shared->free_bytes -= next.size_bytes;
    shared->pin = std::make_shared<const std::uint64_t>(*shared->pin + shared->used.back().file.size_bytes);
    shared->used.push_back({next, shared->pin});
  }
  // A file that was deleted must not be created again, because its name would not be durable.
  const auto size = disk_.file_size(next.path);
  auto opened = size ? disk_.open_direct(next.path) : size.error();
  if (!opened) return retire_file(opened.error());
  file_ = std::move(*opened);
  left_ = next.size_bytes;
  return {};
}

result<void> journal::write_block(std::span<journal_range* const> ranges) {
  if (!block_) block_ = allocate(journal_block_bytes_max);
  std::vector<journal_range*> copied;
  auto size = journal_block_header_bytes;
  for (auto* range : ranges) {
    const mutable_bytes batches(block_.get() + size + journal_entry_header_bytes, range->size_bytes);
    const journal_entry entry{range->log, range->first.at, range->first.previous_crc, batches};
    // The log may have been truncated since, or a failed writeback may have dropped its pages.
    const auto read = range->segment->read_at(batches, range->first.position);
    if (!read || *read != batches.size() || end_of_batches(entry) != range->end) continue;
    encode_journal_entry_header(block_.get() + size, entry);
    size += journal_entry_header_bytes + batches.size();
    copied.push_back(range);
  }
  if (copied.empty()) return {};
  seal_journal_block({block_.get(), size}, ++sequence_, salt_);
  const bytes_view block(block_.get(), padded_to_journal_pages(size));
  std::fill_n(block_.get() + size, block.size() - size, std::byte{0});
  auto done = file_->write_at({&block, 1}, position_);
  if (done) done = file_->sync();
  if (!done) return retire_file(done.error());
  position_ += block.size();
  left_ -= block.size();
  for (auto* range : copied) range->is_durable = true;
  return {};
}

// Its earlier blocks may still be needed, so it stays until the next clean shutdown, and counts for the size limit.
error journal::retire_file(error why) {
  file_.reset();
  left_ = 0;
  const auto shared = shared_.lock();
  shared->used.back().file.path.clear();
  shared->has_room = false;
  return why;
}

}  // namespace jackdaw::log
