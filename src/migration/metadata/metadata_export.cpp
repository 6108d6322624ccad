#include "jackdaw/migration/metadata_export.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "jackdaw/controller/features.hpp"
#include "jackdaw/controller/replication_defaults.hpp"
#include "jackdaw/protocol/messages/access_control_entry_record.hpp"
#include "jackdaw/protocol/messages/client_quota_record.hpp"
#include "jackdaw/protocol/messages/config_record.hpp"
#include "jackdaw/protocol/messages/delegation_token_record.hpp"
#include "jackdaw/protocol/messages/feature_level_record.hpp"
#include "jackdaw/protocol/messages/partition_record.hpp"
#include "jackdaw/protocol/messages/producer_ids_record.hpp"
#include "jackdaw/protocol/messages/register_broker_record.hpp"
#include "jackdaw/protocol/messages/topic_record.hpp"
#include "jackdaw/protocol/messages/user_scram_credential_record.hpp"
#include "metadata/conversion.hpp"
#include "metadata/kafka_format.hpp"

namespace jackdaw::migration {
namespace kraft {
namespace {

using metadata::config_resource;

constexpr problem needs_newer_version{severity::blocker, "metadata_version",
                                      "The exported metadata.version is too old for some credentials or ACLs",
                                      "Export for a newer Kafka release, or start Jackdaw and remove them."};
constexpr problem lowered_feature{severity::warning, "feature_lowered",
                                  "Features are lowered for the exported metadata.version",
                                  "Stop the clients that use them, or export for a newer Kafka release."};
constexpr problem newer_feature{severity::warning, "feature_level",
                                "Features require a newer Kafka release than metadata.version does",
                                "Start that release, or specify the release to export for, which lowers them."};
constexpr const char* respell_host =
    "Start Jackdaw and create them again with all eight groups, in lower case and without leading zeros.";
constexpr problem ineffective_deny{severity::blocker, "acl_host",
                                   "DENY ACLs have IPv6 addresses that Kafka would not match", respell_host};
constexpr problem ineffective_allow{severity::warning, "acl_ipv6_host",
                                    "ALLOW ACLs have IPv6 addresses that Kafka will not match", respell_host};
constexpr problem changed_token_hmac{
    severity::warning, "delegation_tokens", "Kafka derives different HMACs for the delegation tokens",
    "After the migration, describe the tokens to get their new HMACs, or create new tokens."};
constexpr problem no_safe_leader{
    severity::blocker, "no_safe_leader", "Partitions have no replica that is known to have all acknowledged records",
    "Start Jackdaw with all brokers and log directories, and wait until these partitions have leaders. If a replica is "
    "permanently lost, run an unclean leader election."};
constexpr problem unallocated_partitions{severity::warning, "unallocated_partitions",
                                         "Kafka will create a log for every partition that was never written to",
                                         "Delete unused topics first if Kafka is not sized for them."};

// The lowest metadata.version whose Kafka release supports the feature at this level.
std::int16_t version_for(std::string_view feature, std::int16_t level) {
  if (feature == controller::eligible_replicas_feature) return since::elr;
  if (feature == controller::share_groups_feature && level >= controller::dead_letters_level)
    return since::dead_letter_queues;
  const bool is_of_4_0 = feature == controller::groups_feature || feature == controller::transactions_feature;
  return is_of_4_0 ? since::kafka_4_0 : since::kafka_4_1;
}

// Only an imported cluster keeps a lower level. Any other may have stopped before its metadata was upgraded.
std::int16_t default_version(const metadata::image& image) {
  return image.is_imported() ? image.feature_level(controller::metadata_version_feature)
                             : controller::metadata_version_level;
}

class image_exporter {
 public:
  image_exporter(const metadata::image& image, const metadata_export_options& options)
      : image_(image),
        options_(options),
        version_(options.metadata_version.value_or(default_version(image))),
        has_elr_(controller::keeps_eligible_replicas(image) && version_ >= since::elr) {}

