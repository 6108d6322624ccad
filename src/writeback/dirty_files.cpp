#include "jackdaw/writeback/dirty_files.hpp"

#include <bit>

#include "jackdaw/base/assert.hpp"

namespace jackdaw::writeback {

std::size_t dirty_files::list_of(const dirty_file& f) const noexcept {
  if (f.size() + f.head_start_ >= sizes_.chunk_bytes()) return large;
  return static_cast<std::size_t>(std::bit_width(f.size() / sizes_.unit_bytes / 2));
}

void dirty_files::set_range(dirty_file& f, std::uint64_t begin, std::uint64_t end) {
  JD_ASSERT(begin <= end && (end - begin) % sizes_.unit_bytes == 0, begin, end);
  const auto old_list = list_of(f);
  total_ -= f.size();
  if (old_list != large) small_total_ -= f.size();
  if (begin != f.begin_ || begin == end) f.head_start_ = 0;
  f.begin_ = begin;
  f.end_ = end;
  const auto list = list_of(f);
  total_ += f.size();
  if (list != large) small_total_ += f.size();
  if (f.is_linked() && (list != old_list || f.size() == 0)) lists_[old_list].erase(file_list::s_iterator_to(f));
  if (!f.is_linked() && f.size() != 0) lists_[list].push_back(f);
  if (&f == run_file_ && list != large) run_file_ = nullptr;
}

void dirty_files::written(dirty_file& f, std::uint64_t from, std::uint64_t to) {
  if (f.end_ == 0) {
    constexpr std::uint64_t files_per_step = 4;  // so few chunks are no burst
    constexpr std::uint64_t units_per_step = 7;  // files that are created in a row are often written in a row
    f.begin_ = f.end_ = from;
    f.head_start_ = new_files_++ / files_per_step * units_per_step * sizes_.unit_bytes % sizes_.chunk_bytes();
  }
  set_range(f, from == f.end_ ? f.begin_ : from, to);
}

void dirty_files::truncated(dirty_file& f, std::uint64_t size) {
  const auto end = std::min(f.end_, size - size % sizes_.unit_bytes);
  set_range(f, std::min(f.begin_, end), end);
}

void dirty_files::expedite(dirty_file& f, std::uint64_t position) { syncs_.push_back({&f, position}); }

void dirty_files::synced(dirty_file& f, std::uint64_t position) {
  std::erase_if(syncs_, [&](const waiting_sync& sync) { return sync.file == &f && sync.position == position; });
  set_range(f, f.begin_ + f.unwritten_below(position), f.end_);
}

void dirty_files::forget(dirty_file& f) {
  std::erase_if(syncs_, [&](const waiting_sync& sync) { return sync.file == &f; });
  set_range(f, 0, 0);
}

dirty_file* dirty_files::next_expedited() const {
  const waiting_sync* smallest = nullptr;
  for (const auto& sync : syncs_) {
    if (sync.left() != 0 && (smallest == nullptr || sync.left() < smallest->left())) smallest = &sync;
  }
  return smallest != nullptr ? smallest->file : nullptr;
}

dirty_file* dirty_files::next_due() {
  if (due_bytes() == 0) return nullptr;
  auto list = large;
  while (lists_[list].empty()) --list;
  // Otherwise idle files with a few pages would fill the limit, and leave the active ones only small writes.
  if (list != large && ++small_writes_ % 8 == 0) {
    for (list = 0; lists_[list].empty();) ++list;
  }
  auto& f = lists_[list].front();
  lists_[list].pop_front();
  lists_[list].push_back(f);
  return &f;
}

void dirty_files::begin_run() {
  constexpr std::uint64_t run_chunks = 16;
  auto* expedited = next_expedited();
  is_run_expedited_ = expedited != nullptr && (!is_run_expedited_ || due_bytes() == 0);
  run_file_ = is_run_expedited_ ? expedited : next_due();
  run_left_ = run_chunks * sizes_.chunk_bytes();
}

std::optional<file_range> dirty_files::take(std::uint64_t length_max) {
  if (run_file_ == nullptr || run_left_ == 0) begin_run();
  if (run_file_ == nullptr) return std::nullopt;
  auto& f = *run_file_;
  const auto rest = list_of(f) == large ? (f.size() + f.head_start_) % sizes_.chunk_bytes() : 0;
  const file_range taken{&f, f.begin_, std::min(f.size() - rest, length_max - length_max % sizes_.unit_bytes)};
  run_left_ -= std::min(run_left_, taken.length);
  set_range(f, f.begin_ + taken.length, f.end_);
  return taken;
}

}  // namespace jackdaw::writeback
