#include "segment_rewrite.hpp"

#include <algorithm>

#include "jackdaw/base/assert.hpp"

namespace jackdaw::log {

segment_rewrite::segment_rewrite(std::string directory, std::span<segment> sources, std::uint32_t index_interval_bytes)
    : directory_(std::move(directory)), sources_(sources), index_interval_bytes_(index_interval_bytes) {
  JD_ASSERT(!sources_.empty(), directory_);
  for (std::size_t i = 0; i < sources_.size(); ++i) {
    if (sources_[i].size_bytes() != 0) last_with_records_ = i;
  }
}

result<void> segment_rewrite::begin_writing(disk& d) {
  writer_ = std::make_unique<segment_writer>(directory_, sources_.front().base(), sources_.back().created(),
                                             index_interval_bytes_);
  return writer_->create(d);
}

result<bool> segment_rewrite::run_slice(disk& d, retention_filter& judge, std::uint64_t bytes_max,
                                        compaction_job::totals& totals) {
  if (sources_.size() > 1 && !writer_) {
    if (auto begun = begin_writing(d); !begun) return begun.error();
  }
  for (const std::uint64_t stop = totals.read_bytes + bytes_max; totals.read_bytes < stop;) {
    if (stayed_.is_open()) {
      if (auto copied = copy_what_stayed(d, totals.read_bytes); !copied) return copied.error();
      continue;
    }
    if (next_ == sources_.size()) {
      if (auto finished = finish_segment(d, judge, totals); !finished) return finished.error();
      return true;
    }
    if (!reader_.is_open()) {
      if (auto opened = reader_.open(d, directory_, sources_[next_]); !opened) return opened.error();
    }
    auto found = reader_.next();
    if (!found) return found.error();
    if (*found == nullptr) {
      reader_.close();
      ++next_;
      continue;
    }
    const batch_view& batch = **found;
    totals.read_bytes += batch.size_bytes();
    const bool is_last = next_ == last_with_records_ && reader_.next_position() == sources_[next_].size_bytes();
    const auto fate = judge.judge(batch, is_last);
    if (!fate) return fate.error();
    if (auto taken = take_batch(d, batch, *fate, judge.changed()); !taken) return taken.error();
  }
  return false;
}

result<void> segment_rewrite::take_batch(disk& d, const batch_view& batch, batch_fate fate, bytes_view changed) {
  if (writer_) {
    if (fate == batch_fate::goes) return {};
    return writer_->add(d, fate == batch_fate::stays ? batch : batch_view(changed));
  }
  if (fate == batch_fate::stays) return {};
  if (auto begun = begin_writing(d); !begun) return begun;
  stayed_to_ = reader_.position();
  if (fate == batch_fate::changes) waiting_ = changed;
  return stayed_.open(d, directory_, sources_[next_]);
}

result<void> segment_rewrite::copy_what_stayed(disk& d, std::uint64_t& read_bytes) {
  if (stayed_.next_position() < stayed_to_) {
    auto found = stayed_.next();
    if (!found) return found.error();
    if (*found == nullptr) return fail(errc::not_found, directory_ + ": a segment was truncated unexpectedly");
    read_bytes += (*found)->size_bytes();
    return writer_->add(d, **found);
  }
  stayed_.close();
  if (waiting_.empty()) return {};
  return writer_->add(d, batch_view(std::exchange(waiting_, {})));
}

result<void> segment_rewrite::finish_segment(disk& d, retention_filter& judge, compaction_job::totals& totals) {
  auto aborted = judge.take_aborted();
  for (segment& s : sources_) s.release_files();
  if (!writer_) return {};
  const bool has_txn_index =
      std::any_of(sources_.begin(), sources_.end(), [](const segment& s) { return s.has_txn_index(); });
  totals.written_bytes += writer_->size_bytes();
  for (const segment& s : sources_) totals.size_before_bytes += s.size_bytes();
  totals.size_after_bytes += writer_->size_bytes();
  return writer_->finish_segment(d, sources_.back().end(), std::move(aborted), has_txn_index);
}

}  // namespace jackdaw::log
