#include "jackdaw/registry/schemas_by_id.hpp"

#include <string>

#include "candidates.hpp"
#include "inquiry.hpp"
#include "subject_name.hpp"

namespace jackdaw::registry {

const metadata::registered_schema* find_by_id(const registry_table& table, std::int32_t id) noexcept {
  const auto* entry = table.find_schema(default_context, id);
  return entry != nullptr ? entry->schema.get() : nullptr;
}

std::vector<std::int32_t> ids_of(const registry_table& table, const uuid& guid) {
  std::vector<std::int32_t> ids;
  const auto* context = table.find_context(default_context);
  if (context == nullptr) return ids;
  for (auto at = context->guids.lower_bound(guid_and_id{guid, 0}); at != context->guids.end(); ++at) {
    if (at.key().guid != guid) break;
    ids.push_back(at.key().id);
  }
  return ids;
}

bool is_registered(const registry_table& table, std::string_view subject, std::int32_t id) {
  const auto* schema = table.find_schema(default_context, id);
  if (schema == nullptr) return false;
  const auto* settings = table.find_settings(subject);
  const bool has_alias = settings != nullptr && settings->alias && !settings->alias->empty();
  const std::string name = has_alias ? parse_subject(*settings->alias).full() : std::string(subject);
  const auto* entry = table.find_subject(name);
  if (entry == nullptr) return false;
  for (auto at = schema->versions.lower_bound(subject_version{name, 0}); at != schema->versions.end(); ++at) {
    if (at.key().subject != name) return false;
    const auto* version = entry->versions.find(at.key().version);
    if (version != nullptr && !version->is_deleted) return true;
  }
  return false;
}

result<parsed_by_id> parse_by_id(const registry_table& table, std::int32_t id) {
  const auto* schema = find_by_id(table, id);
  if (schema == nullptr) return fail(errc::not_found, "unknown schema ID " + std::to_string(id));
  parsed_schemas parsed(0);  // the caller keeps what it uses
  const interface_options options;
  const rest_call call;
  const right_check may;
  const inquiry q{table, parsed, options, call, {}, {}, {}, may};
  auto read = parse_stored(q, subject_name{}, *schema);
  if (!read) return fail(errc::invalid_argument, read.error().message);
  return parsed_by_id{std::move(*read), parsed.bytes()};
}

}  // namespace jackdaw::registry
