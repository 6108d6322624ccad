// The cluster link part of the image and of its builder.
#include "jackdaw/metadata/image_builder.hpp"
#include "jackdaw/metadata/link_records.hpp"

namespace jackdaw::metadata {
namespace {

constexpr std::string_view failback_principal = "User:jackdaw-link-failback";

}  // namespace

bool link_changed::operator==(const link_changed& other) const {
  return name == other.name && (link && other.link ? *link == *other.link : link == other.link);
}

bool mirror_changed::operator==(const mirror_changed& other) const {
  return topic == other.topic && *mirror == *other.mirror;
}

std::int64_t mirror_topic::skipped_offsets() const noexcept {
  std::int64_t total = 0;
  for (const auto& s : skips) total += s.offsets < INT64_MAX - total ? s.offsets : INT64_MAX - total;
  return total;
}

const char* name_of(mirror_state state) noexcept {
  switch (state) {
    case mirror_state::mirroring: return "mirroring";
    case mirror_state::promoted: return "promoted";
    case mirror_state::source_deleted: return "source_deleted";
    case mirror_state::source_recreated: return "source_recreated";
    case mirror_state::source_truncated: return "source_truncated";
    case mirror_state::source_expired: return "source_expired";
    case mirror_state::invalid_source: return "invalid_source";
    case mirror_state::recopying: return "recopying";
  }
  return "unknown";
}

acl failback_marker_of(std::string_view source_cluster_id) {
  return {resource_type::transactional_id,
          pattern_type::literal,
          "jackdaw-link-failback-" + std::string(source_cluster_id),
          std::string(failback_principal),
          acl_permission::deny,
          acl_operation::describe,
          std::string(any_name)};
}

bool is_failback_marker(const acl& entry) noexcept {
  return entry.principal == failback_principal && entry.permission == acl_permission::deny;
}

bool has_failed_back(const image& cluster, const cluster_link& link) {
  if (cluster.acls().find(failback_marker_of(link.source_cluster_id)) != nullptr) return true;
  // The link ID is not compared, because a link can be deleted and re-created after its failback.
  for (const auto& [id, mirror] : cluster.mirrors()) {
    if (mirror->source_cluster_id == link.source_cluster_id && !mirror->failback_forks().empty()) return true;
  }
  return false;
}

broker_id link_coordinator(const image& cluster) noexcept {
  for (const auto& [id, broker] : cluster.brokers()) {
    if (!broker->fenced && !broker->shutting_down) return id;
  }
  return broker_id{};
}

const cluster_link* image::find_link(std::string_view name) const noexcept {
  const auto* found = links_.find(name);
  return found != nullptr ? found->get() : nullptr;
}

const mirror_topic* image::find_mirror(const uuid& topic_id) const noexcept {
  const auto* found = mirrors_.find(topic_id);
  return found != nullptr ? found->get() : nullptr;
}

result<void> image_builder::on(const link_changed& r) {
  if (r.link) {
    next_.links_.set(edit_, r.name, r.link);
  } else {
    next_.links_.erase(edit_, r.name);
  }
  changes_.links.insert(r.name);
  return {};
}

result<void> image_builder::on(const mirror_changed& r) {
  const auto* target = next_.find_topic(r.topic);
  if (target == nullptr) return fail(errc::corrupt, "record refers to unknown mirror topic ID " + to_string(r.topic));
  next_.mirrors_.set(edit_, r.topic, r.mirror);
  changes_.mirrors.insert(r.topic);
  changes_.configs.insert({config_resource::topic, target->name()});
  return {};
}

result<void> image_builder::on(const producer_ids_skipped& r) {
  if (r.end < r.first) return fail(errc::corrupt, "record skips an invalid range of producer IDs");
  next_.skipped_producer_ids_ = r;
  next_.next_producer_id_ = std::max(next_.next_producer_id_, r.end);
  changes_.producer_ids = true;
  return {};
}

}  // namespace jackdaw::metadata
