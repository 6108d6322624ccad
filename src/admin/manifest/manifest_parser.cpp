#include <fmt/format.h>

#include <algorithm>
#include <tuple>

#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/manifest.hpp"
#include "jackdaw/base/text.hpp"
#include "jackdaw/schema/compatibility.hpp"
#include "jackdaw/security/sasl.hpp"
#include "manifest_keys.hpp"
#include "yaml_reader.hpp"

namespace jackdaw::admin {
namespace {

// Adds the value's location to a failure of `work`.
template <class Work>
auto checked_at(const yaml_value& value, const Work& work) {
  auto done = attempt(work);
  if (!done) value.reject(done.error().reason());
  return std::move(*done);
}

std::string manifest_config_value(config_scope scope, const yaml_member& config) {
  std::string text;
  for (const auto& item : config.value.is_list() ? config.value.items() : std::vector{config.value})
    text += (text.empty() ? "" : ",") + item.text();
  const auto* key = find_key(scope, config.name);
  if ((key != nullptr && key->is_sensitive()) || config.name.ends_with("password") ||
      config.name.ends_with("jaas.config"))
    config.key.reject(config.name + " is a secret, which a manifest must not contain; use jackdaw config set");
  if (is_throttle_config(config.name)) config.key.reject(config.name + " is managed by jackdaw reassign; remove it");
  if (key == nullptr) return text;
  if (config.value.is_list() && key->type != config_type::list) config.value.reject(config.name + " is not a list");
  return checked_at(config.value, [&] {
    const auto converted = need(parse_setting(config.name + '=' + text)).second;
    need(parse(*key, converted));
    return canonical(*key, converted);
  });
}

std::vector<resource_pattern> manifest_acl_resources(const yaml_fields& fields) {
  const auto pattern = fields.flag("prefix") ? metadata::pattern_type::prefixed : metadata::pattern_type::literal;
  std::vector<resource_pattern> resources;
  for (const auto& [key, type] : acl_resource_keys) {
    if (const auto name = fields.find(key)) resources.push_back({type, name->name(), pattern});
  }
  if (fields.flag("cluster"))
    resources.push_back({metadata::resource_type::cluster, std::string(metadata::cluster_resource)});
  return resources;
}

class manifest_parser {
 public:
  manifest_parser(const std::string& path, const schema_file_reader& read, manifest& into)
      : directory_(path.substr(0, path.rfind('/') + 1)), read_(read), into_(into) {}

  void add_document(const yaml_value& root) {
    const yaml_fields fields(root, {"prefixes", "cluster", "topics", "users", "acls", "quotas", "schemas"});
    prefix_set prefixes;
    for (const auto& prefix : fields.items("prefixes")) {
      if (prefix.text().ends_with('*'))
        prefix.reject("a prefix has no wildcard; remove the *, or use \"\" for all names");
      prefixes.insert(prefix.text());
    }
    bool has_sections = false;
    const auto open = [&](std::string_view key, manifest_section section) {
      const auto value = fields.find(key);
      if (!value) return value;
      // A failed template, or entries that are commented out, must not make --prune delete everything.
      if (value->is_null())
        value->reject(fmt::format("section {} has no value; remove it, or write {} to declare that it is empty", key,
                                  section == manifest_section::cluster ? "{}" : "[]"));
      has_sections = true;
      file_sections_.insert(section);
      claim(section, prefixes);
      return value;
    };
    if (const auto cluster = open("cluster", manifest_section::cluster))
      add_configs(yaml_fields(*cluster, {"configs"}), config_scope::broker, "cluster", into_.resources.cluster_configs);
    const auto add_each = [&](std::string_view key, manifest_section section, auto add) {
      if (!open(key, section)) return;
      for (const auto& item : fields.items(key)) (this->*add)(item);
    };
    add_each("topics", manifest_section::topics, &manifest_parser::add_topic);
    add_each("users", manifest_section::users, &manifest_parser::add_user);
    add_each("acls", manifest_section::acls, &manifest_parser::add_acl);
    add_each("quotas", manifest_section::quotas, &manifest_parser::add_quota);
    add_each("schemas", manifest_section::schemas, &manifest_parser::add_subject);
    if (!has_sections) shared_prefixes_.merge(prefixes);
  }

