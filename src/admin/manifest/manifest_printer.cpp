#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "jackdaw/admin/acl_requests.hpp"
#include "jackdaw/admin/manifest.hpp"
#include "jackdaw/base/text.hpp"
#include "manifest_keys.hpp"
#include "yaml_writer.hpp"

namespace jackdaw::admin {
namespace {

void emit_configs(yaml_writer& out, config_scope scope, const config_map& configs) {
  if (configs.empty()) return;
  out.text("configs");
  out.begin_mapping();
  for (const auto& [name, value] : configs) {
    const auto* key = find_key(scope, name);
    const bool is_text = key == nullptr || key->type == config_type::string || key->type == config_type::list ||
                         key->type == config_type::class_name;
    is_text ? out.text(name, value) : out.literal(name, value);
  }
  out.end_mapping();
}

void emit_topic(yaml_writer& out, const std::string& name, const topic_spec& topic) {
  out.text("name", name);
  if (topic.partitions) out.literal("partitions", std::to_string(*topic.partitions));
  if (topic.replication_factor) out.literal("replicationFactor", std::to_string(*topic.replication_factor));
  emit_configs(out, config_scope::topic, topic.configs);
}

void emit_user(yaml_writer& out, const std::string& name, const std::set<metadata::scram_mechanism>& mechanisms) {
  out.text("name", name);
  if (mechanisms.empty()) return;
  out.text("mechanisms");
  out.begin_list(true);
  for (const auto mechanism : mechanisms) out.text(scram_mechanism_text(mechanism));
  out.end_list();
}

// The key is the principal, which sorts first, and an ACL without its operation.
using acl_group_key = std::pair<std::string, metadata::acl>;
using acl_operation_set = std::set<metadata::acl_operation>;

std::map<acl_group_key, acl_operation_set> group_acl_operations(const std::set<metadata::acl>& acls) {
  std::map<acl_group_key, acl_operation_set> groups;
  for (auto entry : acls) {
    const auto operation = std::exchange(entry.operation, metadata::acl_operation::any);
    groups[{entry.principal, entry}].insert(operation);
  }
  return groups;
}

void emit_acl_operations(yaml_writer& out, metadata::resource_type type, const acl_operation_set& operations) {
  out.text("operations");
  out.begin_list(true);
  auto remaining = operations;
  for (const auto* role : {"produce", "consume"}) {
    acl_operation_set needed;
    for (const auto& entry : operations_of_role(role)) {
      if (entry.on == type) needed.insert(entry.what);
    }
    if (needed.empty() || !std::ranges::includes(operations, needed)) continue;
    out.text(role);
    for (const auto operation : needed) remaining.erase(operation);
  }
  for (const auto operation : remaining) out.text(to_lower(security::word_of(operation)));
  out.end_list();
}

void emit_acl(yaml_writer& out, const acl_group_key& group, const acl_operation_set& operations) {
  const auto& entry = group.second;
  out.text("principal", entry.principal);
  emit_acl_operations(out, entry.type, operations);
  for (const auto& [key, type] : acl_resource_keys) {
    if (type == entry.type) out.text(key, entry.name);
  }
  if (entry.type == metadata::resource_type::cluster) out.literal("cluster", "true");
  if (entry.pattern == metadata::pattern_type::prefixed) out.literal("prefix", "true");
  if (entry.host != metadata::any_name) out.text("host", entry.host);
  if (entry.permission == metadata::acl_permission::deny) out.literal("deny", "true");
}

void emit_quota(yaml_writer& out, const quota_target& target, const quota_limits& limits) {
  for (const auto& key : quota_entity_keys) {
    const auto part = target.find(std::string(key.type));
    if (part == target.end()) continue;
    part->second ? out.text(key.name_key, *part->second) : out.literal(key.default_key, "true");
  }
  out.text("limits");
  out.begin_mapping();
  for (const auto& [name, value] : limits) out.literal(name, fmt::format("{}", value));
  out.end_mapping();
}

// Subjects can contain any character. Upper case is escaped too, because some file systems ignore case.
std::string schema_file_stem(std::string_view subject) {
  std::string stem;
  for (const char c : subject) {
    const bool is_safe =
        (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-' || c == '_' || (c == '.' && !stem.empty());
    stem += is_safe ? std::string(1, c) : fmt::format("%{:02X}", static_cast<unsigned char>(c));
  }
  return stem;
}

void emit_subject(yaml_writer& out, const std::string& name, const subject_spec& subject,
                  std::map<std::string, std::string>& files) {
  const auto& format = *std::ranges::find(schema_formats, subject.candidate.type, &schema_format::type);
  const auto path = "schemas/" + schema_file_stem(name) + std::string(format.extension);
  files[path] = subject.candidate.schema;
  out.text("subject", name);
  out.text("file", path);
  out.text("type", format.name);
  if (subject.compatibility) out.text("compatibility", *subject.compatibility);
  if (subject.candidate.references.empty()) return;
  out.text("references");
  out.begin_list();
  for (const auto& reference : subject.candidate.references) {
    out.begin_mapping();
    out.text("name", reference.name);
    out.text("subject", reference.subject);
    out.literal("version", std::to_string(reference.version));
    out.end_mapping();
  }
  out.end_list();
}

}  // namespace

printed_manifest print_manifest(const cluster_resources& resources, const std::set<manifest_section>& sections) {
  printed_manifest printed;
  yaml_writer out;
  const auto emit_list = [&](manifest_section section, std::string_view key, const auto& entries, const auto& emit) {
    if (!sections.contains(section)) return;
    out.text(key);
    out.begin_list();
    for (const auto& [name, entry] : entries) {
      out.begin_mapping();
      emit(out, name, entry);
      out.end_mapping();
    }
    out.end_list();
  };
  out.begin_mapping();
  if (sections.contains(manifest_section::cluster)) {
    out.text("cluster");
    out.begin_mapping();
    emit_configs(out, config_scope::broker, resources.cluster_configs);
    out.end_mapping();
  }
  emit_list(manifest_section::topics, "topics", resources.topics, emit_topic);
  emit_list(manifest_section::users, "users", resources.users, emit_user);
  emit_list(manifest_section::acls, "acls", group_acl_operations(resources.acls), emit_acl);
  emit_list(manifest_section::quotas, "quotas", resources.quotas, emit_quota);
  emit_list(manifest_section::schemas, "schemas", resources.subjects,
            [&printed](yaml_writer& to, const std::string& name, const subject_spec& subject) {
              emit_subject(to, name, subject, printed.schema_files);
            });
  out.end_mapping();
  printed.yaml = out.finish();
  return printed;
}

}  // namespace jackdaw::admin
