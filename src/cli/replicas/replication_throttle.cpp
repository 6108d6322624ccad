#include "replication_throttle.hpp"

#include <algorithm>
#include <charconv>

#include "jackdaw/protocol/messages/incremental_alter_configs.hpp"
#include "kit/arguments.hpp"
#include "kit/brokers_up.hpp"
#include "kit/configs.hpp"

namespace jackdaw::cli {

using protocol::error_code;

namespace {

constexpr const char* rates[] = {"leader.replication.throttled.rate", "follower.replication.throttled.rate"};
constexpr const char* leaders = "leader.replication.throttled.replicas";
constexpr const char* followers = "follower.replication.throttled.replicas";
constexpr std::int8_t source_of_one_broker = 2;

void append(std::string& list, partition_id partition, const std::vector<broker_id>& brokers) {
  for (const broker_id b : brokers) {
    if (!list.empty()) list += ',';
    list += std::to_string(partition.value()) + ':' + std::to_string(b.value());
  }
}

// One request for all topics. An empty value takes the setting away.
void change_topics(net::client& client, const topic_settings& all, config_operation how) {
  protocol::incremental_alter_configs_request asked;
  for (const auto& [topic, settings] : all) {
    auto& resource = asked.resources.emplace_back();
    resource.resource_type = static_cast<std::int8_t>(resource_type::topic);
    resource.resource_name = topic;
    for (const auto& [key, value] : settings) {
      auto& config = resource.configs.emplace_back();
      config.name = key;
      config.config_operation = static_cast<std::int8_t>(value.empty() ? config_operation::remove : how);
      if (!value.empty()) config.value = value;
    }
  }
  if (asked.resources.empty()) return;
  auto answered = need(client.call<protocol::incremental_alter_configs_response>(asked));
  for (const auto& r : answered.body.responses) {
    const bool is_gone = r.error_code == error_code::unknown_topic_or_partition;  // deleted meanwhile
    if (r.error_code == error_code::none || is_gone) continue;
    throw refused("topic '" + std::string(r.resource_name) + "'", r.error_code, r.error_message);
  }
}

// A topic without added replicas has no lists.
topic_settings throttled_replicas(const std::vector<partition_move>& moves) {
  topic_settings topics;
  for (const auto& m : moves) {
    if (m.added().empty()) continue;
    append(topics[m.topic][leaders], m.id, m.from);
    append(topics[m.topic][followers], m.id, m.added());
  }
  return topics;
}

// The "PARTITION:" prefixes of the entries that name one of these brokers.
std::set<std::string> throttled_partitions_on(const std::string& list, const broker_ids& brokers) {
  std::set<std::string> out;
  for (const auto& entry : split_list(list)) {
    for (const broker_id id : brokers) {
      if (entry.ends_with(':' + std::to_string(id.value()))) out.emplace(entry.substr(0, entry.find(':') + 1));
    }
  }
  return out;
}

std::string without_throttled_partitions(const std::string& list, const std::set<std::string>& prefixes) {
  std::string out;
  for (const auto& entry : split_list(list)) {
    if (prefixes.contains(std::string(entry.substr(0, entry.find(':') + 1)))) continue;
    if (!out.empty()) out += ',';
    out += entry;
  }
  return out;
}

}  // namespace

std::uint64_t parse_throttle(const std::string& text) {
  if (text.empty()) return 0;
  const std::uint64_t bytes = need(parse_bytes(text));
  if (bytes == 0) throw usage("--throttle must be greater than 0; omit it for no limit");
  return bytes;
}

void limit_copying(context& ctx, broker_id id, copying what, std::optional<std::uint64_t> bytes_per_second) {
  std::vector<config_change> changes;
  const auto add = [&](const char* key) {
    changes.push_back({key, bytes_per_second ? config_operation::set : config_operation::remove,
                       std::to_string(bytes_per_second.value_or(0))});
  };
  if (what != copying::between_directories) std::ranges::for_each(rates, add);
  if (what != copying::between_brokers) add("replica.alter.log.dirs.io.max.bytes.per.second");
  change_configs(ctx, {resource_type::broker, std::to_string(id.value())}, changes, false);
}

void throttle_beside_ongoing(context& ctx, const std::vector<partition_move>& moves, std::uint64_t bytes_per_second) {
  std::map<topic_partition, partition_move> by_partition;
  for (const auto& m : moves) by_partition[{m.topic, m.id}] = m;
  for (const auto& o : list_moves(ctx.client())) {
    auto& m =
        by_partition.try_emplace(o.partition, partition_move{o.partition.first, o.partition.second, {}, o.replicas})
            .first->second;
    m.from = o.replicas;
    std::erase_if(m.from, [&o](broker_id id) { return contains(o.adding, id); });
  }
  std::vector<partition_move> all;
  for (const auto& [partition, m] : by_partition) all.push_back(m);
  change_topics(ctx.client(), throttled_replicas(all), config_operation::set);
  for (const broker_id id : brokers_up(ctx.client())) {
    if (std::ranges::any_of(all, [id](const auto& m) { return contains(m.from, id) || contains(m.to, id); }))
      limit_copying(ctx, id, copying::between_brokers, bytes_per_second);
  }
}

void throttle_moves(context& ctx, const std::vector<partition_move>& moves, std::uint64_t bytes_per_second) {
  auto& client = ctx.client();
  auto topics = throttled_replicas(moves);
  if (topics.empty()) return;
  std::vector<std::string> names;
  for (const auto& [name, lists] : topics) names.push_back(name);
  for (const auto& [name, lists] : settings_of(client, names, {leaders, followers}, false)) {
    for (const auto& [key, list] : lists) {
      if (list == "*") topics[name].erase(key);  // already covers every replica, and cannot be appended to
    }
  }
  for (const broker_id id : brokers_up(client)) limit_copying(ctx, id, copying::between_brokers, bytes_per_second);
  change_topics(client, topics, config_operation::append);
}

throttle find_throttle(context& ctx) {
  auto& client = ctx.client();
  need(client.refresh_metadata(std::nullopt));
  throttle out;
  for (const broker_id id : brokers_up(client)) {
    auto answered = describe_configs(ctx, {resource_type::broker, std::to_string(id.value())}, false);
    for (const auto& c : answered.body.results.front().configs) {
      const bool is_rate = std::find(std::begin(rates), std::end(rates), c.name) != std::end(rates);
      if (!is_rate || c.config_source != source_of_one_broker || !c.value) continue;
      std::int64_t bytes_per_second = 0;
      std::from_chars(c.value->data(), c.value->data() + c.value->size(), bytes_per_second);
      out.bytes_per_second = out.brokers.empty() ? bytes_per_second : std::min(out.bytes_per_second, bytes_per_second);
      if (out.brokers.empty() || out.brokers.back() != id) out.brokers.push_back(id);
    }
  }
  std::vector<std::string> names;
  for (const auto& [name, topic] : client.metadata().topics()) names.push_back(name);
  auto settings = settings_of(client, names, {leaders, followers}, false);
  for (const auto& [topic, values] : settings) out.topics.push_back(topic);
  return out;
}

void remove_throttle(context& ctx, const throttle& found) {
  auto& client = ctx.client();
  topic_settings topics;
  for (const auto& topic : found.topics) topics[topic] = {{leaders, ""}, {followers, ""}};
  change_topics(client, topics, config_operation::remove);
  for (const broker_id id : found.brokers) limit_copying(ctx, id, copying::between_brokers, std::nullopt);
}

void remove_throttle_of(context& ctx, const broker_ids& sources) {
  if (sources.empty()) return;
  const auto found = find_throttle(ctx);
  topic_settings changed;
  bool has_other_replicas = false;
  for (auto& [topic, lists] : settings_of(ctx.client(), found.topics, {leaders, followers}, false)) {
    const auto partitions = throttled_partitions_on(lists[leaders], sources);
    for (auto& [key, list] : lists) {
      list = without_throttled_partitions(list, partitions);
      has_other_replicas = has_other_replicas || !list.empty();
    }
    if (!partitions.empty()) changed[topic] = lists;
  }
  for (const broker_id id : found.brokers) {
    if (!has_other_replicas || contains(sources, id)) limit_copying(ctx, id, copying::between_brokers, std::nullopt);
  }
  change_topics(ctx.client(), changed, config_operation::set);
}

}  // namespace jackdaw::cli
