#include "jackdaw/log/retry_check.hpp"

#include <algorithm>
#include <utility>

#include "log_state.hpp"

namespace jackdaw::log {
namespace {

bool are_equal_bytes(const std::optional<bytes_view>& a, const std::optional<bytes_view>& b) {
  return a && b ? as_text(*a) == as_text(*b) : a.has_value() == b.has_value();
}

// Ignores timestamps, because KafkaJS sets them again for each attempt.
bool are_equal_records(const protocol::record_view& a, const protocol::record_view& b) {
  const auto are_equal_headers = [](const protocol::record_header& x, const protocol::record_header& y) {
    return x.key == y.key && are_equal_bytes(x.value, y.value);
  };
  return are_equal_bytes(a.key, b.key) && are_equal_bytes(a.value, b.value) && a.headers.size() == b.headers.size() &&
         std::equal(a.headers.begin(), a.headers.end(), b.headers.begin(), are_equal_headers);
}

// Compaction and dead-letter policies remove records from `stored`, but keep the offsets of the others.
// If `sent` is unreadable, the result is irrelevant, because the append rejects it.
result<bool> has_only_records_of(const protocol::batch_view& stored, const protocol::batch_view& sent) {
  protocol::record_reader stored_records;
  protocol::record_reader sent_records;
  if (auto opened = stored_records.open(stored); !opened) return opened.error();
  if (!sent_records.open(sent)) return false;
  const bool is_whole = stored.record_count() == sent.record_count();
  protocol::record_view kept;
  protocol::record_view record;
  for (std::int32_t index = -1;;) {
    const auto has_next = stored_records.next(kept);
    if (!has_next) return has_next.error();
    if (!*has_next) return true;
    const auto position = is_whole ? index + 1 : kept.offset_delta;
    for (; index < position; ++index) {
      const auto is_read = sent_records.next(record);
      if (!is_read || !*is_read) return false;
    }
    if (!are_equal_records(kept, record)) return false;
  }
}

}  // namespace

bool retry_check::is_needed(const partition_log& log, bytes_view records) {
  return log.state_ && !log.state_->producers.batches_with_sequences_of(protocol::batch_view(records)).empty();
}

retry_check::retry_check(partition_log& log, bytes_view records) : records_(records) {
  for (const offset last : log.state_->producers.batches_with_sequences_of(protocol::batch_view(records)))
    candidates_.push_back({last, log.read_checked(last, 1, last + 1, true)});
}

void retry_check::run() {
  for (auto& stored : std::exchange(candidates_, {})) {
    const auto equal = is_equal(stored);
    if (!equal) {
      original_ = equal.error();
    } else if (*equal) {
      original_ = stored.last_offset;
      return;
    }
  }
}

result<bool> retry_check::is_equal(candidate& stored) const {
  if (!stored.read && stored.read.error().code == errc::out_of_range) return true;
  if (!stored.read) return stored.read.error();
  const auto slice = stored.read->cold ? stored.read->cold->run() : result<read_slice>(stored.read->slice);
  if (!slice) return slice.error();
  if (slice->empty() && slice->damaged_at != no_offset) return fail(errc::corrupt, "the stored batch is corrupt");
  if (slice->empty()) return true;
  std::vector<std::byte> bytes(slice->size_bytes);
  const auto size = slice->file->read_at(bytes, slice->position);
  if (!size) return size.error();
  if (*size != bytes.size()) return fail(errc::busy, "the log was truncated");
  const protocol::batch_view batch(bytes);
  if (batch.last_offset() != stored.last_offset) return true;
  return has_only_records_of(batch, protocol::batch_view(records_));
}

}  // namespace jackdaw::log