  // Prefixes without sections apply to the rest of their file, or else to all files.
  void finish() {
    into_.sections.insert(file_sections_.begin(), file_sections_.end());
    for (const auto section : all_manifest_sections) {
      if (file_sections_.empty() || file_sections_.contains(section)) claim(section, shared_prefixes_);
    }
  }

 private:
  void claim(manifest_section section, const prefix_set& prefixes) {
    if (!prefixes.empty()) into_.prefixes[section].insert(prefixes.begin(), prefixes.end());
  }

  void declare(const std::string& label, const yaml_value& at) {
    const auto [first, is_new] = into_.locations.emplace(label, at.location());
    if (!is_new) at.reject(fmt::format("duplicate {}; it is also at {}", label, first->second));
  }

  std::string resolve(const yaml_value& path) const {
    const auto name = path.name();
    return name.starts_with('/') ? name : directory_ + name;
  }

  // The planner rejects unknown keys, because only the cluster can tell whether it has more keys than this version.
  void add_configs(const yaml_fields& fields, config_scope scope, const std::string& label, config_map& configs) {
    const auto mapping = fields.find("configs");
    if (!mapping) return;
    for (const auto& config : mapping->members()) {
      declare(label + " config " + config.name, config.key);
      configs[config.name] = manifest_config_value(scope, config);
    }
  }

  void add_topic(const yaml_value& entry) {
    const yaml_fields fields(entry, {"name", "partitions", "replicationFactor", "configs", "allowReserved"});
    const auto at = fields.required("name");
    const auto name = at.name();
    constexpr std::string_view internal_topics[] = {"__cluster_metadata", "__consumer_offsets", "__remote_log_metadata",
                                                    "__share_group_state", "__transaction_state"};
    if (std::ranges::count(internal_topics, name) != 0)
      at.reject("topic " + name + " is internal, and cannot be declared");
    if (!fields.flag("allowReserved") && is_reserved_topic(name))
      at.reject("topic " + name + " has a name that is reserved for Kafka, Streams, Connect or a schema registry; " +
                "to manage it anyway, add allowReserved: true");
    declare("topic " + name, at);
    auto& topic = into_.resources.topics[name];
    if (const auto count = fields.find("partitions")) topic.partitions = count->positive_integer();
    if (const auto factor = fields.find("replicationFactor"))
      topic.replication_factor = factor->positive_integer(INT16_MAX);
    add_configs(fields, config_scope::topic, "topic " + name, topic.configs);
  }

  void add_user(const yaml_value& entry) {
    const yaml_fields fields(entry, {"name", "mechanisms", "passwordEnv", "passwordFile"});
    const auto at = fields.required("name");
    const auto name = at.name();
    declare("user " + name, at);
    auto& mechanisms = into_.resources.users[name];
    for (const auto& item : fields.items("mechanisms")) {
      const auto mechanism = security::scram_mechanism_named(item.text());
      if (!mechanism) item.reject("unknown mechanism '" + item.text() + "'; expected SCRAM-SHA-256 or SCRAM-SHA-512");
      if (!mechanisms.insert(*mechanism).second) item.reject("duplicate mechanism " + item.text());
    }
    const auto variable = fields.find("passwordEnv");
    const auto file = fields.find("passwordFile");
    if (variable && file) file->reject("passwordEnv and passwordFile cannot be combined");
    if (variable) into_.passwords[name] = {password_source::kind::environment, variable->name()};
    if (file) into_.passwords[name] = {password_source::kind::file, resolve(*file)};
  }

