#include "listings.hpp"

#include <algorithm>
#include <boost/json/array.hpp>
#include <limits>
#include <map>

#include "sizes.hpp"
#include "stored_versions.hpp"

namespace jackdaw::registry {
namespace {

constexpr std::size_t names_per_answer = 20'000;
constexpr std::size_t schemas_per_answer = 1'000;
// About. One large schema may be that of a thousand subjects, which take hardly any memory until they are listed.
constexpr std::size_t bytes_per_answer = 64 << 20;
constexpr std::string_view any_context = ":*:";

using found_subject = std::pair<const std::string*, const subject_entry*>;

template <class Map, class Visit>
void visit_names(const Map& map, const std::string& prefix, const Visit& visit) {
  const bool names_context = prefix.starts_with(":.");
  for (auto at = map.lower_bound(prefix); at != map.end() && at.key().starts_with(prefix); ++at)
    if (names_context || !at.key().starts_with(":.")) visit(at.key(), at.value());
}

// Those entries of a map by names that the query asks for. `default_prefix` counts where it has no `subjectPrefix`.
template <class Map, class Visit>
void visit_asked(const inquiry& q, std::string_view default_prefix, const Map& map, const Visit& visit) {
  std::string prefix(q.text("subjectPrefix").value_or(q.context_prefix ? "" : default_prefix));
  if (q.context_prefix && !prefix.starts_with(":.") && !prefix.starts_with(any_context))
    prefix = *q.context_prefix + prefix;
  if (!prefix.starts_with(any_context))
    return visit_names(map, prefix.starts_with(":.:") ? prefix.substr(3) : prefix, visit);
  prefix.erase(0, any_context.size());
  visit_names(map, prefix, visit);
  for (const auto& [context, entry] : q.table.contexts()) {
    if (context != default_context) visit_names(map, ":" + context + ":" + prefix, visit);
  }
}

// The subject that is meant by the name of a scope with these settings; empty if it is the scope's own.
std::string aliased_subject(const std::string& scope, const metadata::registry_settings& settings) {
  const subject_name name = parse_subject(scope);
  return !settings.alias || name.subject.empty() ? std::string() : named_from(name, *settings.alias).full();
}

// In the order of names; with `aliases=true` also those of which only an alias is asked for.
std::vector<found_subject> requested_subjects(const inquiry& q, std::string_view default_prefix) {
  std::vector<found_subject> found;
  const auto add = [&](const std::string& name, const subject_entry& entry) {
    if (q.is_allowed(needed_right::read, name)) found.emplace_back(&name, &entry);
  };
  visit_asked(q, default_prefix, q.table.subjects(), add);
  if (q.is_set("aliases")) {
    visit_asked(q, default_prefix, q.table.settings(), [&](const std::string& scope, const auto& settings) {
      const std::string subject = aliased_subject(scope, *settings);
      const auto at = q.table.subjects().lower_bound(subject);
      if (at != q.table.subjects().end() && at.key() == subject) add(at.key(), at.value());
    });
  }
  const auto precedes = [](const auto& a, const auto& b) { return *a.first < *b.first; };
  if (!std::is_sorted(found.begin(), found.end(), precedes)) std::sort(found.begin(), found.end(), precedes);
  found.erase(std::unique(found.begin(), found.end()), found.end());
  return found;
}

// By the subject that they stand for.
std::map<std::string, boost::json::array> all_aliases(const inquiry& q) {
  std::map<std::string, boost::json::array> aliases;
  for (const auto& [scope, settings] : q.table.settings()) {
    auto subject = aliased_subject(scope, *settings);
    if (!subject.empty() && q.is_allowed(needed_right::read, scope)) aliases[std::move(subject)].emplace_back(scope);
  }
  return aliases;
}

bool has_rule(const metadata::registered_schema& schema, std::string_view type) {
  if (!schema.rule_set) return false;
  const auto is_it = [&](const auto& rule) { return rule.type == type; };
  const auto& r = *schema.rule_set;
  return std::any_of(r.migration_rules.begin(), r.migration_rules.end(), is_it) ||
         std::any_of(r.domain_rules.begin(), r.domain_rules.end(), is_it) ||
         std::any_of(r.encoding_rules.begin(), r.encoding_rules.end(), is_it);
}

// Which versions of a subject a listing shows.
struct version_filter {
  bool with_deleted = false;
  bool latest_only = false;
  std::vector<std::string_view> rule_types;  // one of them is enough; empty: a schema needs no rule

