#include "mirror_epochs.hpp"

#include "context/calls.hpp"
#include "jackdaw/protocol/messages/offset_for_leader_epoch.hpp"

namespace jackdaw::broker {
namespace {

constexpr auto epoch_ends_timeout = std::chrono::seconds(3);

task<> find_local_epoch_ends_at(shard_context& shard, metadata::image_ptr image, broker_id leader,
                                std::vector<local_epoch_ends::iterator> led) {
  protocol::offset_for_leader_epoch_request request;
  request.replica_id = broker_id{-1};
  for (const auto& entry : led) {
    const auto& [topic, partition, epoch] = entry->first;
    const std::string_view name = image->find_topic(topic)->name();
    if (request.topics.empty() || request.topics.back().topic != name) request.topics.emplace_back().topic = name;
    request.topics.back().partitions.push_back({partition, leader_epoch(), epoch, {}});
  }
  const auto response = co_await call(shard, to_broker(leader), request, shard.now.steady + epoch_ends_timeout);
  if (!response) co_return;
  std::size_t next = 0;
  for (const auto& row : response->body.topics) {
    for (const auto& p : row.partitions) {
      if (next == led.size()) co_return;
      if (p.error_code == protocol::error_code::none) led[next]->second = {p.leader_epoch, p.end_offset};
      ++next;
    }
  }
}

}  // namespace

task<> find_local_epoch_ends(shard_context& shard, local_epoch_ends* ends) {
  const auto image = shard.image;
  std::map<broker_id, std::vector<local_epoch_ends::iterator>> by_broker;
  for (auto entry = ends->begin(); entry != ends->end(); ++entry) {
    const auto* partition = image->find_partition(std::get<0>(entry->first), std::get<1>(entry->first));
    if (partition != nullptr && partition->leader != broker_id{}) by_broker[partition->leader].push_back(entry);
  }
  std::vector<task<>> parts;
  for (auto& [leader, led] : by_broker) parts.push_back(find_local_epoch_ends_at(shard, image, leader, std::move(led)));
  co_await when_all(std::move(parts));
}

}  // namespace jackdaw::broker
