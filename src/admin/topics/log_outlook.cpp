#include <fmt/format.h>
#include "jackdaw/admin/links.hpp"
#include "jackdaw/admin/log_story.hpp"
#include "jackdaw/protocol/messages/describe_log_dirs.hpp"

namespace jackdaw::admin {

namespace {

// docs/development/formats/log_outlook.md
constexpr std::uint32_t outlook_tag = 10000;

const protocol::raw_tag* find_outlook(const protocol::describe_log_dirs_response& reported) {
  for (const auto& directory : reported.results) {
    for (const auto& topic : directory.topics) {
      for (const auto& p : topic.partitions)
        if (const auto* tag = p.unknown_tags.find(outlook_tag)) return tag;
    }
  }
  return nullptr;
}

}  // namespace

broker_id find_leader(net::client& client, const std::string& topic, partition_id partition) {
  need(client.refresh_metadata(std::vector{topic}));
  const auto* known = client.metadata().partition(topic, partition);
  const auto name = fmt::format("{}-{}", topic, partition.value());
  if (known == nullptr)
    throw failure{failure_kind::not_found, "unknown partition " + name, "see: jackdaw topic describe " + topic};
  if (known->leader.value() >= 0) return known->leader;
  throw failure{failure_kind::failed, name + " has no leader", "select a replica with --broker"};
}

std::optional<bool> is_read_only_mirror(net::client& client, const std::string& topic) {
  const auto listing = attempt([&] { return describe_links(client, std::nullopt, link::detail_level::metadata); });
  if (!listing) return std::nullopt;
  return std::ranges::any_of(listing->mirrors, [&](const auto& mirror) {
    return mirror.topic == topic && mirror.state != metadata::mirror_state::promoted;
  });
}

net::answer<protocol::log_outlook> read_log_outlook(net::client& client, const std::string& topic,
                                                    partition_id partition, broker_id broker) {
  protocol::describe_log_dirs_request request;
  request.topics.emplace().push_back({topic, {partition}, {}});
  request.unknown_tags.add({outlook_tag, {}});
  auto response = need(client.call<protocol::describe_log_dirs_response>(request, broker));
  const auto broker_name = fmt::format("broker {}", broker.value());
  if (response.body.error_code != protocol::error_code::none) throw refused(broker_name, response.body.error_code);
  const auto* tag = find_outlook(response.body);
  if (tag == nullptr) {
    throw failure{
        failure_kind::failed,
        fmt::format(
            "{} returned no details for {}-{}: it has no online replica of the partition, or is not a Jackdaw broker",
            broker_name, topic, partition.value())};
  }
  auto decoded = need(protocol::decode_message<protocol::log_outlook>(tag->value, 0));
  return {std::move(response.frame), 0, std::move(decoded)};
}

}  // namespace jackdaw::admin
