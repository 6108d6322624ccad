// The records of a batch that is too large to decompress or copy at once. Each pass reads it again, in constant memory.
#pragma once

#include <functional>
#include <vector>

#include "jackdaw/protocol/record_writer.hpp"
#include "key_hash.hpp"
#include "plain_records.hpp"

namespace jackdaw::log {

// Calls `visit` with each record and the hash of its key, until it returns false. The record's views are empty. Returns
// whether all records were visited. errc::corrupt.
result<bool> stream_records(const protocol::batch_view& batch, const key_hash& secret,
                            const std::function<bool(const plain_record&, const key_hash&)>& visit);

// Writes the records whose index is set in `kept`, and adds `added_ms` to their timestamp deltas. errc::corrupt.
result<void> copy_kept_records(const protocol::batch_view& batch, const std::vector<bool>& kept, std::int64_t added_ms,
                               protocol::record_writer& out);

}  // namespace jackdaw::log
