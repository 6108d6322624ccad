#include "jackdaw/link/source_metadata.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace jackdaw::link {
namespace {

using protocol::error_code;

constexpr std::size_t source_brokers_max = 1000;

source_topic read_topic(const protocol::metadata_response::metadata_response_topic& row) {
  source_topic topic{row.error_code, row.topic_id, -1, std::vector<source_partition>(row.partitions.size())};
  std::size_t fewest_replicas = INT16_MAX;  // a reassignment adds replicas temporarily
  for (const auto& p : row.partitions) {
    const auto index = static_cast<std::size_t>(p.partition_index.value());
    if (index >= topic.partitions.size()) return {error_code::invalid_partitions, row.topic_id, -1, {}};
    topic.partitions[index] = {p.leader_id, p.leader_epoch};
    if (!p.replica_nodes.empty()) fewest_replicas = std::min(fewest_replicas, p.replica_nodes.size());
  }
  if (fewest_replicas < INT16_MAX) topic.replication_factor = static_cast<std::int16_t>(fewest_replicas);
  return topic;
}

std::string_view missing_permission(std::string_view api, error_code code) {
  switch (code) {
    case error_code::topic_authorization_failed: return "READ and DESCRIBE_CONFIGS on the topic";
    case error_code::group_authorization_failed: return "DESCRIBE on the group";
    case error_code::cluster_authorization_failed:
      if (api == "DescribeClientQuotas") return "DESCRIBE_CONFIGS on the cluster";
      return api == "CreateAcls" ? "ALTER on the cluster" : "DESCRIBE on the cluster";
    default: return {};
  }
}

}  // namespace

leader_epoch source_topic::highest_epoch() const noexcept {
  leader_epoch highest{0};
  for (const auto& p : partitions) highest = std::max(highest, p.epoch);
  return highest;
}

const source_topic* source_metadata::find(std::string_view name) const noexcept {
  const auto found = topics.find(name);
  return found != topics.end() ? &found->second : nullptr;
}

source_metadata read_metadata(const protocol::metadata_response& response) {
  source_metadata out;
  for (const auto& b : response.brokers) {
    const bool is_valid = b.node_id.value() >= 0 && is_valid_host(b.host) && b.port > 0 && b.port <= UINT16_MAX;
    if (is_valid && out.brokers.size() < source_brokers_max)
      out.brokers[b.node_id] = {std::string(b.host), static_cast<std::uint16_t>(b.port)};
  }
  for (const auto& row : response.topics) {
    if (row.name) out.topics.insert_or_assign(std::string(*row.name), read_topic(row));
  }
  return out;
}

std::vector<std::string> unreadable_topics(const protocol::metadata_response& response) {
  constexpr std::int32_t needed = 1 << static_cast<int>(metadata::acl_operation::read) |
                                  1 << static_cast<int>(metadata::acl_operation::describe_configs);
  std::vector<std::string> names;
  for (const auto& row : response.topics) {
    const auto granted = row.topic_authorized_operations;  // negative if the source does not report them
    if (row.name && row.error_code == error_code::none && granted >= 0 && (granted & needed) != needed)
      names.emplace_back(*row.name);
  }
  return names;
}

std::string sanitized(std::string_view text) {
  std::string out(text.substr(0, 255));
  std::ranges::replace_if(
      out, [](char c) { return c < ' ' || c > '~'; }, '?');
  return out;
}

std::string source_error(std::string_view api, error_code code) {
  const auto permission = missing_permission(api, code);
  return fmt::format("{} failed at the source with {}{}{}", api, protocol::name_of(code),
                     permission.empty() ? "" : ": the link's user needs ", permission);
}

}  // namespace jackdaw::link
