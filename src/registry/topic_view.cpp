#include "jackdaw/registry/topic_view.hpp"

#include <algorithm>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <functional>
#include <iterator>
#include <set>
#include <unordered_set>
#include <utility>

#include "policies.hpp"
#include "settings_requests.hpp"
#include "stored_versions.hpp"
#include "subject_name.hpp"

namespace jackdaw::registry {
namespace {

namespace json = boost::json;

// "null" for everybody.
json::value name_of_scope(const std::string& scope) { return scope.empty() ? json::value() : json::value(scope); }

json::object settings_key(std::string_view type, const std::string& scope) {
  return {{"keytype", type}, {"subject", name_of_scope(scope)}, {"magic", 0}};
}

using record_list = std::vector<topic_view::record>;

// Makes records of the versions, settings, modes and contexts that changes name, as the table has them.
class wanted_records {
 public:
  explicit wanted_records(const registry_table& table) : table_(table) {}

  void operator()(const metadata::subject_version_stored& v) {
    add_context(parse_subject(v.subject).context);  // a context comes with its first version
    add_version(v.subject, v.version);
  }
  void operator()(const metadata::subject_versions_deleted& d) {
    for (const std::int32_t version : d.versions) add_version(d.subject, version);
  }
  void operator()(const metadata::registry_settings_stored& s) {
    const std::string scope(without_policy_prefix(s.scope));
    if (!settings_scopes_.insert(scope).second) return;
    add(settings_key("CONFIG", scope), 0, [&]() -> std::optional<json::object> {
      const auto* settings = table_.find_settings(scope);
      if (settings == nullptr) return std::nullopt;
      return json_of_settings(*settings, own_policy(table_, scope), "compatibilityLevel");
    });
  }
  void operator()(const metadata::registry_mode_stored& m) {
    add(settings_key("MODE", m.scope), 0, [&]() -> std::optional<json::object> {
      const auto* mode = table_.find_mode(m.scope);
      return mode ? std::optional(json::object{{"mode", *mode}}) : std::nullopt;
    });
  }
  void operator()(const metadata::registry_context_stored& c) { add_context(c.context); }
  void operator()(const metadata::subject_set_aside&) {}

  record_list take() {
    std::stable_sort(all_.begin(), all_.end(), [](const auto& a, const auto& b) { return a.schema_id < b.schema_id; });
    record_list out;
    for (auto& one : all_) out.push_back(std::move(one.record));
    return out;
  }

 private:
  struct wanted_record {
    std::int32_t schema_id = 0;  // 0 where it is about no schema
    topic_view::record record;
  };

  void add_context(const std::string& name) {
    if (name == default_context || !contexts_.insert(name).second) return;
    add({{"keytype", "CONTEXT"}, {"tenant", "default"}, {"context", name}, {"magic", 0}}, 0,
        [&]() -> std::optional<json::object> {
          const auto* context = table_.find_context(name);
          if (context == nullptr || context->is_removed) return std::nullopt;
          return json::object{{"tenant", "default"}, {"context", name}};
        });
  }

  void add_version(const std::string& subject, std::int32_t version) {
    const auto* entry = table_.find_subject(subject);
    const auto* stored = entry != nullptr ? entry->versions.find(version) : nullptr;
    const std::int32_t id = stored != nullptr ? stored->schema_id : 0;
    add({{"keytype", "SCHEMA"}, {"subject", subject}, {"version", version}, {"magic", 1}}, id,
        [&]() -> std::optional<json::object> {
          if (stored == nullptr) return std::nullopt;
          json::object value{{"subject", subject}, {"version", version}, {"id", id}};
          put_schema(value, *table_.find_schema(parse_subject(subject).context, id)->schema, nullptr);
          value["deleted"] = stored->is_deleted;
          return value;
        });
  }

  template <class Value>
  void add(const json::object& key, std::int32_t schema_id, const Value& value) {
    const std::optional<json::object> said = value();
    all_.push_back({schema_id, {json::serialize(key), said ? std::optional(json::serialize(*said)) : std::nullopt}});
  }

  const registry_table& table_;
  std::vector<wanted_record> all_;
  std::set<std::string> contexts_;
  std::set<std::string> settings_scopes_;
};

// Several changes may name the same version, and each gave a record of what the table has in the end.
void leave_once_each(record_list& records) {
  std::unordered_set<std::string> keys;
  std::erase_if(records, [&keys](const auto& r) { return !keys.insert(r.key).second; });
}

std::size_t fingerprint_of(std::string_view value) { return std::hash<std::string_view>{}(value); }

}  // namespace

void topic_view::holds(std::string_view key, const std::optional<std::string_view>& value) {
  const auto found = known_.find(key);
  if (!value) {
    if (found != known_.end()) known_.erase(found);
  } else if (found != known_.end()) {
    found->second = fingerprint_of(*value);
  } else {
    known_.emplace(key, fingerprint_of(*value));
  }
}

std::vector<topic_view::record> topic_view::missing(const registry_table& table) const {
  wanted_records wanted(table);
  table.for_each_record([&wanted](const metadata::registry_change& change) { std::visit(wanted, change.what); });
  auto records = wanted.take();
  std::unordered_set<std::string_view> keys;
  for (const auto& r : records) keys.insert(r.key);
  record_list gone;
  for (const auto& [key, fingerprint] : known_) {
    if (!keys.contains(key)) gone.push_back({key, std::nullopt});
  }
  auto out = not_held(std::move(records));
  std::move(gone.begin(), gone.end(), std::back_inserter(out));
  return out;
}

std::vector<topic_view::record> topic_view::missing(
    const registry_table& table, std::span<const std::shared_ptr<const metadata::registry_change>> changes) const {
  wanted_records wanted(table);
  for (const auto& change : changes) std::visit(wanted, change->what);
  auto records = wanted.take();
  leave_once_each(records);
  return not_held(std::move(records));
}

std::vector<topic_view::record> topic_view::not_held(std::vector<record> wanted) const {
  std::vector<record> out;
  for (auto& r : wanted) {
    const auto found = known_.find(r.key);
    const bool is_held =
        r.value ? found != known_.end() && found->second == fingerprint_of(*r.value) : found == known_.end();
    if (!is_held) out.push_back({std::move(r.key), std::move(r.value)});
  }
  return out;
}

bool has_records(const registry_table& table) noexcept { return !table.subjects().empty(); }

}  // namespace jackdaw::registry
