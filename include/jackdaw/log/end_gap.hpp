// The offsets at a log's end at which consumers get no record: markers of transactions, aborted records, and what
// compaction has removed.
#pragma once

#include <string>
#include <vector>

#include "jackdaw/log/partition_log.hpp"

namespace jackdaw::log {

struct end_gap {
  offset from{0};                   // behind the last record
  offset to{0};                     // the high watermark at the time of the look-up
  timestamp_ms last_record_at{-1};  // the newest timestamp of the last record's batch; -1: none was found

  // The offset at which a reader who stands at `next` may get a record.
  offset skip(offset next) const noexcept { return next >= from && next < to ? to : next; }
};

// Made on the log's thread; the log may go on while a worker runs it.
class end_gap_lookup {
 public:
  end_gap_lookup(const partition_log& log, offset high_watermark);
  end_gap_lookup(end_gap_lookup&&) noexcept;
  end_gap_lookup& operator=(end_gap_lookup&&) noexcept;
  ~end_gap_lookup();

  // Reads batch headers backwards, of a few segments at most: of a very long gap it finds only the end. Records of open
  // transactions count as records. errc::io, errc::corrupt, errc::not_found.
  result<end_gap> run(disk& d);

 private:
  std::string directory_;
  offset high_watermark_;
  std::vector<segment> segments_;  // the newest first
};

}  // namespace jackdaw::log
