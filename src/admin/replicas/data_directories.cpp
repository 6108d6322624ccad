#include "jackdaw/admin/data_directories.hpp"

#include "jackdaw/admin/brokers_up.hpp"
#include "jackdaw/base/endian.hpp"
#include "jackdaw/protocol/block_device_tag.hpp"
#include "jackdaw/protocol/messages/describe_log_dirs.hpp"
#include "jackdaw/protocol/remote_size.hpp"

namespace jackdaw::admin {

using protocol::error_code;

namespace {

std::vector<data_directory> directories_in(broker_id broker, const protocol::describe_log_dirs_response& response) {
  if (response.error_code != error_code::none)
    throw refused("broker " + std::to_string(broker.value()), response.error_code);
  std::vector<data_directory> out;
  for (const auto& d : response.results) {
    out.push_back(
        {broker.value(), std::string(d.log_dir), d.error_code, d.total_bytes, d.usable_bytes, {}, d.is_cordoned});
    out.back().block_device = protocol::block_device_in(d.unknown_tags);
    for (const auto& t : d.topics) {
      for (const auto& p : t.partitions) {
        out.back().replicas.push_back(
            {std::string(t.name), p.partition_index.value(), p.partition_size, p.offset_lag, p.is_future_key});
        const auto* remote = p.unknown_tags.find(protocol::remote_size_tag);
        if (remote != nullptr && remote->value.size() == sizeof(std::int64_t))
          out.back().replicas.back().remote_bytes = load_be<std::int64_t>(remote->value.data());
      }
    }
  }
  return out;
}

}  // namespace

std::int64_t data_directory::size_bytes() const {
  std::int64_t sum = 0;
  for (const auto& r : replicas) sum += r.size_bytes;
  return sum;
}

std::vector<broker_id> brokers_to_ask(net::client& client, const std::vector<std::int32_t>& wanted) {
  need(client.refresh_metadata(std::vector<std::string>{}));
  std::vector<broker_id> out;
  for (const std::int32_t id : wanted) {
    expect_listed_broker(client, broker_id{id});
    out.emplace_back(id);
  }
  if (wanted.empty()) {
    const auto up = brokers_up(client);
    out.assign(up.begin(), up.end());
  }
  return out;
}

directories_by_broker read_directories(net::client& client, const std::set<broker_id>& brokers,
                                       const std::optional<std::set<topic_partition>>& partitions) {
  protocol::describe_log_dirs_request asked{std::nullopt, {}};
  if (partitions) {
    auto& topics = asked.topics.emplace();
    for (const auto& [topic, id] : *partitions) {
      if (topics.empty() || topics.back().topic != topic) topics.emplace_back().topic = topic;
      topics.back().partitions.push_back(id);
    }
  }
  const auto make = [&asked](broker_id, std::int16_t version) {
    auto request = asked;
    if (version < 2) return request;
    request.unknown_tags.add({protocol::remote_size_tag, {}});
    request.unknown_tags.add({protocol::block_device_tag, {}});
    return request;
  };
  directories_by_broker out;
  for (auto& entry : call_each<protocol::describe_log_dirs_response>(client, brokers, make))
    out.emplace(entry.first, attempt([&] { return directories_in(entry.first, need(std::move(entry.second)).body); }));
  return out;
}

std::vector<data_directory> directories_of_broker(net::client& client, broker_id broker,
                                                  const std::optional<std::set<topic_partition>>& partitions) {
  auto found = std::move(read_directories(client, {broker}, partitions).at(broker));
  if (!found) throw found.error();
  return std::move(*found);
}

std::vector<data_directory> directories_of_brokers(net::client& client, const std::vector<broker_id>& brokers,
                                                   const partition_selection& selection) {
  std::vector<data_directory> all;
  for (const broker_id broker : brokers) {
    for (auto& d : directories_of_broker(client, broker, std::nullopt)) {
      std::erase_if(d.replicas, [&](const auto& r) {
        return !is_selected(selection, {r.topic, partition_id{r.partition}});
      });
      all.push_back(std::move(d));
    }
  }
  return all;
}

}  // namespace jackdaw::admin
