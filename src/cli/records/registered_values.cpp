#include "registered_values.hpp"

#include <algorithm>
#include <array>
#include <boost/algorithm/string/case_conv.hpp>

#include "jackdaw/base/endian.hpp"
#include "jackdaw/base/guid.hpp"
#include "schemas/schema_files.hpp"

namespace jackdaw::cli {

using clock = std::chrono::steady_clock;

namespace {

constexpr std::array<std::string_view, 4> registered_formats{"registry", "avro", "protobuf", "json-schema"};

// In front of each key or value: a zero, then the schema's id with the highest byte first.
constexpr std::size_t id_bytes = 5;

// Before a registry that didn't answer is asked about the same schema again.
constexpr std::chrono::seconds pause_after_silence{5};

// What only looks like ids may have very many.
constexpr std::size_t schemas_max = 10'000;

// In the default context, as ids in records are.
std::int32_t find_id(registry_client& registry, const protocol::schema_id& named) {
  if (named.guid.is_zero()) return named.number;
  const auto ids = registry.get({.path = {"schemas", "guids", guid_text(named.guid), "ids"}});
  if (const auto* all = ids.if_array()) {
    for (const auto& one : *all)
      if (text_at(one, "context") == ".") return number_at(one, "id");
  }
  throw failure{exit_status::not_found, "unknown schema " + guid_text(named.guid)};
}

}  // namespace

bool is_registered_format(std::string_view word) noexcept {
  return std::find(registered_formats.begin(), registered_formats.end(), word) != registered_formats.end();
}

registered_schema find_schema(registry_client& registry, std::int32_t id) {
  auto found = registry.get({.path = {"schemas", "ids", std::to_string(id)}});
  const auto dependencies = dependencies_of(references_in(found), [&registry](const schema_reference& r) {
    return registry.get(
        {.path = {"subjects", r.subject, "versions", std::to_string(r.version)}, .query = {{"deleted", "true"}}});
  });
  const auto name = text_at(found, "schemaType");
  const auto type = schema::type_named(name.empty() ? "AVRO" : name);
  if (!type) throw failure{exit_status::failed, "schemas of type " + name + " are not supported"};
  auto parsed = schema::parse(*type, text_at(found, "schema"), dependencies, schema::schema_age::old);
  if (!parsed) throw failure{exit_status::failed, parsed.error().detail};
  return registered_schema{id, std::move(*parsed)};
}

const registered_reader::known_schema& registered_reader::find(const protocol::schema_id& named) {
  const auto at = schemas_.find(named);
  if (at != schemas_.end() && clock::now() < at->second.retry_at) return at->second;
  if (schemas_.size() >= schemas_max) schemas_.clear();
  auto found = attempt([&] { return find_schema(registry_, find_id(registry_, named)); });
  known_schema known{.retry_at = clock::time_point::max()};
  if (found) {
    known.id = found->id;
    known.schema = std::move(found->schema);
  } else {
    known.why_not = std::move(found.error().text);
    known.is_unknown = found.error().status == exit_status::not_found;
    if (found.error().status == exit_status::unreachable) known.retry_at = clock::now() + pause_after_silence;
  }
  return schemas_.insert_or_assign(named, std::move(known)).first->second;
}

registered_reader::reading registered_reader::read(protocol::record_part part, bytes_view bytes,
                                                   const protocol::record_headers& headers) {
  const auto use = protocol::find_schema(part, bytes, headers);
  if (!use) return {.kind = "none", .why = "has no schema ID"};
  const auto& known = find(use->schema);
  const std::string id = to_string(use->schema);
  const std::string named = "schema " + id;
  if (known.is_unknown) return {.kind = "unknown", .why = "has schema ID " + id + ", which is not in the registry"};
  if (!known.schema) return {.kind = named, .why = "cannot be decoded with " + named + ": " + known.why_not};
  std::vector<std::byte> room;
  auto json = known.schema->to_json(use->described(room));
  if (!json) return {.kind = "misfit of " + named, .why = "is not valid against " + named + ": " + json.error().detail};
  return {.json = registered_json{std::move(*json), known.id}};
}

registered_parts registered_reader::read(std::string_view topic, partition_id partition,
                                         const protocol::record_view& record) {
  registered_parts out;
  const auto read_part = [&](protocol::record_part part, const std::optional<bytes_view>& bytes) {
    if (!bytes) return std::optional<registered_json>();
    auto read_bytes = read(part, *bytes, record.headers);
    if (read_bytes.json) return std::move(read_bytes.json);
    const std::string name(name_of(part));
    const std::string kind = name + ' ' + read_bytes.kind;
    if (std::find(warned_kinds_.begin(), warned_kinds_.end(), kind) == warned_kinds_.end()) {
      warned_kinds_.push_back(kind);
      ctx_.note(std::string(topic) + ':' + std::to_string(partition.value()) + " offset " +
                std::to_string(record.offset.value()) + ": the " + name + ' ' + read_bytes.why +
                "; printing this and similar records without decoding");
    }
    return std::optional<registered_json>();
  };
  if (reads_keys_) out.key = read_part(protocol::record_part::key, record.key);
  if (reads_values_) out.value = read_part(protocol::record_part::value, record.value);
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
    auto latest = registry.get({.path = {"subjects", subject, "versions", "latest"}});
    id = number_at(latest, "id");
  } else {
    schema_file file{.path = named, .type = format == "registry" ? "" : std::string(format)};
    auto registered = register_schema(registry, subject, file);
    id = number_at(registered, "id");
  }
  auto found = find_schema(registry, id);
  const auto type = boost::algorithm::to_lower_copy(std::string(schema::name_of(found.schema->type())));
  const bool is_other = !format.empty() && format != "registry" && format != (type == "json" ? "json-schema" : type);
  if (is_other) throw usage("schema " + std::to_string(id) + " is of type " + type + ", not " + std::string(format));
  return registered_writer(std::move(found));
}

result<std::vector<std::byte>> registered_writer::write(std::string_view json) const {
  auto value = schema_.schema->from_json(json);
  if (!value) return value.error();
  std::vector<std::byte> out(id_bytes);
  store_be(out.data() + 1, schema_.id);
  out.insert(out.end(), value->begin(), value->end());
  return out;
}

}  // namespace jackdaw::cli
