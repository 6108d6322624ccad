#include "import_encoder.hpp"

#include "json_scan.hpp"
#include "record_formatter.hpp"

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

std::optional<protocol::schema_use> imported_schema_use(protocol::record_part which, const std::string& bytes,
                                                        const std::vector<encoded_header>& headers) {
  const auto last =
      std::ranges::find(headers.rbegin(), headers.rend(), protocol::schema_header_of(which), &encoded_header::key);
  if (last == headers.rend() || !last->value) return protocol::find_schema(which, as_bytes(bytes), {});
  const auto in_header = protocol::find_schema(which, as_bytes(*last->value), {});
  if (!in_header) return std::nullopt;
  return protocol::schema_use{in_header->schema, as_bytes(bytes), in_header->payload};
}

}  // namespace

import_encoder::import_encoder(const registry_client& registry, const import_request& request,
                               const import_token& token, record_memory& memory)
    : request_(request),
      options_(request.options),
      token_(token),
      registry_(registry),
      encoder_(registry, request.topic, memory, request.options.proto_file),
      memory_(memory) {}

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
  const bool has_id = imported_schema_use(which, *bytes, row.headers).has_value();
  if (subject.requires_schema_id && !has_id) {
    throw invalid_import_part(which, row,
                              subject_name() +
                                  " requires a schema ID. Encode JSON with that subject (destination_schemas), or "
                                  "write the bytes anyway (allow_missing_schema_ids).");
  }
  // Only the row can tell whether the consumers of a JSON Schema subject expect a schema ID.
  if (part.is_format_implied && subject.schema_id != 0 && !has_id && !options_.allows_missing_schema_ids) {
    throw invalid_import_part(which, row,
                              subject_name() +
                                  " has a schema, so the format must be specified. Encode JSON with that subject "
                                  "(destination_schemas), or write the text unchanged (allow_missing_schema_ids).");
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
  if (token_.rejects_tombstones && out.key && !out.value) {
    throw invalid_import_part(
        protocol::record_part::key, row,
        "this tombstone may delete nothing, because the topic's keys follow no known hash. "
        "Set each row's partition to the one that has its key (keep_partitions), or write it anyway "
        "(allow_misplaced_tombstones).");
  }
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

// Empty if consumers can read the bytes here as the file describes them. Throws if they are too large to check.
std::string import_encoder::schema_mismatch(protocol::record_part which, const file_row& row,
                                            const protocol::schema_use& use, const schema::parsed_schema& with) {
  const auto& part = file_part_of(which, row);
  // An undecoded key can end with a window.
  if (!part.schema_id && which == protocol::record_part::key) return {};
  std::vector<std::byte> joined;
  const auto json =
      convert_within_budget(with, use.described(joined), row.style.value_or(schema::json_style::raw), memory_);
  if (!json && json.error().code == errc::too_large) throw failure(json.error());
  // Bytes can also be valid against another schema, for example one with the same fields in another order.
  if (json && (!part.schema_id || minified_json(*json) == minified_json(part.text))) return {};
  if (part.schema_id) {
    // The text has another spelling if it has a window, or if another release exported it.
    auto headers = row.headers;
    const auto encoded = attempt([&] { return encoder_.encode(which, input_of(which, row), headers); });
    if (encoded && *encoded == part.original) return {};
  }
  return "means another schema in this registry, or the bytes are corrupt";
}

// The compatibility level protects a topic's consumers only from the schemas of its own subject.
void import_encoder::check_subject_has(protocol::record_part which, const file_row& row, std::int32_t id,
                                       file_warnings& warnings) {
  const auto latest_id = token_.subjects[static_cast<std::size_t>(which)].schema_id;
  if (latest_id == 0 || latest_id == id || !checked_subject_ids_.emplace(which, id).second) return;
  const auto subject = request_.topic + '-' + std::string(name_of(which));
  const auto versions = list_version_numbers(registry_, subject, true);
  const auto has_id = [&](std::int32_t version) {
    return fetch_version(registry_, subject, std::to_string(version)).id == id;
  };
  if (std::any_of(versions.rbegin(), versions.rend(), has_id)) return;
  const auto problem = "ID " + std::to_string(id) + " is not a version of subject '" + subject + '\'';
  if (!options_.allows_missing_schema_ids) {
    throw invalid_import_part(which, row,
                              "schema " + problem +
                                  ". Encode the records with this topic's schemas (destination_schemas), register the "
                                  "schema under that subject, or write the records anyway (allow_missing_schema_ids).");
  }
  warnings.insert("Schema " + problem + ", so this topic's consumers can fail on these records.");
}

// Bytes from the file are written without the registry, in which another cluster's ID can mean another schema.
void import_encoder::check_schema_id(protocol::record_part which, const file_row& row, file_warnings& warnings) {
  const auto& part = file_part_of(which, row);
  if (part.format == cell_format::null) return;
  if (part.has_schema() && !part.original) {
    if (part.schema_id) check_subject_has(which, row, *part.schema_id, warnings);
    return;
  }
  // Without a subject, bytes that were not decoded only resemble a schema ID.
  const bool has_subject = token_.subjects[static_cast<std::size_t>(which)].schema_id != 0;
  if (!part.schema_id && (!has_subject || options_.allows_missing_schema_ids)) return;
  auto copy = part.original ? file_row() : row;
  const auto bytes = part.original ? *part.original : encode_input(which, input_of(which, row), copy).value_or("");
  const auto use = imported_schema_use(which, bytes, row.headers);
  if (!use || warned_schemas_.contains(use->schema)) return;
  const auto id = "ID " + protocol::to_string(use->schema);
  const auto found = attempt([&] { return encoder_.schema_if_registered(use->schema); });
  // A cluster without a registry has no subjects either, and can still import an export.
  if (!found && !options_.allows_missing_schema_ids &&
      (has_subject || found.error().status == failure_kind::unreachable)) {
    auto why = found.error();
    why.text = "Cannot check schema " + id + " (allow_missing_schema_ids skips the check): " + why.text;
    throw failure(why);
  }
  const auto mismatch = attempt([&] {
    if (!found) throw failure(found.error());
    return *found ? schema_mismatch(which, row, *use, *(*found)->schema) : std::string("is not in this registry");
  });
  if (mismatch && mismatch->empty()) return check_subject_has(which, row, (*found)->id, warnings);
  if (mismatch && !options_.allows_missing_schema_ids) {
    throw invalid_import_part(which, row,
                              "schema " + id + ' ' + *mismatch +
                                  ". Encode a decoded export with this topic's schemas (destination_schemas), copy the "
                                  "schemas with jackdaw schema import, or write the bytes anyway "
                                  "(allow_missing_schema_ids).");
  }
  warned_schemas_.insert(use->schema);
  warnings.insert("Schema " + id + " may belong to another registry (see destination_schemas): " +
                  (mismatch ? "it " + *mismatch + '.' : std::string(mismatch.error().reason())));
}

}  // namespace jackdaw::admin
