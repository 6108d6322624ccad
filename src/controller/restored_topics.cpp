#include "jackdaw/controller/restored_topics.hpp"

#include <algorithm>
#include <utility>

#include "jackdaw/metadata/remote_updates.hpp"

namespace jackdaw::controller {
namespace {

verdict check_restored_topic(const protocol::create_restored_topic_request& request) {
  using protocol::error_code;
  if (is_internal_topic(request.name))
    return refuse(error_code::invalid_request, "Records cannot be restored into an internal topic.");
  if (request.first_epoch <= leader_epoch{0})
    return refuse(error_code::invalid_request, "The first leader epoch of a restored topic must be positive.");
  return {};
}

}  // namespace

decision<created_topic> create_restored_topic(const metadata::image& image,
                                              const protocol::create_restored_topic_request& request,
                                              const broker_config& config, random_source& random,
                                              mutation_quota* quota) {
  decision<created_topic> out;
  out.reply.outcome = check_restored_topic(request);
  if (!out.reply.outcome.ok()) return out;
  protocol::create_topics_request creation;
  creation.validate_only = request.validate_only;
  auto& topic = creation.topics.emplace_back();
  topic.name = request.name;
  topic.num_partitions = static_cast<std::int32_t>(request.tails.size());
  topic.replication_factor = request.replication_factor;
  for (const auto& entry : request.configs) {
    auto& added = topic.configs.emplace_back();
    added.name = entry.name;
    added.value = entry.value;
  }
  // An unallocated partition would load nothing.
  constexpr std::int32_t allocate_all = -1;
  auto created = create_topics(image, creation, config, random, quota, allocate_all);
  out = {std::move(created.records), std::move(created.reply.front())};
  if (out.records.empty()) return out;
  for (auto& r : out.records) {
    if (auto* named = std::get_if<metadata::topic_created>(&r)) named->restored_epoch = request.first_epoch;
    if (auto* partition = std::get_if<metadata::partition_created>(&r))
      partition->state.leader_epoch = std::max(partition->state.leader_epoch, request.first_epoch);
  }
  for (std::int32_t p = 0; p < topic.num_partitions; ++p) {
    const auto& tail = request.tails[static_cast<std::size_t>(p)];
    if (tail.key.empty()) continue;
    out.records.emplace_back(
        metadata::restored_tail_changed{out.reply.id, partition_id{p}, {tail.end_offset, std::string(tail.key)}});
  }
  return out;
}

}  // namespace jackdaw::controller
