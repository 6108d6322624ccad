#include "jackdaw/admin/schemas.hpp"

#include "jackdaw/base/guid.hpp"

namespace jackdaw::admin {
namespace {

boost::json::value fetch_version_json(registry_client& registry, const std::string& subject,
                                      const std::string& version) {
  registry_question request{.path = {"subjects", subject, "versions", version}};
  if (version != "latest") request.query.emplace_back("deleted", "true");
  return registry.get(request);
}

subject_summary read_subject_summary(const boost::json::value& entry) {
  if (entry.is_string()) return {std::string(entry.get_string())};
  auto latest = read_subject_version(entry);
  return {std::move(latest.subject), latest.version, latest.id, std::move(latest.type)};
}

}  // namespace

subject_version read_subject_version(const boost::json::value& response) {
  const auto type = text_at(response, "schemaType");
  return {text_at(response, "subject"), number_at(response, "version"), number_at(response, "id"),
          type.empty() ? "AVRO" : type, text_at(response, "schema"),    references_in(response)};
}

registered_schema find_schema(registry_client& registry, std::int32_t id, const schema::memory_charge& charge) {
  const auto found = read_subject_version(registry.get({.path = {"schemas", "ids", std::to_string(id)}}));
  const auto dependencies = dependencies_of(found.references, [&registry](const schema_reference& r) {
    return fetch_version_json(registry, r.subject, std::to_string(r.version));
  });
  const auto type = schema::type_named(found.type);
  if (!type) throw failure{failure_kind::failed, "schemas of type " + found.type + " are not supported"};
  auto parsed = schema::parse(*type, found.schema, dependencies, schema::schema_age::old, charge);
  if (!parsed) throw failure{failure_kind::failed, parsed.error().detail};
  return {id, std::move(*parsed)};
}

std::int32_t find_schema_id(registry_client& registry, const protocol::schema_id& named) {
  if (named.guid.is_zero()) return named.number;
  const auto ids = registry.get({.path = {"schemas", "guids", guid_text(named.guid), "ids"}});
  for (const auto& one : elements_of(ids)) {
    if (text_at(one, "context") == ".") return number_at(one, "id");
  }
  throw failure{failure_kind::not_found, "unknown schema " + guid_text(named.guid)};
}

subject_version fetch_version(registry_client& registry, const std::string& subject, const std::string& version) {
  return read_subject_version(fetch_version_json(registry, subject, version));
}

std::vector<std::int32_t> list_version_numbers(registry_client& registry, const std::string& subject,
                                               bool with_deleted) {
  registry_question request{.path = {"subjects", subject, "versions"}};
  if (with_deleted) request.query.emplace_back("deleted", "true");
  const auto response = registry.get(request);
  std::vector<std::int32_t> numbers;
  boost::system::error_code ignored;
  for (const auto& number : elements_of(response)) numbers.push_back(number.to_number<std::int32_t>(ignored));
  return numbers;
}

std::vector<subject_summary> list_subjects(registry_client& registry, bool is_deleted) {
  std::vector<subject_summary> all;
  while (true) {
    const auto page = registry.get({.path = {"subjects"},
                                    .query = {{"jackdaw.summary", "true"},
                                              {"deletedOnly", is_deleted ? "true" : "false"},
                                              {"offset", std::to_string(all.size())}}});
    const auto known = all.size();
    for (const auto& entry : elements_of(page)) {
      auto summary = read_subject_summary(entry);
      // Pages are sorted, and overlap if a subject is registered between two requests.
      if (all.empty() || all.back().subject < summary.subject) all.push_back(std::move(summary));
    }
    if (all.size() == known) return all;
  }
}

}  // namespace jackdaw::admin