  void add_acl(const yaml_value& entry) {
    const yaml_fields fields(entry, {"principal", "operations", "topic", "group", "transactionalId", "delegationToken",
                                     "userResource", "cluster", "prefix", "host", "deny"});
    acl_grant grant{fields.required("principal").name(), {}, manifest_acl_resources(fields)};
    if (grant.resources.empty()) entry.reject("an ACL requires topic, group, transactionalId or cluster: true");
    const auto operations = fields.required("operations");
    for (const auto& operation : operations.items()) grant.operations.push_back(operation.name());
    if (const auto host = fields.find("host")) grant.host = host->name();
    if (fields.flag("deny")) grant.permission = metadata::acl_permission::deny;
    auto acls = checked_at(operations, [&] { return acls_of(grant); });
    into_.resources.acls.insert(acls.begin(), acls.end());
    for (const auto& acl : acls) into_.locations.emplace(acl_label(acl), entry.location());
    // Roles overlap, and a template cannot tell which entries are equivalent, so only a repeated entry is a duplicate.
    const auto [first, is_new] =
        acl_entries_.emplace(std::tuple(std::move(acls), grant.operations, fields.flag("prefix")), entry.location());
    if (!is_new) entry.reject("duplicate ACL; it is also at " + first->second);
  }

  void add_quota(const yaml_value& entry) {
    const yaml_fields fields(entry,
                             {"user", "clientId", "ip", "defaultUser", "defaultClientId", "defaultIp", "limits"});
    quota_target target;
    for (const auto& key : quota_entity_keys) {
      const auto name = fields.find(key.name_key);
      if (name) target[std::string(key.type)] = name->name();
      if (fields.flag(key.default_key) && !target.emplace(key.type, std::nullopt).second)
        entry.reject(fmt::format("{} and {} cannot be combined", key.name_key, key.default_key));
    }
    if (target.empty()) entry.reject("a quota requires user, clientId or ip, or one of their defaults");
    if (target.contains("ip") && target.size() > 1) entry.reject("an IP quota cannot have a user or client ID");
    declare(quota_label(target), entry);
    const auto scope = target.contains("ip") ? config_scope::ip_quota : config_scope::client_quota;
    auto& limits = into_.resources.quotas[target];
    for (const auto& limit : fields.required("limits").members()) {
      if (find_key(scope, limit.name) == nullptr) {
        std::string known;
        for (const auto* key : keys_of(scope)) known += (known.empty() ? "" : ", ") + std::string(key->name);
        limit.key.reject(fmt::format("unknown quota '{}'; expected one of {}", limit.name, known));
      }
      limits[limit.name] = limit.value.positive_number();
    }
  }

  void add_subject(const yaml_value& entry) {
    const yaml_fields fields(entry, {"subject", "file", "type", "compatibility", "references"});
    const auto at = fields.required("subject");
    declare("subject " + at.name(), at);
    auto& subject = into_.resources.subjects[at.name()];
    const auto file = fields.required("file");
    const auto path = resolve(file);
    subject.candidate.schema = checked_at(file, [&] { return read_(path); });
    subject.candidate.type = guess_type(path, subject.candidate.schema);
    if (const auto type = fields.find("type")) {
      const auto* format = std::ranges::find(schema_formats, type->text(), &schema_format::name);
      if (format == std::end(schema_formats))
        type->reject("unknown schema type '" + type->text() + "'; expected avro, protobuf or json-schema");
      subject.candidate.type = format->type;
    }
    if (const auto value = fields.find("compatibility")) {
      const auto level = schema::compatibility_named(value->text());
      if (!level) value->reject("unknown compatibility level '" + value->text() + "'; expected one such as BACKWARD");
      subject.compatibility = std::string(schema::name_of(*level));
    }
    for (const auto& item : fields.items("references")) {
      const yaml_fields reference(item, {"name", "subject", "version"});
      subject.candidate.references.push_back({reference.required("name").name(), reference.required("subject").name(),
                                              reference.required("version").positive_integer()});
    }
  }

  std::string directory_;  // empty, or ends with '/'
  const schema_file_reader& read_;
  manifest& into_;
  std::map<std::tuple<std::vector<metadata::acl>, std::vector<std::string>, bool>, std::string> acl_entries_;
  std::set<manifest_section> file_sections_;
  prefix_set shared_prefixes_;
};

}  // namespace

void parse_manifest(const std::string& path, std::string_view text, const schema_file_reader& read, manifest& into) {
  manifest_parser parser(path, read, into);
  read_yaml(path, text, [&parser](const yaml_value& root) { parser.add_document(root); });
  parser.finish();
}

}  // namespace jackdaw::admin
