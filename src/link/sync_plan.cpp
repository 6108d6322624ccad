#include "jackdaw/link/sync_plan.hpp"

#include <algorithm>
#include <charconv>
#include <set>

#include "jackdaw/base/utf8.hpp"

namespace jackdaw::link {
namespace {

using metadata::mirror_state;
using protocol::error_code;

constexpr std::int8_t dynamic_topic_config = 1;
constexpr std::size_t mirror_updates_per_request = 1000;
// Each ACL repeats its resource name, so a long one would multiply the size of a response.
constexpr std::size_t acl_name_bytes_max = 1000;

// A different default in this cluster must not delete records that the source keeps, or reject ones that it accepts.
bool is_followed_by_default(std::string_view key) {
  constexpr std::string_view keys[] = {
      "cleanup.policy",        "delete.retention.ms", "max.message.bytes", "message.timestamp.type",
      "min.compaction.lag.ms", "retention.bytes",     "retention.ms"};
  return std::ranges::count(keys, key) != 0;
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

bool names_local_topic(const metadata::image& image, const metadata::acl& entry) {
  if (entry.type != metadata::resource_type::topic || entry.pattern != metadata::pattern_type::literal) return false;
  if (entry.name == metadata::any_name) return false;
  const auto* topic = image.find_topic(entry.name);
  return !can_be_mirrored(entry.name) || (topic != nullptr && image.find_mirror(topic->id()) == nullptr);
}

// The topic name prefixes for which wildcard and prefixed ACLs allow something. A wildcard is the empty prefix.
std::set<std::string_view> allowed_topic_prefixes(const std::vector<metadata::acl>& acls) {
  std::set<std::string_view> prefixes;
  for (const auto& entry : acls) {
    if (entry.type != metadata::resource_type::topic || entry.permission != metadata::acl_permission::allow) continue;
    if (entry.pattern == metadata::pattern_type::prefixed) prefixes.insert(entry.name);
    if (entry.pattern == metadata::pattern_type::literal && entry.name == metadata::any_name) prefixes.insert("");
  }
  return prefixes;
}

bool is_exception_to(const std::set<std::string_view>& allowed_prefixes, const metadata::acl& entry) {
  if (entry.permission != metadata::acl_permission::deny) return false;
  for (std::size_t size = 0; size <= entry.name.size(); ++size) {
    if (allowed_prefixes.contains(std::string_view(entry.name).substr(0, size))) return true;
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
  for (const auto& [name, topic] : source.topics) {
    if (!topic.is_usable() || !can_be_mirrored(name) || !pattern.matches(name)) continue;
    const auto* local = image.find_topic(name);
    const auto* mirror = local != nullptr ? image.find_mirror(local->id()) : nullptr;
    if (local == nullptr) {
      out.added.push_back(name);
    } else if (mirror == nullptr || mirror->link_id != link) {
      const bool is_taken = mirror != nullptr && mirror->is_read_only();
      out.skipped[name] =
          is_taken ? "link " + mirror->link + " mirrors a topic with this name" : "a local topic with this name exists";
    }
  }
  return out;
}

metadata::config_map followed_configs(const protocol::describe_configs_response::describe_configs_result& described) {
  metadata::config_map configs;
  for (const auto& c : described.configs) {
    const bool is_set = c.config_source == dynamic_topic_config || is_followed_by_default(c.name);
    if (c.value && is_set && is_followed_config(c.name)) configs.emplace(c.name, *c.value);
  }
  return configs;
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

metadata::acl fence_of(std::string_view topic) {
  using namespace metadata;
  return {resource_type::topic, pattern_type::literal, std::string(topic),   "User:*",
          acl_permission::deny, acl_operation::write,  std::string(any_name)};
}

metadata::acl fence_marker_of(std::string_view topic) {
  auto marker = fence_of(topic);
  marker.principal = "User:jackdaw-link-fence";
  return marker;
}

std::vector<metadata::acl> acls_in(const protocol::describe_acls_response& response) {
  using namespace metadata;
  std::vector<acl> all;
  for (const auto& resource : response.resources) {
    // Shortening a name must never widen access, so only a DENY survives it, as a prefix.
    const auto name = utf8_prefix(resource.resource_name, acl_name_bytes_max);
    const bool is_shortened = name.size() < resource.resource_name.size();
    const auto pattern = is_shortened ? pattern_type::prefixed : pattern_type{resource.pattern_type};
    for (const auto& entry : resource.acls) {
      if (is_shortened && acl_permission{entry.permission_type} != acl_permission::deny) continue;
      all.push_back({resource_type{resource.resource_type}, pattern, std::string(name), std::string(entry.principal),
                     acl_permission{entry.permission_type}, acl_operation{entry.operation}, std::string(entry.host)});
    }
  }
  return all;
}

std::vector<metadata::acl> acls_to_copy(const metadata::image& image, std::vector<metadata::acl> of_source) {
  std::ranges::sort(of_source);
  const auto allowed_prefixes = allowed_topic_prefixes(of_source);
  std::vector<metadata::acl> copied;
  for (const auto& entry : of_source) {
    const auto marker = fence_marker_of(entry.name);
    const bool is_fence =
        entry == marker || (entry == fence_of(entry.name) && std::ranges::binary_search(of_source, marker));
    // A wildcard ACL also applies to local topics, so it must bring its exceptions along.
    if (!is_fence && (!names_local_topic(image, entry) || is_exception_to(allowed_prefixes, entry)))
      copied.push_back(entry);
  }
  return copied;
}

std::vector<metadata::acl> acls_only_here(const metadata::image& image, const std::vector<metadata::acl>& copied) {
  using enum metadata::resource_type;
  std::vector<metadata::acl> own;
  for (const auto& [entry, present] : image.acls()) {
    const bool is_copyable = entry.type == topic || entry.type == group || entry.type == transactional_id;
    if (is_copyable && !names_local_topic(image, entry) && !std::ranges::binary_search(copied, entry))
      own.push_back(entry);
  }
  return own;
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
