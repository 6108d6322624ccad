// Makes one segment of one or several, a piece at a time. A segment in which nothing changes isn't written again.
#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "jackdaw/log/compaction.hpp"
#include "retention_filter.hpp"
#include "segment_reader.hpp"
#include "segment_writer.hpp"

namespace jackdaw::log {

class segment_rewrite {
 public:
  // `sources` outlives it.
  segment_rewrite(std::string directory, std::span<segment> sources, std::uint32_t index_interval_bytes);

  std::span<segment> sources() const noexcept { return sources_; }
  // True at the end.
  result<bool> run_slice(disk& d, retention_filter& judge, std::uint64_t bytes_max, compaction_job::totals& totals);
  // After the end: whether there is a new segment.
  bool has_changed() const noexcept { return writer_ != nullptr; }
  offset corrupt_at() const noexcept { return reader_.corrupt_at(); }
  segment take() { return writer_->take(); }

 private:
  using batch_view = protocol::batch_view;

  result<void> begin_writing(disk& d);
  result<void> take_batch(disk& d, const batch_view& batch, batch_fate fate, bytes_view changed);
  result<void> copy_what_stayed(disk& d, std::uint64_t& read_bytes);
  result<void> finish_segment(disk& d, retention_filter& judge, compaction_job::totals& totals);

  std::string directory_;
  std::span<segment> sources_;
  std::uint32_t index_interval_bytes_;
  std::size_t last_with_records_ = 0;
  std::size_t next_ = 0;  // of sources_
  segment_reader reader_;
  std::unique_ptr<segment_writer> writer_;
  // The batches before the first changed one weren't written yet: they are copied, while the changed one waits.
  segment_reader stayed_;
  std::uint64_t stayed_to_ = 0;
  bytes_view waiting_;  // in the filter, which gets no other batch meanwhile
};

}  // namespace jackdaw::log