  exported_metadata run() {
    add_features();
    for (const auto& [id, broker] : image_.brokers()) add_broker(*broker);
    for (const auto& [resource, configs] : image_.all_configs()) {
      if (resource.type != config_resource::topic && resource.type != controller::controller_state_resource)
        add_configs(resource);
    }
    std::int64_t unallocated = 0;
    for (const auto& [id, topic] : image_.topics()) {
      add(record_type::topic, protocol::topic_record{topic->name(), id, {}});
      add_configs({config_resource::topic, topic->name()});
      for (std::int32_t p = 0; p < topic->partition_count(); ++p) add_partition(*topic, partition_id{p});
      unallocated += topic->partition_count() - topic->allocated_count();
    }
    if (unallocated > 0) unallocated_partitions.report(found_, fmt::format("{} partitions", unallocated));
    add_quotas();
    add_credentials();
    add_acls();
    if (const auto next = image_.next_producer_id(); next > producer_id{0})
      add(record_type::producer_ids, protocol::producer_ids_record{broker_id{}, broker_epoch{}, next, {}});
    return {version_, std::move(values_), found_.summary()};
  }

 private:
  template <class Message>
  void add(record_type type, const Message& message, std::int16_t record_version = 0) {
    values_.push_back(encode_record(type, message, record_version));
  }

  // A record's version is the number of its format changes that metadata.version includes.
  std::int16_t version_after(std::initializer_list<std::int16_t> changes) const {
    return static_cast<std::int16_t>(
        std::ranges::count_if(changes, [this](std::int16_t level) { return level <= version_; }));
  }

  void require(std::int16_t level, std::string_view what) {
    if (version_ < level)
      needs_newer_version.report(found_, fmt::format("{} (Kafka {})", what, kafka_release_of(level)));
  }

  void add_feature(std::string_view name, std::int16_t level) {
    add(record_type::feature_level, protocol::feature_level_record{name, level, {}});
    features_.push_back({name, level, level, {}});
  }

  void add_features() {
    add_feature(controller::metadata_version_feature, version_);
    for (const auto& [name, stored] : image_.features()) {
      if (name == controller::metadata_version_feature || name == controller::voters_feature ||
          name.starts_with("jackdaw."))
        continue;
      // Except for ELR, Kafka allows features that are newer than metadata.version.
      const bool must_fit = options_.metadata_version || name == controller::eligible_replicas_feature;
      auto level = stored;
      while (must_fit && level > 0 && version_for(name, level) > version_) --level;
      if (level < stored) lowered_feature.report(found_, fmt::format("{}={}", name, level));
      if (level == 0) continue;
      if (const auto needed = version_for(name, level); needed > version_)
        newer_feature.report(found_, fmt::format("{}={} (Kafka {})", name, level, kafka_release_of(needed)));
      add_feature(name, level);
    }
  }

  void add_broker(const metadata::broker_registered& broker) {
    protocol::register_broker_record r;
    r.broker_id = broker.id;
    r.incarnation_id = broker.incarnation;
    r.broker_epoch = broker.epoch;
    for (const auto& e : broker.endpoints)
      r.end_points.push_back({e.listener, e.host, e.port, e.security_protocol, {}});
    r.features = features_;
    r.rack = broker.rack;
    r.log_dirs = broker.directories;
    add(record_type::register_broker, r,
        version_after({since::oldest, since::zk_migration, since::directories, since::cordons}));
  }

  void add_configs(const metadata::config_key& resource) {
    for (const auto& [key, value] : export_configs(resource, image_.configs(resource.type, resource.name), found_))
      add(record_type::config,
          protocol::config_record{static_cast<std::int8_t>(resource.type), resource.name, key, value, {}});
  }

