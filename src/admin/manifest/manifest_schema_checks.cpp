#include "manifest_schema_checks.hpp"

#include <boost/json/serialize.hpp>

#include "jackdaw/schema/compatibility.hpp"

namespace jackdaw::admin {
namespace {

std::vector<std::int32_t> versions_or_none(registry_client& registry, const std::string& subject, bool with_deleted) {
  auto versions = attempt([&] { return list_version_numbers(registry, subject, with_deleted); });
  if (!versions && versions.error().status != failure_kind::not_found) throw versions.error();
  return versions ? std::move(*versions) : std::vector<std::int32_t>();
}

class planned_schema_checker {
 public:
  planned_schema_checker(registry_client& registry, const manifest_plan& plan) : registry_(registry), plan_(plan) {}

  // Call in the order of registration.
  void check(const std::string& subject, const schema_candidate& candidate) {
    uses_planned_version_ = false;
    const auto parsed = parse_with_references(candidate, schema::schema_age::is_new);
    planned_[subject] = &candidate;
    // The registry has more rules, such as compatibility groups, but knows neither planned versions nor levels.
    const bool is_local = uses_planned_version_ || plan_.compatibility_levels.contains(subject);
    const auto verdict = is_local ? check_locally(subject, candidate, *parsed) : check_remotely(subject, candidate);
    if (verdict.is_compatible) return;
    auto why = unfit(subject, verdict.why);
    for (const auto& reason : verdict.why.reasons) why.text += "\n- " + reason;
    throw why;
  }

 private:
  boost::json::value find_referenced(const schema_reference& wanted) {
    if (const auto planned = planned_.find(wanted.subject); planned != planned_.end()) {
      const auto versions = versions_or_none(registry_, wanted.subject, true);
      if (wanted.version == (versions.empty() ? 1 : versions.back() + 1)) {
        uses_planned_version_ = true;
        boost::json::array references;
        for (const auto& r : planned->second->references)
          references.push_back(boost::json::object{{"name", r.name}, {"subject", r.subject}, {"version", r.version}});
        return boost::json::object{{"schema", planned->second->schema}, {"references", std::move(references)}};
      }
    }
    const auto version = std::to_string(wanted.version);
    auto found = attempt([&] {
      return registry_.get({.path = {"subjects", wanted.subject, "versions", version}, .query = {{"deleted", "true"}}});
    });
    if (found) return std::move(*found);
    if (found.error().status != failure_kind::not_found) throw found.error();
    throw usage("it references version " + version + " of " + wanted.subject +
                ", which neither exists nor is in the plan");
  }

  schema::schema_ptr parse_with_references(const schema_candidate& candidate, schema::schema_age age) {
    const auto dependencies = dependencies_of(
        candidate.references, [this](const schema_reference& wanted) { return find_referenced(wanted); });
    return need(schema::parse(candidate.type, candidate.schema, dependencies, age));
  }

  schema_verdict check_remotely(const std::string& subject, const schema_candidate& candidate) {
    auto verdict = attempt([&] { return check_schema(registry_, subject, "", candidate); });
    if (!verdict && verdict.error().status != failure_kind::not_found) throw verdict.error();
    return verdict ? std::move(*verdict) : schema_verdict{true, {}};
  }

  std::string planned_level(const std::string& subject) {
    const auto planned = plan_.compatibility_levels.find(subject);
    if (planned == plan_.compatibility_levels.end()) return fetch_setting(registry_, registry_setting::level, subject);
    if (planned->second) return *planned->second;
    const auto context = subject.starts_with(":.") ? subject.substr(0, subject.find(':', 1) + 1) : std::string();
    return fetch_setting(registry_, registry_setting::level, context);
  }

  schema_verdict check_locally(const std::string& subject, const schema_candidate& candidate,
                               const schema::parsed_schema& parsed) {
    auto versions = versions_or_none(registry_, subject, false);
    if (versions.empty()) return {true, {}};
    const auto name = planned_level(subject);
    const auto level = schema::compatibility_named(name);
    if (!level) throw failure(failure_kind::failed, "the registry has an unknown compatibility level: " + name);
    if (!name.ends_with("_TRANSITIVE")) versions = {versions.back()};
    std::vector<schema::earlier_version> history;
    for (const auto version : versions) {
      const auto old = fetch_version(registry_, subject, std::to_string(version));
      const auto type = schema::type_named(old.type).value_or(schema::schema_type::avro);
      history.push_back({version, parse_with_references({type, old.schema, old.references}, schema::schema_age::old)});
    }
    const auto config = registry_.get({.path = {"config", subject}, .query = {{"defaultToGlobal", "true"}}});
    const auto policy = text_at(config, "compatibilityPolicy") == "LENIENT" ? schema::compatibility_policy::lenient
                                                                            : schema::compatibility_policy::strict;
    const auto verdict = schema::check(parsed, history, *level, policy);
    auto why = read_messages(verdict.messages, candidate.schema);
    why.level = name;
    return {verdict.is_compatible, std::move(why)};
  }

  registry_client& registry_;
  const manifest_plan& plan_;
  std::map<std::string, const schema_candidate*> planned_;
  bool uses_planned_version_ = false;
};

// Any version of any subject can reference it, also outside the manifest.
void check_subject_is_unreferenced(registry_client& registry, const std::string& subject,
                                   const std::set<std::string>& deleted) {
  for (const auto version : list_version_numbers(registry, subject)) {
    const auto ids = registry.get({.path = {"subjects", subject, "versions", std::to_string(version), "referencedby"}});
    for (const auto& id : elements_of(ids)) {
      const auto users = registry.get(
          {.path = {"schemas", "ids", boost::json::serialize(id), "versions"}, .query = {{"subject", subject}}});
      for (const auto& user : elements_of(users)) {
        if (const auto name = text_at(user, "subject"); !deleted.contains(name))
          throw usage("it cannot be deleted, because subject " + name + " references it; declare it");
      }
    }
  }
}

}  // namespace

void check_planned_subjects(registry_client& registry, const manifest_plan& plan,
                            const std::function<void(const std::string& label, const failure&)>& on_rejected) {
  const auto run = [&on_rejected](const std::string& subject, const auto& check) {
    if (const auto checked = attempt(check); !checked) on_rejected("subject " + subject, checked.error());
  };
  planned_schema_checker checker(registry, plan);
  for (const auto& entry : plan.new_schemas) run(entry.first, [&] { checker.check(entry.first, entry.second); });
  const std::set<std::string> deleted(plan.deleted_subjects.begin(), plan.deleted_subjects.end());
  for (const auto& subject : deleted) run(subject, [&] { check_subject_is_unreferenced(registry, subject, deleted); });
}

}  // namespace jackdaw::admin
