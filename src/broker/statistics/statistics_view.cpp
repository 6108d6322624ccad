#include "statistics_view.hpp"

#include <utility>

#include "entry/remote_groups.hpp"
#include "jackdaw/protocol/statistics_parts.hpp"

namespace jackdaw::broker {

const std::shared_ptr<node_statistics>& node_statistics::on(shard_state& control_shard) {
  if (!control_shard.statistics) control_shard.statistics = std::make_shared<node_statistics>();
  return control_shard.statistics;
}

task<std::unique_ptr<statistics_view>> statistics_view::create(shard_state& control_shard, statistics_request request,
                                                               authorizer may_describe) {
  coordinator::state_filter filter;
  if (request.group) filter.group.emplace(*request.group);
  if (request.topic) filter.topic.emplace(*request.topic);
  if (protocol::statistics_part{request.part} == protocol::statistics_part::usage)
    filter.leader = control_shard.node_id();
  auto table = std::make_shared<const coordinator::group_table>();
  if (request.include_topics || request.include_groups) table = co_await read_recent_offsets(control_shard, filter);
  co_return std::make_unique<statistics_view>(control_shard, std::move(request), std::move(may_describe),
                                              std::move(table));
}

statistics_view::statistics_view(shard_state& control_shard, statistics_request request, authorizer may_describe,
                                 group_table_ptr table)
    : query(std::move(request)),
      image(control_shard.image),
      server(control_shard.options.server),
      node(node_statistics::on(control_shard)),
      table_(std::move(table)),
      may_describe_(std::move(may_describe)) {}

void statistics_view::select() {
  if (!query.include_topics && !query.include_groups && !query.include_health && !query.include_loads) return;
  if (query.topic) {
    add_topic(image->find_topic(*query.topic));
  } else {
    indexes_.reserve(image->topic_count());
    for (const auto& [name, id] : image->names()) add_topic(image->find_topic(id));
  }
  if (query.group) return add_group(*query.group, table_->find(*query.group));
  for (const auto& [name, entry] : table_->groups()) add_group(name, entry.get());
}

std::optional<std::size_t> statistics_view::index_of(const uuid& topic) const {
  const auto found = indexes_.find(topic);
  return found == indexes_.end() ? std::nullopt : std::optional(found->second);
}

void statistics_view::add_topic(const metadata::topic* topic) {
  if (topic == nullptr) return;
  if (may_describe_ && !may_describe_(*image, metadata::resource_type::topic, topic->name())) {
    has_hidden_resources = true;
    return;
  }
  indexes_.emplace(topic->id(), topics.size());
  topics.push_back(topic);
}

void statistics_view::add_group(std::string_view name, const coordinator::group_entry* entry) {
  if (entry == nullptr) return;
  if (may_describe_ && !may_describe_(*image, metadata::resource_type::group, name)) {
    has_hidden_resources = true;
    return;
  }
  groups.push_back({name, entry});
}

}  // namespace jackdaw::broker
