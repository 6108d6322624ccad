#include "schema_requests_by_id.hpp"

#include <boost/json/array.hpp>
#include <charconv>

#include "candidates.hpp"
#include "guids.hpp"
#include "schema_tags.hpp"
#include "stored_versions.hpp"

namespace jackdaw::registry {
namespace {

constexpr std::size_t uses_per_answer = 20'000;

struct schema_by_id {
  std::string context;
  std::int32_t id = 0;
  const schema_entry* entry = nullptr;
  subject_version at;  // a version that has it: the newest of the subject that was asked for
};

bool is_deleted_version(const registry_table& table, const subject_version& at) {
  return table.find_subject(at.subject)->versions.find(at.version)->is_deleted;
}

// The first version with this schema that isn't deleted; else the first of all.
const subject_version& first_use_of(const registry_table& table, const schema_entry& entry) {
  for (auto at = entry.versions.begin(); at != entry.versions.end(); ++at) {
    if (!is_deleted_version(table, at.key())) return at.key();
  }
  return entry.versions.begin().key();
}

// Of a context, or, where a subject is named, only if it has the schema.
std::optional<schema_by_id> find_schema_of(const registry_table& table, std::int32_t id, const subject_name& subject) {
  const schema_entry* entry = table.find_schema(subject.context, id);
  if (!entry) return std::nullopt;
  if (subject.subject.empty()) return schema_by_id{subject.context, id, entry, first_use_of(table, *entry)};
  const std::string name = subject.full();
  std::optional<schema_by_id> found;
  for (auto at = entry->versions.lower_bound(subject_version{name, 0}); at != entry->versions.end(); ++at) {
    if (at.key().subject != name) break;
    found = schema_by_id{subject.context, id, entry, at.key()};
  }
  return found;
}

// A subject without a context may be in any; failing that, its context alone counts.
std::optional<schema_by_id> find_schema_for(const inquiry& q, std::int32_t id) {
  const subject_name asked = q.with_alias(q.text("subject").value_or(""));
  if (auto found = find_schema_of(q.table, id, asked)) return found;
  if (asked.subject.empty() || !asked.is_in_default_context()) return std::nullopt;
  for (const auto& [context, entry] : q.table.contexts()) {
    if (auto found = find_schema_of(q.table, id, {context, asked.subject})) return found;
  }
  return find_schema_of(q.table, id, {});
}

// Under the name of a subject that the caller may read; false if there is none.
bool show_readable(const inquiry& q, schema_by_id& found) {
  if (q.is_allowed(needed_right::read, found.at.subject)) return true;
  for (const auto& [at, member] : found.entry->versions) {
    if (at.subject == found.at.subject || !q.is_allowed(needed_right::read, at.subject)) continue;
    found.at = at;
    return true;
  }
  return false;
}

refusable<schema_by_id> read_schema(const inquiry& q) {
  const std::string_view text = q.names[0];
  std::int32_t id = 0;
  const auto read = std::from_chars(text.data(), text.data() + text.size(), id);
  if (read.ec != std::errc() || read.ptr != text.data() + text.size()) return not_found();
  auto found = find_schema_for(q, id);
  if (!found) return schema_not_found(text);
  if (!show_readable(q, *found)) return denied_schema(text);
  return std::move(*found);
}

// Those that may be seen, in the order of subjects.
std::vector<subject_version> uses_of(const inquiry& q, const schema_by_id& found) {
  std::vector<subject_version> uses;
  const bool with_deleted = q.is_set("deleted");
  for (const auto& [at, member] : found.entry->versions) {
    const bool is_there = with_deleted || !is_deleted_version(q.table, at);
    if (is_there && q.is_allowed(needed_right::read, at.subject)) uses.push_back(at);
  }
  return uses;
}

std::optional<schema_by_id> find_by_guid(const registry_table& table, std::string_view context, const uuid& guid) {
  const context_entry* entry = table.find_context(context);
  const auto id = entry ? entry->id_of(guid) : std::nullopt;
  return id ? find_schema_of(table, *id, {std::string(context), {}}) : std::nullopt;
}

}  // namespace

refusable<std::string> formatted_text(const inquiry& q, const subject_name& subject,
                                      const metadata::registered_schema& schema) {
  const std::string_view format = q.text("format").value_or("");
  if (format.empty() || format == "default") return schema.text;  // without parsing it
  const auto parsed = parse_stored(q, subject, schema, shown_references::yes);
  if (!parsed) return parsed.error();
  auto text = (*parsed)->formatted(format);
  if (!text)
    return invalid_schema("Cannot convert the schema to format " + std::string(format) + ": " + text.error().detail);
  return std::move(*text);
}

refusable<rest_decision> get_schema_by_id(const inquiry& q) {
  const auto found = read_schema(q);
  if (!found) return found.error();
  const subject_name subject = parse_subject(found->at.subject);
  auto text = formatted_text(q, subject, *found->entry->schema);
  if (!text) return text.error();
  boost::json::object o{{"subject", found->at.subject}, {"version", found->at.version}};
  put_schema(o, *found->entry->schema, q.text("referenceFormat") == "qualified" ? &subject : nullptr);
  o["schema"] = std::move(*text);
  o["deleted"] = is_deleted_version(q.table, found->at);
  if (const auto tags = put_found_tags(q, *found->entry->schema, o); !tags) return tags.error();
  if (q.is_set("fetchMaxId")) o["maxId"] = q.table.find_context(found->context)->last_schema_id;
  return answer_json(std::move(o));
}

refusable<rest_decision> get_text_by_id(const inquiry& q) {
  const auto found = read_schema(q);
  if (!found) return found.error();
  auto text = formatted_text(q, parse_subject(found->at.subject), *found->entry->schema);
  if (!text) return text.error();
  return rest_decision{{200, std::move(*text)}, {}};
}

refusable<rest_decision> get_subjects_by_id(const inquiry& q) {
  const auto found = read_schema(q);
  if (!found) return found.error();
  std::vector<std::string> subjects;
  for (auto& at : uses_of(q, *found)) {
    if (subjects.empty() || subjects.back() != at.subject) subjects.push_back(std::move(at.subject));
  }
  const auto [first, end] = page_of(q, subjects.size(), uses_per_answer);
  return answer_json(boost::json::array(subjects.data() + first, subjects.data() + end));
}

refusable<rest_decision> get_versions_by_id(const inquiry& q) {
  const auto found = read_schema(q);
  if (!found) return found.error();
  const auto uses = uses_of(q, *found);
  const auto [first, end] = page_of(q, uses.size(), uses_per_answer);
  boost::json::array list;
  for (std::size_t i = first; i < end; ++i)
    list.emplace_back(boost::json::object{{"subject", uses[i].subject}, {"version", uses[i].version}});
  return answer_json(std::move(list));
}

refusable<rest_decision> get_schema_by_guid(const inquiry& q) {
  const auto guid = parse_guid(q.names[0]);
  if (!guid) return schema_not_found(q.names[0]);
  auto found = find_by_guid(q.table, default_context, *guid);
  for (auto at = q.table.contexts().begin(); !found && at != q.table.contexts().end(); ++at)
    found = find_by_guid(q.table, at.key(), *guid);
  if (!found) return schema_not_found(q.names[0]);
  if (!show_readable(q, *found)) return denied_schema(q.names[0]);
  auto text = formatted_text(q, parse_subject(found->at.subject), *found->entry->schema);
  if (!text) return text.error();
  boost::json::object o;
  put_schema(o, *found->entry->schema, nullptr);
  o["schema"] = std::move(*text);
  return answer_json(std::move(o));
}

refusable<rest_decision> get_ids_by_guid(const inquiry& q) {
  boost::json::array list;
  const auto guid = parse_guid(q.names[0]);
  for (const auto& [context, entry] : q.table.contexts()) {
    auto found = guid ? find_by_guid(q.table, context, *guid) : std::nullopt;
    if (found && show_readable(q, *found))
      list.emplace_back(boost::json::object{{"context", context}, {"id", found->id}});
  }
  return answer_json(std::move(list));
}

}  // namespace jackdaw::registry
