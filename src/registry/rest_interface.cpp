#include "jackdaw/registry/rest_interface.hpp"

#include <algorithm>
#include <array>
#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>
#include <optional>
#include <span>

#include "compatibility_checks.hpp"
#include "deletion.hpp"
#include "inquiry.hpp"
#include "jackdaw/base/utf8.hpp"
#include "json_fields.hpp"
#include "listings.hpp"
#include "registration.hpp"
#include "schema_requests_by_id.hpp"
#include "settings_requests.hpp"
#include "sizes.hpp"
#include "version_requests.hpp"

namespace jackdaw::registry {
namespace {

refusable<rest_decision> get_nothing(const inquiry&) { return answer_json(boost::json::object()); }

refusable<rest_decision> get_types(const inquiry&) {
  return answer_json(boost::json::array{"JSON", "PROTOBUF", "AVRO"});
}

refusable<rest_decision> get_cluster(const inquiry& q) {
  const boost::json::object clusters{{"kafka-cluster", q.options.cluster_id},
                                     {"schema-registry-cluster", "schema-registry"}};
  return answer_json(boost::json::object{
      {"scope", boost::json::object{{"path", boost::json::array()}, {"clusters", clusters}}}, {"id", ""}});
}

refusable<rest_decision> get_program(const inquiry& q) {
  return answer_json(boost::json::object{{"version", q.options.version}, {"commitId", q.options.commit_id}});
}

struct route {
  std::string_view method;
  std::string_view path;  // "*" stands for any name
  handler answer;
  needed_right right = needed_right::none;  // to the subject that the path names, else to the whole registry
  bool changes = false;
};

using enum needed_right;

constexpr std::array routes{
    route{"GET", "", get_nothing},
    route{"POST", "", get_nothing},
    route{"GET", "subjects", list_subjects},
    route{"POST", "subjects/*", look_up_schema, read},
    route{"DELETE", "subjects/*", delete_subject, remove, true},
    route{"GET", "subjects/*/versions", get_version_numbers, read},
    route{"POST", "subjects/*/versions", register_version, write, true},
    route{"GET", "subjects/*/versions/*", get_version, read},
    route{"DELETE", "subjects/*/versions/*", delete_version, remove, true},
    route{"GET", "subjects/*/versions/*/schema", get_version_text, read},
    route{"GET", "subjects/*/versions/*/referencedby", get_referrers, read},
    route{"POST", "subjects/*/versions/*/tags", register_with_tags, write, true},
    route{"GET", "subjects/*/metadata", get_latest_with_metadata, read},
    route{"GET", "schemas", list_schemas},
    route{"GET", "schemas/types", get_types},
    route{"GET", "schemas/ids/*", get_schema_by_id},
    route{"GET", "schemas/ids/*/schema", get_text_by_id},
    route{"GET", "schemas/ids/*/subjects", get_subjects_by_id},
    route{"GET", "schemas/ids/*/versions", get_versions_by_id},
    route{"GET", "schemas/guids/*", get_schema_by_guid},
    route{"GET", "schemas/guids/*/ids", get_ids_by_guid},
    route{"POST", "compatibility/subjects/*/versions", check_against_all, read},
    route{"POST", "compatibility/subjects/*/versions/*", check_against_version, read},
    route{"GET", "config", get_settings, read_settings},
    route{"PUT", "config", put_settings, change_settings, true},
    route{"DELETE", "config", delete_settings, change_settings, true},
    route{"GET", "config/*", get_settings, read_settings},
    route{"PUT", "config/*", put_settings, change_settings, true},
    route{"DELETE", "config/*", delete_settings, change_settings, true},
    route{"GET", "mode", get_mode, read_settings},
    route{"PUT", "mode", put_mode, change_settings, true},
    route{"DELETE", "mode", delete_mode, change_settings, true},
    route{"GET", "mode/*", get_mode, read_settings},
    route{"PUT", "mode/*", put_mode, change_settings, true},
    route{"DELETE", "mode/*", delete_mode, change_settings, true},
    route{"GET", "contexts", list_contexts},
    route{"GET", "v1/metadata/id", get_cluster},
    route{"GET", "v1/metadata/version", get_program},
};

// The names in `segments` if `path` matches them.
std::optional<std::vector<std::string_view>> match(std::string_view path, std::span<const std::string> segments) {
  std::vector<std::string_view> names;
  for (const auto& segment : segments) {
    const auto end = std::min(path.find('/'), path.size());
    const std::string_view wanted = path.substr(0, end);
    if (wanted == "*") {
      names.push_back(segment);
    } else if (wanted.empty() || wanted != segment) {
      return std::nullopt;
    }
    path.remove_prefix(std::min(end + 1, path.size()));
  }
  return path.empty() ? std::optional(std::move(names)) : std::nullopt;
}

// Of "/contexts/sales/subjects" the part after the context.
std::span<const std::string> without_context(const rest_call& call) noexcept {
  std::span<const std::string> segments = call.segments;
  while (!segments.empty() && segments.back().empty()) segments = segments.first(segments.size() - 1);  // "/subjects/"
  return segments.size() > 1 && segments.front() == "contexts" ? segments.subspan(2) : segments;
}

// Names and values of a call come back in answers, and JSON is UTF-8.
bool is_all_utf8(const rest_call& call) {
  return std::all_of(call.segments.begin(), call.segments.end(), is_utf8) &&
         std::all_of(call.query.begin(), call.query.end(), [](const auto& pair) { return is_utf8(pair.second); });
}

// Settings are a name's own; for all else it may be another one's alias.
std::string subject_in_question(const inquiry& q, needed_right right) {
  const bool is_about_settings = right == read_settings || right == change_settings;
  const subject_name asked = is_about_settings ? q.scope() : q.subject();
  return asked.subject.empty() ? std::string() : asked.full();
}

refusable<rest_decision> decide(inquiry q) {
  if (!is_all_utf8(q.call)) return malformed("The path and the query must be UTF-8.");
  const auto segments = without_context(q.call);
  if (!q.call.segments.empty() && segments.data() != q.call.segments.data()) {
    q.context_prefix = context_prefix(q.call.segments[1]);
    if (!q.context_prefix) return malformed("Context name cannot contain a colon");
    if (segments.empty() && q.call.method != "DELETE") return method_not_allowed();
    if (segments.empty()) return q.is_allowed(remove, {}) ? delete_context(q) : denied({});
  }
  bool is_known = false;
  for (const auto& r : routes) {
    auto names = match(r.path, segments);
    if (!names) continue;
    is_known = true;
    if (r.method != q.call.method) continue;
    q.names = std::move(*names);
    const std::string subject = r.right == none || q.names.empty() ? std::string() : subject_in_question(q, r.right);
    return q.is_allowed(r.right, subject) ? r.answer(q) : denied(subject);
  }
  return is_known ? method_not_allowed() : not_found();
}

constexpr std::size_t change_bytes_max = 32 << 20;

// Metadata and rules add up: a version inherits those of the last one, and settings keep what a user doesn't name. A
// change that is too large for a frame between nodes could never be committed, nor could anything behind it.
refusable<rest_decision> check_size(rest_decision decision) {
  for (const auto& change : decision.changes) {
    if (const std::size_t bytes = bytes_of(change); bytes > change_bytes_max)
      return change_too_large(bytes, change_bytes_max);
  }
  return decision;
}

}  // namespace

rest_decision rest_interface::answer(const registry_table& newest, const rest_call& call, timestamp_ms now,
                                     const right_check& may) {
  auto decision = decide({newest, parsed_, options_, call, now, std::nullopt, {}, may});
  if (decision) decision = check_size(std::move(*decision));
  if (decision) return std::move(*decision);
  const refusal& why = decision.error();
  const boost::json::object body{{"error_code", why.code}, {"message", why.message}};
  return {{why.status, boost::json::serialize(body)}, {}};
}

bool may_change(const rest_call& call) {
  if (call.method == "GET" || call.method == "HEAD") return false;
  const auto segments = without_context(call);
  if (segments.empty()) return call.method == "DELETE";
  return std::any_of(routes.begin(), routes.end(),
                     [&](const route& r) { return r.changes && r.method == call.method && match(r.path, segments); });
}

std::string_view content_type_for(std::string_view accept) noexcept {
  constexpr std::string_view own = "application/vnd.schemaregistry.v1+json",
                             general = "application/vnd.schemaregistry+json", plain = "application/json";
  const auto takes = [&](std::string_view type) { return accept.find(type) != std::string_view::npos; };
  if (accept.empty() || takes(own) || takes("*/*")) return own;
  if (takes(general)) return general;
  return takes(plain) ? plain : own;
}

}  // namespace jackdaw::registry
