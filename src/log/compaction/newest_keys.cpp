#include "newest_keys.hpp"

#include "jackdaw/base/assert.hpp"
#include "streamed_records.hpp"

namespace jackdaw::log {

namespace {

// The places of so many keys in the map are fetched together.
constexpr std::size_t keys_at_once = 32;

}  // namespace

newest_keys::newest_keys(offset from, offset to, const compaction_limits& limits)
    : from_(from), end_(from), limits_(limits), secret_{limits.secret[0], limits.secret[1]} {
  JD_ASSERT(from < to, from.value(), to.value());
}

result<void> newest_keys::open_next(disk& d, const std::string& directory, segment& s) {
  std::uint64_t position = 0;
  if (s.base() < from_) {
    auto v = s.view(d, directory);
    if (!v) return v.error();
    auto start = scan_start_for(*v, from_, wait_mode::may_wait);
    if (!start) return start.error();
    position = **start;
  }
  return reader_.open(d, directory, s, position);
}

result<bool> newest_keys::run_slice(disk& d, const std::string& directory, std::vector<segment>& sources,
                                    const cleaned_transactions& transactions, std::uint64_t bytes_max,
                                    std::uint64_t& read_bytes) {
  if (map_.memory_bytes() == 0) map_ = offset_map(from_, limits_.map_bytes, limits_.load_factor);
  for (const std::uint64_t stop = read_bytes + bytes_max; read_bytes < stop;) {
    if (!reader_.is_open()) {
      while (next_ < sources.size() && sources[next_].end() <= from_) ++next_;
      if (next_ == sources.size()) return true;
      if (auto opened = open_next(d, directory, sources[next_]); !opened) return opened.error();
    }
    auto found = reader_.next();
    if (!found) return found.error();
    const auto* batch = *found;
    if (batch == nullptr) {
      end_ = sources[next_++].end();
      reader_.close();
      continue;
    }
    read_bytes += batch->size_bytes();
    if (batch->last_offset() < from_ || batch->is_control() || transactions.is_aborted(*batch)) continue;
    auto fits = add_keys(*batch);
    if (!fits) return fits.error();
    if (*fits) continue;
    // Not even the first segment fits whole: the map then ends before this batch.
    if (end_ == from_) end_ = batch->base_offset();
    if (end_ > from_) return true;
    return fail(errc::too_large, "log.cleaner.dedupe.buffer.size is too small for the " +
                                     std::to_string(batch->record_count()) + " records of the batch at offset " +
                                     std::to_string(batch->base_offset().value()));
  }
  return false;
}

// Adds the keys of a batch. False if there is no room for all of them.
result<bool> newest_keys::add_keys(const protocol::batch_view& batch) {
  const auto records = unpacker_.open(batch);
  if (!records) return records.error();
  if (!*records) return add_streamed_keys(batch);
  record_walk all(**records);
  plain_record record;
  for (std::int32_t left = batch.record_count(); left > 0;) {
    looked_up_.clear();
    for (; left > 0 && looked_up_.size() < keys_at_once; --left) {
      if (!all.next(record)) return damaged_batch(batch, "a record is corrupt");
      if (!record.has_key) continue;
      looked_up_.emplace_back(hash_of_key(secret_, record.key), batch.at_delta(record.offset_delta));
      map_.prefetch(looked_up_.back().first);
    }
    for (const auto& [key, at] : looked_up_) {
      if (auto fits = add_key(batch, key, at); !fits || !*fits) return fits;
    }
  }
  return true;
}

result<bool> newest_keys::add_streamed_keys(const protocol::batch_view& batch) {
  result<bool> fits = true;
  const auto streamed = stream_records(batch, secret_, [&](const plain_record& record, const key_hash& key) {
    if (record.has_key) fits = add_key(batch, key, batch.at_delta(record.offset_delta));
    return fits && *fits;
  });
  return streamed ? fits : streamed;
}

result<bool> newest_keys::add_key(const protocol::batch_view& batch, const key_hash& key, offset at) {
  if (at < from_) return damaged_batch(batch, "a record's offset is below the range being compacted");
  return map_.put(key, at);
}

}  // namespace jackdaw::log
