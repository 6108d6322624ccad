// Converts the rows of an imported file to records.
#pragma once

#include "import_token.hpp"

namespace jackdaw::admin {

struct imported_record {
  std::int64_t line = 0;
  partition_id partition{};
  std::optional<std::int64_t> timestamp{};  // nothing: the time of the write
  std::optional<std::string> key{};
  std::optional<std::string> value{};
  std::vector<encoded_header> headers{};
};

class import_encoder {
 public:
  // `request` and `token` must outlive this object.
  import_encoder(const registry_client& registry, const import_request& request, const import_token& token,
                 record_memory& memory);

  // `index` counts the rows of the file. Throws the failure of invalid_import, or a failure of the registry.
  imported_record encode(file_row row, std::int64_t index);
  // Reports what the options make of a valid row. Call it before `encode`, in the order of the file. Throws the
  // failure of invalid_import if a schema ID means something else in this registry.
  void add_warnings(const file_row& row, file_warnings& warnings);

 private:
  std::optional<std::string> encode_part(protocol::record_part which, file_row& row);
  void check_schema_id(protocol::record_part which, const file_row& row, file_warnings& warnings);
  void check_subject_has(protocol::record_part which, const file_row& row, std::int32_t id, file_warnings& warnings);
  std::string schema_mismatch(protocol::record_part which, const file_row& row, const protocol::schema_use& use,
                              const schema::parsed_schema& with);
  record_input input_of(protocol::record_part which, const file_row& row) const;
  std::optional<std::string> encode_input(protocol::record_part which, const record_input& input, file_row& row);

  const import_request& request_;
  const import_options& options_;
  const import_token& token_;
  registry_client registry_;
  record_encoder encoder_;
  record_memory& memory_;
  std::set<protocol::schema_id> warned_schemas_;
  std::set<std::pair<protocol::record_part, std::int32_t>> checked_subject_ids_;
  std::map<partition_id, offset> last_offsets_;
};

}  // namespace jackdaw::admin
