#include "import_token.hpp"

#include "jackdaw/base/base64.hpp"
#include "jackdaw/base/crc32c.hpp"
#include "token_text.hpp"

namespace jackdaw::admin {
namespace {

constexpr std::int64_t import_token_version = 1;
constexpr std::int64_t import_count_max = INT64_MAX / 2;

file_dialect decode_file_dialect(state_token_reader& in) {
  file_dialect dialect{in.number<file_layout>(0, static_cast<int>(file_layout::json_lines)),
                       in.number<file_encoding>(0, static_cast<int>(file_encoding::utf16be)),
                       in.number<char>(0, 127),
                       in.number<bool>(0, 1),
                       in.number<std::int32_t>(0, 100),
                       in.number(1, import_count_max)};
  for (auto left = in.number(0, file_cells_max); left > 0; --left) {
    auto name = from_base64(in.text(2 * file_header_bytes_max));
    if (!name) throw state_token_reader::invalid();
    dialect.columns.push_back(std::move(*name));
  }
  if ((dialect.layout == file_layout::csv) == dialect.columns.empty()) throw state_token_reader::invalid();
  return dialect;
}

}  // namespace

std::uint32_t import_options_checksum(const std::string& topic, const import_options& options) {
  state_token_writer out;
  out.text(topic);
  out.numbers({options.keeps_timestamps, options.keeps_partitions, options.uses_destination_schemas,
               options.allows_missing_schema_ids, options.ignores_field_columns, options.has_bare_values,
               static_cast<int>(options.encoding)});
  return crc32c(as_bytes(options.proto_file), crc32c(as_bytes(out.finish())));
}

std::string encode_import_token(const import_token& token) {
  state_token_writer out;
  out.numbers({import_token_version, token.options_checksum, token.is_validated, token.partition_count});
  for (const auto& subject : token.subjects) out.numbers({subject.schema_id, subject.requires_schema_id});
  const auto& dialect = token.dialect;
  out.numbers({token.position, token.rows, token.written, static_cast<int>(dialect.layout),
               static_cast<int>(dialect.encoding), dialect.separator, dialect.skips_spaces, dialect.title_rows,
               dialect.line, std::ssize(dialect.columns)});
  for (const auto& name : dialect.columns) out.text(to_base64(name));
  out.numbers({std::ssize(token.blocks)});
  for (const auto& block : token.blocks) out.numbers({static_cast<std::int64_t>(block.bytes), block.checksum});
  out.text(token.writes ? encode_write_state(*token.writes) : "");
  out.numbers({static_cast<int>(token.hash)});
  if (token.rejects_tombstones) out.numbers({1});
  return out.finish();
}

import_token decode_import_token(std::string_view text) {
  if (text.size() > import_token_bytes_max) throw state_token_reader::invalid();
  state_token_reader in(text);
  in.number(import_token_version, import_token_version);
  import_token token{in.number<std::uint32_t>(0, UINT32_MAX), in.number<bool>(0, 1),
                     in.number<std::int32_t>(1, INT32_MAX)};
  for (auto& subject : token.subjects) subject = {in.number<std::int32_t>(0, INT32_MAX), in.number<bool>(0, 1)};
  for (auto* count : {&token.position, &token.rows, &token.written}) *count = in.number(0, import_count_max);
  token.dialect = decode_file_dialect(in);
  for (auto left = in.number(0, INT32_MAX); left > 0; --left)
    token.blocks.push_back({in.number<std::size_t>(1, INT32_MAX), in.number<std::uint32_t>(0, UINT32_MAX)});
  if (const auto writes = in.text(write_state_bytes_max); !writes.empty()) token.writes = decode_write_state(writes);
  if (!in.is_at_end()) token.hash = in.number<key_hash>(0, static_cast<int>(key_hash::last));
  if (!in.is_at_end()) token.rejects_tombstones = in.number<bool>(1, 1);
  in.finish();
  return token;
}

}  // namespace jackdaw::admin
