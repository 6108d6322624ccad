#include "jackdaw/link/sync_plan.hpp"

#include <algorithm>
#include <charconv>

namespace jackdaw::link {
namespace {

using metadata::mirror_state;
using protocol::error_code;

constexpr std::size_t mirror_updates_per_request = 1000;

// Monitoring and balancing topics of other products. They describe the source's brokers, so they are useless here.
bool is_service_topic(std::string_view name) {
  constexpr std::string_view prefixes[] = {
      "__amazon_msk_canary",    "__strimzi_canary",         "__redpanda",           "_redpanda.",
      "__CruiseControlMetrics", "__KafkaCruiseControl",     "_confluent-metrics",   "_confluent-telemetry-metrics",
      "_confluent_balancer_",   "_confluent-link-metadata", "_confluent-tier-state"};
  return std::ranges::any_of(prefixes, [name](std::string_view prefix) { return name.starts_with(prefix); });
}

bool has_configs(const metadata::image& image, const metadata::topic& topic, const metadata::config_map& wanted) {
  auto own = image.configs(metadata::config_resource::topic, topic.name());
  std::erase_if(own, [](const auto& config) { return !is_followed_config(config.first); });
  return own == wanted;
}

bool has_low_epoch(const metadata::topic& topic, leader_epoch source) {
  for (std::int32_t p = 0; p < topic.partition_count(); ++p) {
    if (needs_higher_epoch(topic.partition(partition_id{p}).leader_epoch, source)) return true;
  }
  return false;
}

mirror_update stop_of(const metadata::topic& topic, mirror_state state, std::string_view detail) {
  auto update = update_of(mirror_change::stop, topic);
  update.state = static_cast<std::int8_t>(state);
  update.detail = detail;
  return update;
}

}  // namespace

std::map<std::string_view, linked_topic> topics_of_link(const metadata::image& image, const uuid& link) {
  std::map<std::string_view, linked_topic> topics;
  for (const auto& [id, mirror] : image.mirrors()) {
    const auto* topic = image.find_topic(id);
    if (mirror->link_id == link) topics.emplace(topic->name(), linked_topic{topic, mirror.get()});
  }
  return topics;
}

std::set<std::string_view> deleted_topics_of(const metadata::image& image, const uuid& link) {
  std::set<std::string_view> names;
  for (const auto& [name, stored] : image.links()) {
    if (stored->id == link) names.insert(stored->deleted_topics.begin(), stored->deleted_topics.end());
  }
  return names;
}

mirror_update update_of(mirror_change change, const metadata::topic& topic) {
  mirror_update update;
  update.name = topic.name();
  update.topic_id = topic.id();
  update.change = static_cast<std::int8_t>(change);
  return update;
}

topic_selection select_topics(const metadata::image& image, const uuid& link, const name_pattern& pattern,
                              const source_metadata& source) {
  topic_selection out;
  const auto deleted = deleted_topics_of(image, link);
  for (const auto& [name, topic] : source.topics) {
    if (!can_be_mirrored(name) || is_service_topic(name) || !pattern.matches(name)) continue;
    const auto* local = image.find_topic(name);
    const auto* mirror = local != nullptr ? image.find_mirror(local->id()) : nullptr;
    if (!topic.is_usable()) {
      if (local == nullptr)
        out.skipped[name] = topic.error != error_code::none ? source_error("Metadata", topic.error)
                                                            : "the source returned no partitions";
    } else if (local == nullptr && deleted.contains(name)) {
      out.skipped[name] = "it was deleted here after its promotion. To mirror it again, use `jackdaw link recopy`.";
    } else if (local == nullptr && topic.mirrors_this_cluster) {
      out.skipped[name] =
          "the source's topic is a mirror of a topic that was deleted here. Delete that mirror. To copy it back "
          "instead, first run `jackdaw link failover` for it at the source.";
    } else if (local == nullptr) {
      out.added.push_back(name);
    } else if (mirror == nullptr || mirror->link_id != link) {
      const bool is_taken = mirror != nullptr && mirror->is_read_only();
      out.skipped[name] =
          is_taken ? "link " + mirror->link + " mirrors a topic with this name" : "a local topic with this name exists";
    }
  }
  return out;
}

bool is_compacted(const metadata::config_map& configs) {
  const auto policy = configs.find("cleanup.policy");
  return policy != configs.end() && policy->second.find("compact") != std::string::npos;
}

std::optional<duration> delete_retention_of(const metadata::config_map& configs) {
  const auto text = configs.find("delete.retention.ms");
  if (text == configs.end() || !is_compacted(configs)) return std::nullopt;
  std::int64_t ms = 0;
  std::from_chars(text->second.data(), text->second.data() + text->second.size(), ms);
  return duration_of_ms(ms);
}

mirror_update update_from_source(mirror_change change, std::string_view name, const source_topic& source,
                                 const metadata::config_map* configs) {
  mirror_update update;
  update.name = name;
  update.change = static_cast<std::int8_t>(change);
  update.source_topic_id = source.id;
  update.partition_count = static_cast<std::int32_t>(source.partitions.size());
  update.source_epoch = source.highest_epoch();
  update.source_replication_factor = source.replication_factor;
  if (configs == nullptr) return update;
  update.configs.emplace();
  for (const auto& [key, value] : *configs) update.configs->push_back({key, value, {}});
  return update;
}

std::optional<mirror_update> next_update(const metadata::image& image, const linked_topic& local,
                                         const source_topic& source, const metadata::config_map* configs) {
  const auto& topic = *local.topic;
  const auto state = local.mirror->state;
  if (state != mirror_state::mirroring) {
    // A source broker with outdated metadata can report a topic as missing, or with an earlier ID.
    const bool was_missing = state == mirror_state::source_deleted || state == mirror_state::source_recreated;
    const bool is_back = source.is_usable() && !source.id.is_zero() && source.id == local.mirror->source_topic_id;
    return was_missing && is_back ? std::optional(update_of(mirror_change::restart, topic)) : std::nullopt;
  }
  if (source.error == error_code::unknown_topic_or_partition)
    return stop_of(topic, mirror_state::source_deleted, "the topic no longer exists at the source");
  if (!source.is_usable()) return std::nullopt;
  if (!source.may_be(local.mirror->source_topic_id))
    return stop_of(topic, mirror_state::source_recreated, "the source has a new topic with this name");
  if (source.highest_epoch() > source_epoch_max)
    return stop_of(topic, mirror_state::invalid_source, "the source's leader epoch is too high");
  if (configs != nullptr && has_configs(image, topic, *configs)) configs = nullptr;
  if (configs == nullptr && std::ssize(source.partitions) <= topic.partition_count() &&
      !has_low_epoch(topic, source.highest_epoch()))
    return std::nullopt;
  auto update = update_from_source(mirror_change::follow, topic.name(), source, configs);
  update.topic_id = topic.id();
  return update;
}

std::vector<std::vector<mirror_update>> split_updates(const metadata::image& image, std::vector<mirror_update> updates,
                                                      std::int32_t partitions_max) {
  std::vector<std::vector<mirror_update>> requests;
  std::int64_t partitions = 0;
  for (auto& update : updates) {
    const auto* local = image.find_topic(update.topic_id);
    const auto existing = local != nullptr ? local->partition_count() : 0;
    update.partition_count = std::min(update.partition_count, existing + partitions_max);
    partitions += update.partition_count;
    if (requests.empty() || requests.back().size() == mirror_updates_per_request || partitions > partitions_max) {
      requests.emplace_back();
      partitions = update.partition_count;
    }
    requests.back().push_back(std::move(update));
  }
  return requests;
}

std::optional<protocol::mirror_offsets_request::source_offset> capped_offset(
    protocol::mirror_offsets_request::source_offset committed, offset mirror_end) {
  if (committed.committed_offset < offset{0} || mirror_end < offset{0}) return std::nullopt;
  if (committed.committed_offset <= mirror_end) return committed;
  committed.committed_offset = mirror_end;
  committed.committed_leader_epoch = leader_epoch{};
  return committed;
}

std::vector<protocol::update_cluster_link_request::source_quota> quotas_in(
    const protocol::describe_client_quotas_response& response) {
  std::vector<protocol::update_cluster_link_request::source_quota> all;
  if (!response.entries) return all;
  for (const auto& entry : *response.entries) {
    if (entry.entity.size() > 2 || entry.values.size() > 16) continue;
    for (const auto& value : entry.values) {
      auto& quota = all.emplace_back();
      for (const auto& part : entry.entity) quota.entity.push_back({part.entity_type, part.entity_name, {}});
      quota.key = value.key;
      quota.value = value.value;
    }
  }
  return all;
}

}  // namespace jackdaw::link
