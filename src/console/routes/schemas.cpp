// The schema registry's subjects.
#include "jackdaw/admin/schemas.hpp"

#include <algorithm>

#include "jackdaw/admin/name_checks.hpp"
#include "jackdaw/admin/offsets.hpp"
#include "jackdaw/registry/rights.hpp"
#include "schema_memory.hpp"
#include "schema_types.hpp"

namespace jackdaw::console {
namespace {

constexpr std::size_t formatted_schema_bytes_max = 512 << 10;
constexpr std::size_t diff_lines_max = 40'000;
constexpr std::size_t diff_comparisons_max = 250'000;
// Estimates for dtl's data structures, including the growth of their vectors.
constexpr std::size_t diff_bytes_per_line = 400;
constexpr std::size_t diff_bytes_per_comparison = 48;

page<admin::subject_summary> get_subjects(api_call& call, const subject_filter& filter) {
  auto registry = admin::cluster_registry(call.client);
  return paginate(call.list, admin::list_subjects(registry, filter.is_deleted));
}

// Returns null if the caller lacks permission, or if the value does not exist.
template <class Work>
std::optional<std::invoke_result_t<Work>> subject_detail(const Work& work) {
  auto found = admin::attempt(work);
  if (found) return std::move(*found);
  if (found.error().status == admin::failure_kind::unreachable) throw admin::failure(found.error());
  return std::nullopt;
}

subject_description get_subject(api_call& call, const subject_path& path) {
  auto registry = admin::cluster_registry(call.client);
  subject_description out;
  out.subject = path.subject;
  const auto all = admin::list_version_numbers(registry, path.subject, true);
  // A subject whose versions are all soft-deleted is not found.
  if (auto live = subject_detail([&] { return admin::list_version_numbers(registry, path.subject); }))
    out.versions = std::move(*live);
  std::ranges::set_difference(all, out.versions, std::back_inserter(out.deleted_versions));
  out.level =
      subject_detail([&] { return admin::fetch_setting(registry, admin::registry_setting::level, path.subject); });
  const auto topic = registry::topic_of(path.subject);
  if (admin::attempt([&] { return admin::find_topic(call.client, topic); })) out.topic = topic;
  return out;
}

admin::subject_version get_subject_version(api_call& call, const version_path& path) {
  auto registry = admin::cluster_registry(call.client);
  auto found = admin::fetch_version(registry, path.subject, path.version);
  const bool is_formatted = found.schema.size() <= formatted_schema_bytes_max;
  call.reserve(is_formatted ? parsed_size(found.schema) : found.schema.size());
  if (is_formatted) found.schema = admin::laid_out(found.schema);
  return found;
}

schema_diff get_schema_diff(api_call& call, const schema_diff_query& query) {
  const auto from = get_subject_version(call, {query.subject, std::to_string(query.from)}).schema;
  const auto to = get_subject_version(call, {query.subject, std::to_string(query.to)}).schema;
  const auto lines = 2 + static_cast<std::size_t>(std::ranges::count(from, '\n') + std::ranges::count(to, '\n'));
  if (lines > diff_lines_max || from.size() + to.size() > 4 * formatted_schema_bytes_max)
    throw api_error(413, "The schemas are too large to compare here. Use: jackdaw schema diff");
  call.reserve(lines * diff_bytes_per_line + std::min(lines * lines, diff_comparisons_max) * diff_bytes_per_comparison);
  return {admin::differences(from, to, "version " + std::to_string(query.from), "version " + std::to_string(query.to),
                             diff_comparisons_max)};
}

admin::schema_candidate schema_candidate_of(api_call& call, admin::registry_client& registry,
                                            const std::string& subject, const schema_body& body) {
  call.reserve(parsed_size(body.schema));
  admin::schema_candidate candidate{body.type ? *body.type : admin::guess_type({}, body.schema), body.schema,
                                    body.references, body.must_normalize};
  reserve_schema_parsing(call, registry, subject, candidate);
  return candidate;
}

admin::schema_verdict check_subject_schema(api_call& call, const subject_path& path, const schema_body& body) {
  auto registry = admin::cluster_registry(call.client);
  return admin::check_schema(registry, path.subject, {}, schema_candidate_of(call, registry, path.subject, body));
}

admin::subject_summary post_subject_version(api_call& call, const subject_path& path, const schema_body& body) {
  auto registry = admin::cluster_registry(call.client);
  const auto registered =
      admin::register_schema(registry, path.subject, schema_candidate_of(call, registry, path.subject, body));
  return {registered.subject, registered.version, registered.id, registered.type};
}

nothing put_subject_level(api_call& call, const subject_path& path, const level_body& body) {
  // The registry interprets a name such as ":.:" as the default for many subjects.
  if (registry::topic_of(path.subject).empty())
    throw api_error(400, quoted_input(path.subject) + " is a context, not a subject");
  auto registry = admin::cluster_registry(call.client);
  std::optional<std::string> level;
  if (body.level) admin::check_name_whitespace("subject", path.subject);
  if (body.level) level = schema::name_of(*body.level);
  admin::change_setting(registry, admin::registry_setting::level, path.subject, level);
  return {};
}

nothing delete_subject(api_call& call, const subject_deletion& given) {
  auto registry = admin::cluster_registry(call.client);
  admin::delete_versions(registry, given.subject, {}, given.is_permanent);
  return {};
}

nothing delete_subject_version(api_call& call, const version_deletion& given) {
  auto registry = admin::cluster_registry(call.client);
  admin::delete_versions(registry, given.subject, std::to_string(given.version), given.is_permanent);
  return {};
}

}  // namespace

void add_schema_routes(route_table& routes) {
  routes.get("/subjects", {"listSubjects", "List schema subjects"}, get_subjects);
  routes.get("/subjects/{subject}", {"getSubject", "Describe a subject"}, get_subject);
  routes.get("/subjects/{subject}/versions/{version}", {"getSchema", "Get a version of a subject"},
             get_subject_version);
  routes.get("/subjects/{subject}/diff",
             {"diffSchemas", "Compare two versions", "Very different schemas are shown as a complete replacement."},
             get_schema_diff);
  routes.query("/subjects/{subject}/check", {"checkSchema", "Check a schema's compatibility"}, check_subject_schema);
  routes.change(
      "POST", "/subjects/{subject}/versions",
      {"registerSchema", "Register a schema", "Returns the existing version if the subject already has the schema."},
      post_subject_version);
  routes.change("PUT", "/subjects/{subject}/compatibility", {"setCompatibility", "Set a subject's compatibility level"},
                put_subject_level);
  routes.change("DELETE", "/subjects/{subject}/versions/{version}", {"deleteSchema", "Delete a version"},
                delete_subject_version);
  routes.change("DELETE", "/subjects/{subject}", {"deleteSubject", "Delete all versions of a subject"}, delete_subject);
}

}  // namespace jackdaw::console
