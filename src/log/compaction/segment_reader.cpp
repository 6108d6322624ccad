#include "segment_reader.hpp"

#include <algorithm>

#include "jackdaw/log/partition_survey.hpp"

namespace jackdaw::log {

result<void> segment_reader::open(disk& d, const std::string& directory, segment& s, std::uint64_t position) {
  auto opened = s.log_file(d, directory);
  if (!opened) return opened.error();
  file_ = std::move(*opened);
  s.release_files();
  batches_.emplace(*file_, position, s.size_bytes());
  base_ = next_ = s.base();
  end_ = s.end();
  return {};
}

result<const protocol::batch_view*> segment_reader::next() {
  const std::uint64_t start = batches_->next_position();
  auto step = batches_->next();
  if (!step) return step.error();
  if (*step == scan_step::end) return nullptr;
  const auto damaged = [&](const std::string& what) {
    if (const auto is_legacy = is_legacy_message(*file_, start); !is_legacy || !*is_legacy)
      corrupt_at_ = std::min(next_, end_ - 1);
    return fail(errc::corrupt, "the segment with base offset " + std::to_string(base_.value()) +
                                   " is corrupt after offset " + std::to_string(next_.value()) + ": " + what);
  };
  if (*step != scan_step::found) return damaged("incomplete or invalid batch");
  const auto& batch = batches_->batch();
  if (auto sound = batches_->validate(); !sound) return damaged(sound.error().detail);
  if (batch.base_offset() < next_ || batch.last_offset() < batch.base_offset())
    return damaged("offsets are not increasing");
  if (batch.last_offset() >= end_) return damaged("offsets overlap the next segment");
  next_ = batch.next_offset();
  return &batch;
}

}  // namespace jackdaw::log