  void add_partition(const metadata::topic& topic, partition_id p) {
    const auto& state = topic.partition(p);
    const auto leaders = leaders_for_export(image_, state);
    if (leaders.empty()) return no_safe_leader.report(found_, fmt::format("{}-{}", topic.name(), p.value()));
    protocol::partition_record r;
    r.partition_id = p;
    r.topic_id = topic.id();
    r.replicas.assign(state.replicas.begin(), state.replicas.end());
    r.adding_replicas.assign(state.adding_replicas.begin(), state.adding_replicas.end());
    r.removing_replicas.assign(state.removing_replicas.begin(), state.removing_replicas.end());
    r.leader_epoch = state.leader_epoch + 1;
    r.partition_epoch = state.partition_epoch.value() + 1;
    for (const broker_id id : state.replicas) {
      const auto directory = state.directories.of(id);
      r.directories.push_back(is_reserved_directory(directory) ? unassigned_directory : directory);
    }
    if (has_elr_) {
      // Kafka elects a member of the ELR that shut down cleanly, or else the single last known one.
      r.eligible_leader_replicas = leaders;
      r.last_known_elr = std::vector{leaders[0]};
    } else {
      // Kafka would elect any member of the ISR, however its broker stopped.
      r.isr = {leaders[0]};
    }
    add(record_type::partition, r, version_after({since::directories, since::elr}));
  }

  void add_quotas() {
    for (const auto& [entity, values] : image_.quotas()) {
      protocol::client_quota_record r;
      for (const auto& [type, name] : entity.parts) r.entity.push_back({type, name, {}});
      for (const auto& [key, value] : *values) {
        r.key = key;
        r.value = value;
        add(record_type::client_quota, r);
      }
    }
  }

  void add_credentials() {
    if (!image_.credentials().empty()) require(since::scram, "SCRAM credentials");
    for (const auto& [user, c] : image_.credentials()) {
      add(record_type::user_scram_credential,
          protocol::user_scram_credential_record{user.name,
                                                 static_cast<std::int8_t>(user.mechanism),
                                                 as_bytes(c->salt),
                                                 as_bytes(c->stored_key),
                                                 as_bytes(c->server_key),
                                                 c->iterations,
                                                 {}});
    }
    if (!image_.tokens().empty()) require(since::tokens, "delegation tokens");
    for (const auto& [id, token] : image_.tokens()) {
      if (!image_.is_imported()) changed_token_hmac.report(found_, id);
      protocol::delegation_token_record r;
      r.owner = token->owner;
      r.requester = token->requester;
      r.renewers.assign(token->renewers.begin(), token->renewers.end());
      r.issue_timestamp = token->issued.value;
      r.max_timestamp = token->ends.value;
      r.expiration_timestamp = token->expires.value;
      r.token_id = id;
      add(record_type::delegation_token, r);
    }
  }

  // Even an ALLOW entry is never dropped: allow.everyone.if.no.acl.found could then open its resource.
  void add_acls() {
    protocol::access_control_entry_record r;
    r.id.high = 1;  // neither a reserved ID, nor a version 4 UUID that Kafka could generate
    for (const auto& [entry, present] : image_.acls()) {
      if (is_unsupported_range(entry.host, version_)) require(since::cidr_acls, "the ACL for " + label_of(entry));
      if (entry.operation == metadata::acl_operation::two_phase_commit)
        require(since::kafka_4_1, "TWO_PHASE_COMMIT ACLs");
      const auto& ineffective =
          entry.permission == metadata::acl_permission::deny ? ineffective_deny : ineffective_allow;
      if (is_noncanonical_ipv6(entry.host)) ineffective.report(found_, label_of(entry));
      ++r.id.low;
      r.resource_type = static_cast<std::int8_t>(entry.type);
      r.resource_name = entry.name;
      r.pattern_type = static_cast<std::int8_t>(entry.pattern);
      r.principal = entry.principal;
      r.host = entry.host;
      r.operation = static_cast<std::int8_t>(entry.operation);
      r.permission_type = static_cast<std::int8_t>(entry.permission);
      add(record_type::access_control_entry, r);
    }
  }

  const metadata::image& image_;
  const metadata_export_options& options_;
  std::int16_t version_;
  bool has_elr_;
  std::vector<protocol::register_broker_record::feature> features_;
  std::vector<std::vector<std::byte>> values_;
  finding_tally found_;
};

}  // namespace
}  // namespace kraft

exported_metadata export_metadata(const metadata::image& image, const metadata_export_options& options) {
  return kraft::image_exporter(image, options).run();
}

}  // namespace jackdaw::migration
