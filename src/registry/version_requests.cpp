#include "version_requests.hpp"

#include <boost/json/array.hpp>
#include <set>

#include "contracts.hpp"
#include "schema_requests_by_id.hpp"
#include "schema_tags.hpp"
#include "stored_versions.hpp"

namespace jackdaw::registry {
namespace {

constexpr std::size_t versions_per_answer = 20'000;

refusable<found_version> read_found(const inquiry& q, bool with_deleted) {
  const subject_name subject = q.subject();
  const auto version = read_version(q.names[1]);
  if (!version) return version.error();
  const auto found = find_in_contexts(
      q.table, subject, [&](const subject_name& name) { return find_version(q.table, name, *version, with_deleted); });
  if (found) return *found;
  if (!has_versions(q.table, subject, with_deleted)) return subject_not_found(subject.full());
  return version_not_found(*version == 0 ? -1 : *version);
}

// `?key=stage&value=live&key=…`
std::vector<std::pair<std::string_view, std::string_view>> requested_properties(const inquiry& q) {
  std::vector<std::string_view> keys, values;
  for (const auto& [name, value] : q.call.query) {
    if (name == "key") keys.push_back(value);
    if (name == "value") values.push_back(value);
  }
  std::vector<std::pair<std::string_view, std::string_view>> pairs;
  for (std::size_t i = 0; i < keys.size() && i < values.size(); ++i) pairs.emplace_back(keys[i], values[i]);
  return pairs;
}

refusable<rest_decision> answer_version(const inquiry& q, const found_version& found) {
  auto text = formatted_text(q, found.subject, *found.schema);
  if (!text) return text.error();
  boost::json::object o = json_of(q, found);
  o["schema"] = std::move(*text);
  if (const auto tags = put_found_tags(q, *found.schema, o); !tags) return tags.error();
  return answer_json(std::move(o));
}

}  // namespace

refusable<rest_decision> get_version(const inquiry& q) {
  const auto found = read_found(q, q.is_set("deleted"));
  if (!found) return found.error();
  return answer_version(q, *found);
}

refusable<rest_decision> get_version_text(const inquiry& q) {
  const auto found = read_found(q, q.is_set("deleted"));
  if (!found) return found.error();
  auto text = formatted_text(q, found->subject, *found->schema);
  if (!text) return text.error();
  return rest_decision{{200, std::move(*text)}, {}};
}

refusable<rest_decision> get_version_numbers(const inquiry& q) {
  const subject_name subject = q.subject();
  const bool only_deleted = q.is_set("deletedOnly");
  const bool with_deleted = only_deleted || q.is_set("deleted");
  if (!has_versions(q.table, subject, with_deleted)) return subject_not_found(subject.full());
  const std::int32_t deleted_sign = q.is_set("deletedAsNegative") ? -1 : 1;
  std::vector<std::int32_t> numbers;
  for (const auto& [version, stored] : q.table.find_subject(subject.full())->versions) {
    if (stored.is_deleted ? with_deleted : !only_deleted)
      numbers.push_back(stored.is_deleted ? deleted_sign * version : version);
  }
  const auto [first, end] = page_of(q, numbers.size(), versions_per_answer);
  return answer_json(boost::json::array(numbers.data() + first, numbers.data() + end));
}

refusable<rest_decision> get_referrers(const inquiry& q) {
  const auto found = read_found(q, true);
  if (!found) return found.error();
  std::set<std::int32_t> ids;
  for (const auto& at : q.table.referrers_of({found->subject.full(), found->version})) {
    if (q.is_allowed(needed_right::read, at.subject))
      ids.insert(q.table.find_subject(at.subject)->versions.find(at.version)->schema_id);
  }
  const std::vector<std::int32_t> all(ids.begin(), ids.end());
  const auto [first, end] = page_of(q, all.size(), all.size());
  return answer_json(boost::json::array(all.data() + first, all.data() + end));
}

refusable<rest_decision> get_latest_with_metadata(const inquiry& q) {
  const subject_name subject = q.subject();
  const bool with_deleted = q.is_set("deleted");
  if (!has_versions(q.table, subject, with_deleted)) return subject_not_found(subject.full());
  const auto asked = requested_properties(q);
  std::optional<found_version> latest;
  for (const auto& [version, stored] : q.table.find_subject(subject.full())->versions) {
    const auto here = find_version(q.table, subject, version, with_deleted);
    bool has_all = here && here->schema->metadata;
    for (const auto& [key, value] : asked) {
      if (!has_all) break;
      const auto& properties = here->schema->metadata->properties;
      const auto property = properties.find(std::string(key));
      has_all = property != properties.end() && property->second == value;
    }
    if (has_all) latest = here;
  }
  if (!latest) return schema_not_found();
  return answer_version(q, *latest);
}

refusable<rest_decision> look_up_schema(const inquiry& q) {
  const subject_name subject = q.subject();
  const auto request = read_schema_request(q.call.body);
  if (!request) return request.error();
  const bool with_deleted = q.is_set("deleted");
  const auto here = look_up(q, subject, *request, {.with_deleted = with_deleted});
  if (!here) return here.error();
  const auto found = *here ? *here : find_in_contexts(q.table, subject, [&](const subject_name& name) {
    const auto there =
        look_up(q, name, *request, {.with_deleted = with_deleted});  // elsewhere its references may mean nothing
    return there ? *there : std::nullopt;
  });
  if (found) return answer_version(q, *found);
  if (!has_versions(q.table, subject, with_deleted)) return subject_not_found(subject.full());
  return schema_not_found();
}

}  // namespace jackdaw::registry
