#include "jackdaw/admin/registered_values.hpp"

#include "jackdaw/base/endian.hpp"

namespace jackdaw::admin {

const registered_decoder::known_schema& registered_decoder::find(const protocol::schema_id& named) {
  constexpr std::chrono::seconds unreachable_backoff{5};
  // Binary data that only resembles schema IDs can have any number of them.
  constexpr std::size_t cached_max = 10'000;
  const auto now = std::chrono::steady_clock::now;
  const auto at = schemas_.find(named);
  if (at != schemas_.end() && now() < at->second.retry_at) return at->second;
  if (schemas_.size() >= cached_max) schemas_.clear();
  auto found = attempt([&] { return find_schema(registry_, find_schema_id(registry_, named), charge_); });
  known_schema known;
  if (found) {
    known.found = std::move(*found);
  } else {
    known.why_not = found.error().text;
    known.is_unknown = found.error().status == failure_kind::not_found;
    if (found.error().status == failure_kind::unreachable) known.retry_at = now() + unreachable_backoff;
  }
  return schemas_.insert_or_assign(named, std::move(known)).first->second;
}

decoded_value registered_decoder::decode(protocol::record_part part, bytes_view bytes,
                                         const protocol::record_headers& headers) {
  const auto use = protocol::find_schema(part, bytes, headers);
  if (!use) return {.kind = "none", .why = "has no schema ID", .is_invalid = true};
  const auto& known = find(use->schema);
  const auto& with = known.found.schema;
  const std::string id = to_string(use->schema);
  const std::string named = "schema " + id;
  if (known.is_unknown)
    return {.kind = "unknown", .why = "has schema ID " + id + ", which is not in the registry", .is_invalid = true};
  if (!with) return {.kind = named, .why = "cannot be decoded with " + named + ": " + known.why_not};
  std::vector<std::byte> joined;
  const bytes_view value = use->described(joined);
  auto json = convert_ ? convert_(*with, value) : with->to_json(value);
  if (json)
    return {.json = std::move(*json),
            .schema_id = known.found.id,
            .type = with->type(),
            .message = with->message_of(value)};
  const bool is_invalid = json.error().code != errc::too_large;
  const char* verdict = is_invalid ? "is not valid against " : "cannot be decoded with ";
  return {.kind = "misfit of " + named, .why = verdict + named + ": " + json.error().detail, .is_invalid = is_invalid};
}

result<std::vector<std::byte>> encode_registered(const registered_schema& with, std::string_view json) {
  std::string field;  // the error's text has it, too
  auto value = with.schema->encode_json(json, {}, field);
  if (!value) return value.error();
  std::vector<std::byte> out(1 + sizeof with.id);  // the magic byte 0, then the schema ID
  store_be(out.data() + 1, with.id);
  out.insert(out.end(), value->begin(), value->end());
  return out;
}

}  // namespace jackdaw::admin
