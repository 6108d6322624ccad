// Converts one group between its live records in __consumer_offsets and Jackdaw's state. Share groups are in
// share_state.hpp.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "jackdaw/base/result.hpp"
#include "jackdaw/coordinator/views/state_records.hpp"
#include "jackdaw/migration/findings.hpp"

namespace jackdaw::migration {

// The last record of a key, never a tombstone.
struct live_record {
  std::int16_t type = 0;     // offset commits always have type 1
  std::int16_t version = 0;  // of the value
  bytes_view key;            // without the type; starts with the group or transactional ID
  bytes_view value;          // without the version
  timestamp_ms timestamp;
};

// `records` are in log order and include the committed offsets. An unknown type or version is errc::unsupported, and an
// invalid record errc::corrupt. The offline check passes an empty image.
//
// Callers merge findings with the same code, and add the number of groups and a few names.
result<void> import_group(const std::string& group, std::span<const live_record> records, const metadata::image& image,
                          std::vector<metadata::record>& out, findings& found);

// Decodes offset commits, and drops those that the image makes obsolete. Also used for pending offsets.
result<std::vector<metadata::committed_offset>> import_offsets(std::span<const live_record> records,
                                                               const metadata::image& image);

// The records of a classic, consumer or streams group, and its committed offsets.
coordinator::state_records export_group(const std::string& group, const coordinator::state_source& from,
                                        findings& found);

}  // namespace jackdaw::migration
