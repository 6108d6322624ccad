#include "compatibility_checks.hpp"

#include <algorithm>
#include <boost/json/array.hpp>
#include <optional>

#include "contracts.hpp"
#include "jackdaw/schema/compatibility.hpp"
#include "reserved_fields.hpp"
#include "scopes.hpp"

namespace jackdaw::registry {
namespace {

bool looks_at_all(schema::compatibility level) noexcept {
  return level == schema::compatibility::backward_transitive || level == schema::compatibility::forward_transitive ||
         level == schema::compatibility::full_transitive;
}

// Those that `level` holds a schema against, and no more: each must be parsed.
std::vector<found_version> versions_to_check(std::vector<found_version> earlier,
                                             const metadata::registry_settings& settings, schema::compatibility level,
                                             const metadata::registered_schema& schema) {
  if (settings.compatibility_group) {
    const std::string_view group = property_of(schema.metadata, *settings.compatibility_group);
    std::erase_if(earlier, [&](const found_version& v) {
      return property_of(v.schema->metadata, *settings.compatibility_group) != group;
    });
  }
  if (level == schema::compatibility::none) earlier.clear();
  if (!earlier.empty() && !looks_at_all(level)) earlier.erase(earlier.begin(), earlier.end() - 1);
  return earlier;
}

refusable<rest_decision> checked(const inquiry& q, const subject_name& subject,
                                 const std::vector<found_version>& earlier) {
  auto request = read_schema_request(q.call.body);
  if (!request) return request.error();
  const bool must_normalize = q.is_set("normalize") || settings_in_scope(q.table, subject).normalize.value_or(false);
  const auto brought = parse_candidate(q, subject, std::move(*request), schema_age::is_new, must_normalize);
  // As in Confluent's registry, a caller who asks for reasons gets an invalid schema's as a verdict.
  if (!brought && q.is_set("verbose") && brought.error().code == invalid_schema({}).code) {
    const boost::json::array messages(1, boost::json::value(brought.error().message));
    return answer_json(boost::json::object{{"is_compatible", false}, {"messages", messages}});
  }
  if (!brought) return brought.error();
  const auto why = why_incompatible(q, subject, *brought, earlier, unreadable_references::deny);
  if (!why) return why.error();
  boost::json::object o{{"is_compatible", why->empty()}};
  if (q.is_set("verbose")) o["messages"] = boost::json::array(why->begin(), why->end());
  return answer_json(std::move(o));
}

}  // namespace

refusable<std::vector<std::string>> why_incompatible(const inquiry& q, const subject_name& subject,
                                                     const candidate& brought,
                                                     const std::vector<found_version>& earlier,
                                                     unreadable_references if_unreadable) {
  const auto& settings = settings_in_scope(q.table, subject);
  const auto level = level_of(settings, q.options.default_level);
  const bool must_check_fields = settings.validate_fields.value_or(false);
  std::vector<std::string> messages;
  if (must_check_fields)
    messages = reserved_field_faults(*brought.schema, earlier.empty() ? nullptr : earlier.back().schema);
  std::vector<schema::earlier_version> history;
  std::optional<refusal> denial;
  for (const auto& v : versions_to_check(earlier, settings, level, *brought.schema)) {
    auto parsed = parse_stored(q, v.subject, *v.schema);
    if (!parsed && parsed.error().code == denied({}).code && if_unreadable == unreadable_references::omit_reasons) {
      denial = parsed.error();
      parsed = parse_stored(q, v.subject, *v.schema, shown_references::no);
    }
    if (!parsed) return denial ? *denial : parsed.error();
    history.push_back({v.version, std::move(*parsed)});
  }
  auto verdict = schema::check(*brought.parsed, history, level, policy_in_scope(q.table, subject));
  if (!verdict.is_compatible) {
    if (denial)
      verdict.messages = {"The reasons are omitted because they can reveal a referenced schema. " + denial->message};
    messages.insert(messages.end(), verdict.messages.begin(), verdict.messages.end());
    if (messages.empty()) messages.emplace_back("Incompatible with an earlier version");
  }
  if (!messages.empty())
    messages.push_back(std::string("{validateFields: '") + (must_check_fields ? "true" : "false") +
                       "', compatibility: '" + std::string(schema::name_of(level)) + "'}");
  return messages;
}

std::vector<found_version> live_versions(const registry_table& table, const subject_name& subject) {
  std::vector<found_version> live;
  const subject_entry* entry = table.find_subject(subject.full());
  if (!entry) return live;
  for (const auto& [version, stored] : entry->versions) {
    if (stored.is_deleted) continue;
    live.push_back({subject, version, &stored, table.find_schema(subject.context, stored.schema_id)->schema.get()});
  }
  return live;
}

refusable<rest_decision> check_against_version(const inquiry& q) {
  const subject_name subject = q.subject();
  const auto version = read_version(q.names[1]);
  if (!version) return version.error();
  const auto found = find_version(q.table, subject, *version, false);
  if (!found && *version != 0) return version_not_found(*version);
  return checked(q, subject, found ? std::vector{*found} : std::vector<found_version>());
}

refusable<rest_decision> check_against_all(const inquiry& q) {
  const subject_name subject = q.subject();
  return checked(q, subject, live_versions(q.table, subject));
}

}  // namespace jackdaw::registry
