// A manifest declares a cluster's resources in YAML, for `jackdaw export` and `jackdaw apply`. Pure.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "jackdaw/admin/acl_plans.hpp"
#include "jackdaw/admin/schemas.hpp"
#include "jackdaw/admin/scram_requests.hpp"
#include "jackdaw/base/config.hpp"

namespace jackdaw::admin {

enum class manifest_section : std::uint8_t { cluster, topics, users, acls, quotas, schemas };

struct topic_spec {
  std::optional<std::int32_t> partitions = {};          // empty: not managed
  std::optional<std::int32_t> replication_factor = {};  // empty: not managed; in a cluster, partitions differ
  config_map configs = {};                              // overrides only
  bool operator==(const topic_spec&) const = default;
};

// From "user", "client-id" or "ip" to a name. No name is the default of that type.
using quota_target = std::map<std::string, std::optional<std::string>>;
using quota_limits = std::map<std::string, double>;

struct subject_spec {
  schema_candidate candidate;
  std::optional<std::string> compatibility = {};  // empty: the subject has no level of its own
  bool has_schema_of(const subject_spec& other) const;
};

using mechanisms_by_user = std::map<std::string, std::set<metadata::scram_mechanism>>;

struct cluster_resources {
  config_map cluster_configs;
  std::map<std::string, topic_spec> topics;
  mechanisms_by_user users;  // no mechanisms: not managed
  std::set<metadata::acl> acls;
  std::map<quota_target, quota_limits> quotas;
  std::map<std::string, subject_spec> subjects;
};

struct password_source {
  enum class kind : std::uint8_t { environment, file };
  kind from = kind::environment;
  std::string name;  // of the environment variable, or the path
};

using prefix_set = std::set<std::string, std::less<>>;

struct manifest {
  cluster_resources resources;
  std::set<manifest_section> sections;  // only these are read from the cluster and pruned
  std::map<manifest_section, prefix_set> prefixes;
  std::map<std::string, password_source> passwords;  // by user
  std::map<std::string, std::string> locations;      // from a label such as "topic orders" to "FILE:LINE"

  bool has(manifest_section section) const { return sections.contains(section); }
  bool claims(manifest_section section, std::string_view name) const;
  // "FILE:LINE: LABEL: TEXT"
  std::string error_at(const std::string& label, std::string_view text) const;
};

// Returns a file's decoded text, or throws a failure.
using schema_file_reader = std::function<std::string(const std::string& path)>;
// Adds the UTF-8 text of the file `path` to `into`. Throws a failure that starts with "FILE:LINE:".
void parse_manifest(const std::string& path, std::string_view text, const schema_file_reader& read, manifest& into);

struct printed_manifest {
  std::string yaml;
  std::map<std::string, std::string> schema_files;  // by relative path
};
// Sorted. Prints `sections`, even the empty ones.
printed_manifest print_manifest(const cluster_resources& resources, const std::set<manifest_section>& sections);

// Whether the name is that of an internal topic, or follows a convention of Kafka Streams, Connect or MirrorMaker.
bool is_reserved_topic(std::string_view name);
// Whether the subject belongs to such a topic.
bool is_reserved_subject(std::string_view subject);
// Whether reassignments set and remove this config while they run.
bool is_throttle_config(std::string_view name);
// "acl allow User:alice READ on topic orders"
std::string acl_label(const metadata::acl& entry);
// "quota user=alice client-id=(default)"
std::string quota_label(const quota_target& target);
std::string_view scram_mechanism_text(metadata::scram_mechanism mechanism);

}  // namespace jackdaw::admin
