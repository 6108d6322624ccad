#include "segment_writer.hpp"

#include "jackdaw/base/assert.hpp"
#include "swap_names.hpp"
#include "txn_index.hpp"

namespace jackdaw::log {

namespace {

constexpr std::size_t bytes_at_once = 1024 * 1024;
// So many bytes are written between syncs: the syncs of other files then needn't wait long for them.
constexpr std::uint64_t bytes_before_sync = 16 * 1024 * 1024;

}  // namespace

segment_writer::segment_writer(std::string directory, offset base, timestamp_ms created,
                               std::uint32_t index_interval_bytes)
    : directory_(std::move(directory)), index_interval_bytes_(index_interval_bytes), out_(base, created) {
  out_.write_beside();
}

result<void> segment_writer::create(disk& d) { return out_.create(d, directory_); }

result<void> segment_writer::add(disk& d, const protocol::batch_view& batch) {
  out_.note_batch(
      {batch.base_offset(), batch.last_offset(), static_cast<std::uint32_t>(batch.size_bytes()), batch.max_timestamp()},
      index_interval_bytes_);
  if (unwritten_.size() + batch.size_bytes() >= bytes_at_once) return flush(d, batch.bytes());
  unwritten_.insert(unwritten_.end(), batch.bytes().begin(), batch.bytes().end());
  return {};
}

// Writes `last` after the buffered bytes. It can be a large batch, which must not be copied.
result<void> segment_writer::flush(disk& d, bytes_view last) {
  const std::uint64_t size = unwritten_.size() + last.size();
  JD_ASSERT(out_.size_bytes() >= size, out_.size_bytes(), size);
  const bytes_view parts[] = {unwritten_, last};
  auto& log = *out_.open_log_file();
  if (auto written = log.write_at(parts, out_.size_bytes() - size); !written) return written;
  unsynced_bytes_ += size;
  unwritten_.clear();
  if (out_.wants_index_write()) {
    if (auto written = out_.write_index(d, directory_); !written) return written;
  }
  if (unsynced_bytes_ < bytes_before_sync) return {};
  unsynced_bytes_ = 0;
  return log.sync();
}

result<void> segment_writer::finish_segment(disk& d, offset end, std::vector<aborted_transaction> aborted,
                                            bool has_txn_index) {
  if (auto flushed = flush(d, {}); !flushed) return flushed;
  if (auto finished = out_.finish_index(d, directory_); !finished) return finished;
  if (has_txn_index) {
    if (auto written = txn_index(d, directory_, out_.base(), cleaned_suffix).write(aborted); !written) return written;
    out_.set_has_txn_index(aborted.empty() ? out_.base() : aborted.back().last_offset);
  }
  out_.set_own_aborted(std::move(aborted));
  for (const auto& index : out_.index_files()) {
    if (auto synced = index->sync(); !synced) return synced;
  }
  out_.set_end(end);
  return out_.open_log_file()->sync();
}

}  // namespace jackdaw::log
