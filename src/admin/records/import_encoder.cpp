#include "import_encoder.hpp"

namespace jackdaw::admin {
namespace {

const file_part& file_part_of(protocol::record_part which, const file_row& row) {
  return which == protocol::record_part::key ? row.key : row.value;
}

failure invalid_import_part(protocol::record_part which, const file_row& row, std::string_view problem) {
  return invalid_import(row.line, protocol::name_of(which), file_part_of(which, row).text, problem);
}

input_format input_format_of_cell(cell_format format) {
  switch (format) {
    case cell_format::base64: return input_format::base64;
    case cell_format::hex: return input_format::hex;
    case cell_format::int32: return input_format::int32;
    case cell_format::int64: return input_format::int64;
    case cell_format::float32: return input_format::float32;
    case cell_format::float64: return input_format::float64;
    case cell_format::uuid: return input_format::uuid;
    default: return format >= cell_format::avro ? input_format::registry : input_format::text;
  }
}

bool has_imported_schema_id(protocol::record_part which, const std::string& bytes,
                            const std::vector<encoded_header>& headers) {
  const auto last =
      std::ranges::find(headers.rbegin(), headers.rend(), protocol::schema_header_of(which), &encoded_header::key);
  const auto& framed = last != headers.rend() && last->value ? *last->value : bytes;
  return protocol::find_schema(which, as_bytes(framed), {}).has_value();
}

}  // namespace

import_encoder::import_encoder(const registry_client& registry, const import_request& request,
                               const import_token& token, record_memory& memory)
    : request_(request),
      options_(request.options),
      token_(token),
      encoder_(registry, request.topic, memory, request.options.proto_file) {}

record_input import_encoder::input_of(protocol::record_part which, const file_row& row) const {
  const auto& part = file_part_of(which, row);
  record_input input{part.text,  input_format_of_cell(part.format), part.schema_id, row.style, part.message,
                     part.window};
  // A row without a schema ID was written by hand.
  if (!input.style && !part.schema_id) input.style = schema::json_style::readable;
  if (part.format == cell_format::protobuf && !part.schema_id && !options_.proto_file.empty())
    input.format = input_format::protobuf;
  return input;
}

std::optional<std::string> import_encoder::encode_input(protocol::record_part which, const record_input& input,
                                                        file_row& row) {
  auto bytes = attempt([&] { return encoder_.encode(which, input, row.headers); });
  if (bytes) return std::move(*bytes);
  const auto& why = bytes.error();
  if (why.status != failure_kind::usage && why.status != failure_kind::not_found) throw failure(why);
  std::string problem(why.reason());
  if (!problem.ends_with('.')) problem += '.';
  throw invalid_import_part(which, row, problem + " Correct the row, or its format and schema ID.");
}

std::optional<std::string> import_encoder::encode_part(protocol::record_part which, file_row& row) {
  const auto& part = file_part_of(which, row);
  if (part.format == cell_format::null) return std::nullopt;
  const auto& subject = token_.subjects[static_cast<std::size_t>(which)];
  const auto subject_name = [&] { return "subject '" + request_.topic + '-' + std::string(name_of(which)) + '\''; };
  auto input = input_of(which, row);
  const bool is_text = part.format == cell_format::text || part.format == cell_format::json;
  const bool uses_subject =
      options_.uses_destination_schemas && (part.has_schema() || (is_text && subject.schema_id != 0));
  if (uses_subject) {
    input.format = input_format::registry;
    input.schema_id.reset();
    std::erase_if(row.headers, [&](const auto& header) { return header.key == protocol::schema_header_of(which); });
  }
  const bool is_unedited = part.original && !uses_subject;
  if (!is_unedited && input.format == input_format::registry && !input.schema_id) {
    if (subject.schema_id == 0)
      throw invalid_import_part(which, row, subject_name() + " does not exist. Register it, or specify a schema ID.");
    input.schema_id = subject.schema_id;
  }
  auto bytes = is_unedited ? part.original : encode_input(which, input, row);
  const bool has_id = has_imported_schema_id(which, *bytes, row.headers);
  if (subject.requires_schema_id && !has_id) {
    throw invalid_import_part(which, row,
                              subject_name() +
                                  " requires a schema ID. Encode JSON with that subject (destination_schemas), or "
                                  "write the bytes anyway (allow_missing_schema_ids).");
  }
  if (options_.uses_destination_schemas && !uses_subject && subject.schema_id != 0 && has_id) {
    throw invalid_import_part(
        which, row, "the bytes were not decoded, so their schema ID cannot be replaced. Keep the file's schema IDs.");
  }
  return bytes;
}

imported_record import_encoder::encode(file_row row, std::int64_t index) {
  // Kafka's producers reject timestamps below -1, and a batch stores the differences between timestamps.
  const bool has_valid_time = row.timestamp && *row.timestamp >= -1 && *row.timestamp <= INT64_MAX / 2;
  if (options_.keeps_timestamps && !has_valid_time) {
    throw invalid_import(row.line, "timestamp", row.timestamp ? std::to_string(*row.timestamp) : "",
                         "the timestamp is missing or out of range. Correct it, or do not keep timestamps.");
  }
  if (options_.keeps_partitions && (!row.partition || row.partition->value() >= token_.partition_count)) {
    throw invalid_import(row.line, "partition", row.partition ? std::to_string(row.partition->value()) : "",
                         "expected a partition from 0 to " + std::to_string(token_.partition_count - 1) +
                             ". Correct it, add partitions to the topic, or do not keep partitions.");
  }
  imported_record out{row.line};
  out.key = encode_part(protocol::record_part::key, row);
  out.value = encode_part(protocol::record_part::value, row);
  out.headers = std::move(row.headers);
  out.partition = partitioner{token_.partition_count, token_.hash}.choose(
      options_.keeps_partitions ? row.partition : std::nullopt,
      out.key ? std::optional(as_bytes(*out.key)) : std::nullopt, static_cast<std::uint64_t>(index));
  if (options_.keeps_timestamps) out.timestamp = row.timestamp;
  return out;
}

void import_encoder::add_warnings(const file_row& row, file_warnings& warnings) {
  if (row.timestamp && !options_.keeps_timestamps)
    warnings.emplace("The file's timestamps are replaced with the time of the import (see keep_timestamps).");
  if (row.partition && !options_.keeps_partitions)
    warnings.emplace("The file's partitions are ignored, and each key selects its partition (see keep_partitions).");
  if (row.value.format == cell_format::null)
    warnings.emplace("The file has tombstones, which delete their keys from a compacted topic.");
  if (row.partition && row.at && std::exchange(last_offsets_[*row.partition], *row.at) > *row.at)
    warnings.emplace("The rows are not in offset order, so an older value of a key can overwrite a newer one.");
  if (options_.uses_destination_schemas) return;
  check_schema_id(protocol::record_part::key, row, warnings);
  check_schema_id(protocol::record_part::value, row, warnings);
}

// The original bytes are written without the registry, in which another cluster's ID can mean another schema.
void import_encoder::check_schema_id(protocol::record_part which, const file_row& row, file_warnings& warnings) {
  constexpr std::size_t checked_schemas_max = 16;
  const auto& part = file_part_of(which, row);
  if (!part.original || !part.schema_id || checked_schemas_.contains(*part.schema_id)) return;
  if (checked_schemas_.size() == checked_schemas_max) {
    warnings.emplace("The file has too many schema IDs to check that all of them belong to this registry.");
    return;
  }
  checked_schemas_.insert(*part.schema_id);
  auto headers = row.headers;
  const auto encoded = attempt([&] { return encoder_.encode(which, input_of(which, row), headers); });
  // The JSON can also be valid against another schema, for example one with the same fields in another order.
  if (encoded && (*encoded == part.original || part.format == cell_format::json_schema)) return;
  warnings.insert("Schema ID " + std::to_string(*part.schema_id) +
                  " may belong to another registry (see destination_schemas): " +
                  (encoded ? "this registry's schema gives other bytes for line " + std::to_string(row.line) + '.'
                           : std::string(encoded.error().reason())));
}

}  // namespace jackdaw::admin
