// Streams the records of a log that Kafka wrote. Changes no file, and holds one batch at a time.
//
// The log is read as Kafka's recovery would leave it: an interrupted compaction counts as completed or as not started,
// and a torn write at the end is ignored. Any other damage is errc::corrupt, with the file and the position.
#pragma once

#include <functional>
#include <string>

#include "jackdaw/log/disk.hpp"
#include "jackdaw/migration/inventory.hpp"
#include "jackdaw/protocol/record_reader.hpp"

namespace jackdaw::migration {

// Also receives control records. The batch always has magic 2. The views are valid during the call. An error stops the
// scan, which returns it with the file and the record's offset added.
using record_visitor = std::function<result<void>(const protocol::batch_view&, const protocol::record_view&)>;

struct log_range {
  offset start{0};  // the base offset of the first segment
  log_end end;      // of a log without batches: epoch -1, and the base offset of the last segment
};

// Visits the records from offset `from` on. Gaps between offsets are allowed, because compaction leaves them.
result<log_range> scan_log(log::disk& disk, const std::string& directory, offset from, const record_visitor& visit);

// Visits the records of one file that must be complete, such as a metadata snapshot.
result<void> scan_file(log::disk& disk, const std::string& path, const record_visitor& visit);

// The end that scan_log returns. Reads only the last segment that has a batch, and decompresses nothing.
result<log_end> find_log_end(log::disk& disk, const std::string& directory);

}  // namespace jackdaw::migration
