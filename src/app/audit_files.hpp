// One series of audit files, named LOG_NAME-NODE_ID-FIRST_SEQUENCE.jsonl. Files are never renamed or truncated, so log
// shippers can follow them. All functions may block on the disk, and can be retried after an error.
#pragma once

#include <cstdint>
#include <deque>
#include <string>

#include "jackdaw/audit/ocsf.hpp"
#include "jackdaw/audit/sink.hpp"
#include "jackdaw/base/result.hpp"
#include "jackdaw/net/unique_fd.hpp"

namespace jackdaw::app {

class audit_files {
 public:
  audit_files(std::string directory, audit::origin source, std::uint64_t max_bytes);

  // Finds the next sequence number. It must succeed once before write().
  result<void> recover();
  bool is_recovered() const noexcept { return !files_.empty(); }
  // Whether recover() found files that do not end with a stop record.
  bool was_interrupted() const noexcept { return was_interrupted_; }

  // Removes the records that it has taken. After an error, the next call continues with the first unwritten byte.
  result<void> write(std::deque<audit::record>& records);
  result<void> sync();
  std::uint64_t written() const noexcept { return written_; }

  std::uint64_t size_bytes() const noexcept;
  // From the next write() on, another series uses this part of the limit.
  void share_limit(std::uint64_t bytes) noexcept { shared_bytes_ = bytes; }
  // Reads the oldest file, because an operator may have deleted some. The name is unset.
  audit::series_extent read_extent() const;

 private:
  struct file {
    std::int64_t first_sequence = 0;
    std::uint64_t size = 0;
  };

  std::string name_prefix() const;
  std::string path_of(const file& one) const;
  result<std::deque<file>> list() const;
  result<void> open_newest();
  result<void> delete_oldest();
  result<void> write_buffer();

  std::string directory_;
  audit::origin source_;
  std::uint64_t max_bytes_;
  std::uint64_t shared_bytes_ = 0;
  std::deque<file> files_;  // oldest first; the last one may not exist yet
  net::unique_fd newest_;
  std::int64_t next_sequence_ = 1;
  std::string buffer_;
  std::uint64_t buffered_records_ = 0;
  std::uint64_t written_ = 0;
  bool needs_sync_ = false;
  bool was_interrupted_ = false;
};

}  // namespace jackdaw::app
