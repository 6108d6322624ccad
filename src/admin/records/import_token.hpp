// The state of an import, which the client keeps between steps. Pure.
#pragma once

#include "file_parser.hpp"
#include "jackdaw/admin/idempotent_writes.hpp"

namespace jackdaw::admin {

// Validated bytes of the file that have not been written yet.
struct import_block {
  std::size_t bytes = 0;
  std::uint32_t checksum = 0;
};

struct import_subject {
  std::int32_t schema_id = 0;  // of the latest version; 0: the subject does not exist, or is irrelevant
  bool requires_schema_id = false;
};

// The first step fixes everything that could make a repeated step produce other records.
struct import_token {
  std::uint32_t options_checksum = 0;
  bool is_validated = false;
  std::int32_t partition_count = 0;
  std::array<import_subject, 2> subjects{};  // by record_part
  std::int64_t position = 0;
  std::int64_t rows = 0;  // before `position`
  std::int64_t written = 0;
  file_dialect dialect{};
  std::vector<import_block> blocks{};
  std::optional<write_state> writes{};
  key_hash hash = key_hash::murmur2;
  bool rejects_tombstones = false;  // only during the validation
};

std::uint32_t import_options_checksum(const std::string& topic, const import_options& options);
std::string encode_import_token(const import_token& token);
// Throws a usage failure.
import_token decode_import_token(std::string_view text);

}  // namespace jackdaw::admin