  explicit version_filter(const inquiry& q) : with_deleted(q.is_set("deleted")), latest_only(q.is_set("latestOnly")) {
    for (const auto& [name, value] : q.call.query) {
      if (name == "ruleType") rule_types.push_back(value);
    }
  }
  bool has_requested_rule(const metadata::registered_schema& schema) const {
    return std::any_of(rule_types.begin(), rule_types.end(), [&](auto type) { return has_rule(schema, type); });
  }
};

// Their numbers. Schemas are looked at only for their rules: a page far down in a listing passes all those before it.
std::vector<std::int32_t> requested_versions(const registry_table& table, const version_filter& asked,
                                             const found_subject& subject) {
  const auto& [name, entry] = subject;
  std::vector<std::int32_t> numbers;
  if (asked.latest_only) {
    if (const std::int32_t last = asked.with_deleted ? entry->highest : entry->latest; last > 0) numbers = {last};
  } else {
    for (const auto& [version, stored] : entry->versions) {
      if (asked.with_deleted || !stored.is_deleted) numbers.push_back(version);
    }
  }
  if (asked.rule_types.empty()) return numbers;
  const std::string context = parse_subject(*name).context;
  std::erase_if(numbers, [&, versions = &entry->versions](std::int32_t version) {
    return !asked.has_requested_rule(*table.find_schema(context, versions->find(version)->schema_id)->schema);
  });
  return numbers;
}

struct listed_version {
  const std::string* subject = nullptr;
  std::int32_t version = 0;
};

std::vector<listed_version> versions_on_page(const inquiry& q) {
  // Where they end isn't known before: a registry may have far more versions than an answer.
  const auto [first, end] = page_of(q, std::numeric_limits<std::size_t>::max(), schemas_per_answer);
  const version_filter filter(q);
  std::vector<listed_version> shown;
  std::size_t index = 0;
  // Unlike subjects, schemas are listed of the default context only, as in Confluent's registry.
  for (const auto& subject : requested_subjects(q, "")) {
    for (const std::int32_t version : requested_versions(q.table, filter, subject)) {
      if (index >= end) return shown;
      if (index++ >= first) shown.push_back({subject.first, version});
    }
  }
  return shown;
}

// The latest version without its schema, so that the console can list all subjects in a small response.
boost::json::value subject_summary(const registry_table& table, const found_subject& subject) {
  const auto& [name, entry] = subject;
  const auto found =
      find_version(table, parse_subject(*name), entry->latest > 0 ? entry->latest : entry->highest, true);
  if (!found) return boost::json::string(*name);
  return boost::json::object{{"subject", *name},
                             {"version", found->version},
                             {"id", found->stored->schema_id},
                             {"schemaType", found->schema->type}};
}

std::size_t bytes_of_names(const boost::json::array& names) {
  std::size_t bytes = 0;
  for (const auto& name : names) bytes += name.get_string().size();
  return bytes;
}

}  // namespace

refusable<rest_decision> list_subjects(const inquiry& q) {
  const bool only_deleted = q.is_set("deletedOnly");
  const bool with_deleted = only_deleted || q.is_set("deleted");
  auto subjects = requested_subjects(q, any_context);
  std::erase_if(subjects, [&](const found_subject& s) {
    const bool is_deleted = s.second->latest == 0;
    return s.second->highest == 0 || (is_deleted ? !with_deleted : only_deleted);
  });
  const auto [first, end] = page_of(q, subjects.size(), names_per_answer);
  boost::json::array names;
  const bool is_summary = q.is_set("jackdaw.summary");
  for (std::size_t i = first; i < end; ++i)
    names.push_back(is_summary ? subject_summary(q.table, subjects[i]) : boost::json::value(*subjects[i].first));
  return answer_json(std::move(names));
}

refusable<rest_decision> list_schemas(const inquiry& q) {
  const auto aliases = q.is_set("aliases") ? all_aliases(q) : std::map<std::string, boost::json::array>();
  boost::json::array schemas;
  std::size_t bytes = 0;
  for (const auto& [subject, version] : versions_on_page(q)) {
    const auto found = find_version(q.table, parse_subject(*subject), version, true);
    bytes += bytes_of(*found->schema);
    const auto known = aliases.find(*subject);
    if (known != aliases.end()) bytes += bytes_of_names(known->second);
    if (bytes > bytes_per_answer)
      return malformed("The response would exceed 64 MiB. Request fewer schemas with limit=.");
    boost::json::object schema = json_of(q, *found);
    if (known != aliases.end()) schema["aliases"] = known->second;
    schemas.emplace_back(std::move(schema));
  }
  return answer_json(std::move(schemas));
}

refusable<rest_decision> list_contexts(const inquiry& q) {
  const std::string_view prefix = q.text("contextPrefix").value_or("");
  std::vector<std::string> contexts;
  if (default_context.starts_with(prefix)) contexts.emplace_back(default_context);
  for (const auto& [context, entry] : q.table.contexts()) {
    if (!entry.is_removed && context != default_context && context.starts_with(prefix)) contexts.push_back(context);
  }
  const auto [first, end] = page_of(q, contexts.size(), names_per_answer);
  return answer_json(boost::json::array(contexts.data() + first, contexts.data() + end));
}

}  // namespace jackdaw::registry
