#include "registered_values.hpp"

#include <algorithm>
#include <array>
#include <boost/algorithm/string/case_conv.hpp>

#include "format_options.hpp"
#include "schemas/schema_files.hpp"

namespace jackdaw::cli {

namespace {

constexpr std::array<std::string_view, 4> registered_formats{"registry", "avro", "protobuf", "json-schema"};

}  // namespace

bool is_registered_format(std::string_view word) noexcept {
  return std::find(registered_formats.begin(), registered_formats.end(), word) != registered_formats.end();
}

registered_reader::registered_reader(context& ctx, const record_formats& formats)
    : registered_reader(ctx, *formats.registry, true, true) {
  format_decoder_ = std::make_unique<record_decoder>(ctx.client(), formats, cli_record_memory());
}

std::optional<registered_json> registered_reader::read_part(protocol::record_part part, bytes_view bytes,
                                                            std::string_view topic, partition_id partition,
                                                            const protocol::record_view& record) {
  decoded_value decoded;
  if (format_decoder_) {
    auto found = format_decoder_->decode(part, bytes, record.headers);
    if (found.text)
      return registered_json{std::move(*found.text), found.schema_id, !found.is_json,
                             content_format_name(found.format)};
    if (found.why_not.empty()) return std::nullopt;
    // Sizes, IDs and details vary between records that fail for the same cause.
    decoded.kind = found.why_not.substr(0, found.why_not.find_first_of(":0123456789"));
    decoded.why = std::move(found.why_not);
  } else {
    decoded = decoder_.decode(part, bytes, record.headers);
    if (decoded.json) return registered_json{std::move(*decoded.json), decoded.schema_id};
  }
  const std::string name(name_of(part));
  const std::string kind = name + ' ' + decoded.kind;
  if (std::find(warned_kinds_.begin(), warned_kinds_.end(), kind) == warned_kinds_.end()) {
    warned_kinds_.push_back(kind);
    ctx_.note(std::string(topic) + ':' + std::to_string(partition.value()) + " offset " +
              std::to_string(record.offset.value()) + ": the " + name + ' ' + decoded.why +
              "; printing this and similar records without decoding");
  }
  return std::nullopt;
}

registered_parts registered_reader::read(std::string_view topic, partition_id partition,
                                         const protocol::record_view& record) {
  using enum protocol::record_part;
  registered_parts out;
  if (reads_keys_ && record.key) out.key = read_part(key, *record.key, topic, partition, record);
  if (reads_values_ && record.value) out.value = read_part(value, *record.value, topic, partition, record);
  return out;
}

registered_writer registered_writer::make(registry_client& registry, const std::string& subject,
                                          const std::string& named, std::string_view format) {
  const bool is_id = !named.empty() && named.find_first_not_of("0123456789") == std::string::npos;
  std::int32_t id = 0;
  if (is_id) {
    const auto parsed = parse_schema_id(named);
    id = parsed;
  } else if (named == "latest") {
    id = fetch_version(registry, subject, "latest").id;
  } else {
    schema_file file{.path = named, .type = format == "registry" ? "" : std::string(format)};
    id = admin::register_schema(registry, subject, read_schema(file)).id;
  }
  auto found = find_schema(registry, id);
  const auto type = boost::algorithm::to_lower_copy(std::string(schema::name_of(found.schema->type())));
  const bool is_other = !format.empty() && format != "registry" && format != (type == "json" ? "json-schema" : type);
  if (is_other) throw usage("schema " + std::to_string(id) + " is of type " + type + ", not " + std::string(format));
  return registered_writer(std::move(found));
}

}  // namespace jackdaw::cli
