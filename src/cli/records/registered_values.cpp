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
    : ctx_(ctx), decoder_(ctx.client(), formats, cli_record_memory()) {}

std::optional<registered_json> registered_reader::read_part(protocol::record_part part, bytes_view bytes,
                                                            std::string_view topic, partition_id partition,
                                                            const protocol::record_view& record) {
  auto decoded = decoder_.decode(part, bytes, record.headers);
  if (decoded.text)
    return registered_json{std::move(*decoded.text), decoded.schema_id, !decoded.is_json,
                           content_format_name(decoded.format)};
  if (decoded.why_not.empty()) return std::nullopt;
  const std::string name(name_of(part));
  // Sizes, IDs and details vary between records that fail for the same cause.
  const std::string kind = name + ' ' + decoded.why_not.substr(0, decoded.why_not.find_first_of(":0123456789"));
  if (std::find(warned_kinds_.begin(), warned_kinds_.end(), kind) == warned_kinds_.end()) {
    warned_kinds_.push_back(kind);
    ctx_.note(std::string(topic) + ':' + std::to_string(partition.value()) + " offset " +
              std::to_string(record.offset.value()) + ": the " + name + ' ' + decoded.why_not +
              "; printing this and similar records without decoding");
  }
  return std::nullopt;
}

registered_parts registered_reader::read(std::string_view topic, partition_id partition,
                                         const protocol::record_view& record) {
  using enum protocol::record_part;
  registered_parts out;
  if (record.key) out.key = read_part(key, *record.key, topic, partition, record);
  if (record.value) out.value = read_part(value, *record.value, topic, partition, record);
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
