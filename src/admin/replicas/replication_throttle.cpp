#include "jackdaw/admin/replication_throttle.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/brokers_up.hpp"
#include "jackdaw/admin/configs.hpp"
#include "jackdaw/admin/cordon.hpp"
#include "jackdaw/admin/decommission_survey.hpp"
#include "jackdaw/protocol/messages/incremental_alter_configs.hpp"

namespace jackdaw::admin {

using protocol::error_code;

namespace {

constexpr const char* throttle_rate_keys[] = {"leader.replication.throttled.rate",
                                              "follower.replication.throttled.rate"};
constexpr const char* leader_list_key = "leader.replication.throttled.replicas";
constexpr const char* follower_list_key = "follower.replication.throttled.replicas";

void append_replicas(std::string& list, partition_id partition, const std::vector<broker_id>& brokers) {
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
    append_replicas(topics[m.topic][leader_list_key], m.id, m.from);
    append_replicas(topics[m.topic][follower_list_key], m.id, m.added());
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

// The topics' lists without the partitions of a drain_throttle.
struct other_throttled_replicas {
  topic_settings lists;
  topic_settings changed;  // the topics that had such partitions
  bool exist = false;
};

other_throttled_replicas find_other_replicas(net::client& client, const throttle& found, const broker_ids& sources) {
  other_throttled_replicas out;
  out.lists = settings_of(client, found.topics, {leader_list_key, follower_list_key}, false);
  for (auto& [topic, lists] : out.lists) {
    const auto partitions = throttled_partitions_on(lists[leader_list_key], sources);
    for (auto& [key, list] : lists) {
      list = without_throttled_partitions(list, partitions);
      out.exist = out.exist || !list.empty();
    }
    if (!partitions.empty()) out.changed[topic] = lists;
  }
  return out;
}

// The entries of `list` that `other` does not contain.
std::string throttled_entries_not_in(const std::string& list, const std::string& other) {
  std::set<std::string> excluded;
  for (const auto& entry : split_list(other)) excluded.emplace(entry);
  std::string out;
  for (const auto& entry : split_list(list)) {
    if (!excluded.emplace(entry).second) continue;
    if (!out.empty()) out += ',';
    out += entry;
  }
  return out;
}

// Leaves the lists that are not "*", with empty values. Returns whether any list is "*".
bool omit_permanent_lists(topic_settings& topics) {
  std::size_t permanent = 0;
  for (auto& [topic, lists] : topics) {
    permanent += std::erase_if(lists, [](const auto& list) { return list.second == "*"; });
    for (auto& [key, list] : lists) list.clear();
  }
  std::erase_if(topics, [](const auto& topic) { return topic.second.empty(); });
  return permanent != 0;
}

std::string kept_rate_note(broker_id id, std::int64_t bytes_per_second) {
  return "broker " + std::to_string(id.value()) + " keeps its replication throttle of " +
         format_bytes(static_cast<double>(bytes_per_second)) + " per second, which applies to other replicas too";
}

}  // namespace

void limit_copying(net::client& client, broker_id id, copying what, std::optional<std::uint64_t> bytes_per_second) {
  std::vector<config_change> changes;
  const auto add = [&](const char* key) {
    changes.push_back({key, bytes_per_second ? config_operation::set : config_operation::remove,
                       std::to_string(bytes_per_second.value_or(0))});
  };
  if (what != copying::between_directories) std::ranges::for_each(throttle_rate_keys, add);
  if (what != copying::between_brokers) add("replica.alter.log.dirs.io.max.bytes.per.second");
  change_configs(client, {resource_type::broker, std::to_string(id.value())}, changes, false);
}

void throttle_beside_ongoing(net::client& client, const std::vector<partition_move>& moves,
                             std::uint64_t bytes_per_second) {
  std::map<topic_partition, partition_move> by_partition;
  for (const auto& m : moves) by_partition[{m.topic, m.id}] = m;
  for (const auto& o : list_moves(client)) {
    auto& m =
        by_partition.try_emplace(o.partition, partition_move{o.partition.first, o.partition.second, {}, o.replicas})
            .first->second;
    m.from = o.replicas;
    std::erase_if(m.from, [&o](broker_id id) { return contains(o.adding, id); });
  }
  std::vector<partition_move> all;
  for (const auto& [partition, m] : by_partition) all.push_back(m);
  change_topics(client, throttled_replicas(all), config_operation::set);
  for (const broker_id id : brokers_up(client)) {
    if (std::ranges::any_of(all, [id](const auto& m) { return contains(m.from, id) || contains(m.to, id); }))
      limit_copying(client, id, copying::between_brokers, bytes_per_second);
  }
}

throttle find_throttle_rates(net::client& client, omissions* omitted) {
  throttle out;
  for (const auto& [id, values] : read_broker_configs(client, brokers_up(client),
                                                      {std::begin(throttle_rate_keys), std::end(throttle_rate_keys)})) {
    if (!values) {
      if (omitted == nullptr || values.error().code != error_code::none) throw values.error();
      omitted->push_back({id, std::string(values.error().reason())});
      continue;
    }
    for (const auto& [name, value] : *values) {
      if (value.source != config_source::dynamic_broker || !value.text) continue;
      std::int64_t bytes_per_second = 0;
      std::from_chars(value.text->data(), value.text->data() + value.text->size(), bytes_per_second);
      out.bytes_per_second = out.brokers.empty() ? bytes_per_second : std::min(out.bytes_per_second, bytes_per_second);
      out.by_broker[id] = bytes_per_second;
      if (out.brokers.empty() || out.brokers.back() != id) out.brokers.push_back(id);
    }
  }
  return out;
}

throttle find_throttle(net::client& client) {
  need(client.refresh_metadata(std::nullopt));
  auto out = find_throttle_rates(client);
  std::vector<std::string> names;
  for (const auto& [name, topic] : client.metadata().topics()) names.push_back(name);
  auto settings = settings_of(client, names, {leader_list_key, follower_list_key}, false);
  for (const auto& [topic, values] : settings) out.topics.push_back(topic);
  return out;
}

void remove_throttle(net::client& client, const throttle& found) {
  topic_settings topics;
  for (const auto& topic : found.topics) topics[topic] = {{leader_list_key, ""}, {follower_list_key, ""}};
  change_topics(client, topics, config_operation::remove);
  std::vector<config_change> changes;
  for (const char* key : throttle_rate_keys) changes.push_back({key, config_operation::remove, {}});
  change_broker_configs(client, {found.brokers.begin(), found.brokers.end()}, changes);
}

bool remove_idle_throttle(net::client& client) {
  if (!list_moves(client).empty()) return false;
  remove_throttle(client, find_throttle(client));
  return true;
}

bool remove_reassignment_throttle(net::client& client) {
  if (!list_moves(client).empty()) return false;
  const auto found = find_throttle(client);
  auto lists = settings_of(client, found.topics, {leader_list_key, follower_list_key}, false);
  const bool is_permanent = omit_permanent_lists(lists);
  change_topics(client, lists, config_operation::remove);
  if (!is_permanent) remove_throttle(client, {found.brokers, {}});
  return true;
}

std::vector<std::string> drain_throttle::apply(net::client& client, const std::vector<partition_move>& moves) const {
  if (bytes_per_second == 0 || moves.empty()) return {};
  std::vector<std::string> notes;
  const auto found = find_throttle(client);
  auto others = find_other_replicas(client, found, sources);
  for (const auto& m : moves) {
    auto& lists = others.changed.try_emplace(m.topic, others.lists[m.topic]).first->second;
    if (lists[leader_list_key] == "*") continue;
    append_replicas(lists[leader_list_key], m.id, m.from);
    if (lists[follower_list_key] != "*") append_replicas(lists[follower_list_key], m.id, m.added());
  }
  // The lists are set first and removed last, because they identify the throttle of an interrupted command.
  change_topics(client, others.changed, config_operation::set);
  for (const broker_id id : brokers_up(client)) {
    const auto current = found.by_broker.find(id);
    if (current == found.by_broker.end() || !others.exist) {
      limit_copying(client, id, copying::between_brokers, bytes_per_second);
    } else if (std::cmp_not_equal(current->second, bytes_per_second)) {
      notes.push_back(kept_rate_note(id, current->second));
    }
  }
  return notes;
}

std::vector<std::string> drain_throttle::remove(net::client& client) const {
  if (sources.empty()) return {};
  std::vector<std::string> notes;
  const auto found = find_throttle(client);
  const auto others = find_other_replicas(client, found, sources);
  const bool was_set = !others.changed.empty();
  // Topics that the caller may not describe can use the rates too.
  const bool is_only_use = was_set && !others.exist && !may_hide_topics(client);
  for (const auto& [id, current] : found.by_broker) {
    if (is_only_use || std::cmp_equal(current, bytes_per_second)) {
      limit_copying(client, id, copying::between_brokers, std::nullopt);
    } else if (was_set) {
      notes.push_back(kept_rate_note(id, current));
    }
  }
  change_topics(client, others.changed, config_operation::set);
  return notes;
}

topic_settings read_throttled_replicas(net::client& client, const std::string& topic) {
  auto out = settings_of(client, {topic}, {leader_list_key, follower_list_key}, false);
  std::erase_if(out[topic], [](const auto& list) { return list.second.empty(); });
  if (out[topic].empty()) out.clear();
  return out;
}

std::vector<std::string> move_throttle::apply(net::client& client, const std::vector<partition_move>& moves) {
  const auto wanted = throttled_replicas(moves);
  if (bytes_per_second == 0 || wanted.empty()) return {};
  auto rates = find_throttle_rates(client).by_broker;
  if (replaces_rates && !rates.empty()) {
    auto lists = settings_of(client, find_throttle(client).topics, {leader_list_key, follower_list_key}, false);
    if (!omit_permanent_lists(lists)) rates.clear();
  }
  std::vector<std::string> topics;
  for (const auto& [topic, lists] : wanted) topics.push_back(topic);
  auto existing = settings_of(client, topics, {leader_list_key, follower_list_key}, false);
  for (const auto& [topic, lists] : wanted) {
    for (const auto& [key, list] : lists) {
      const auto& current = existing[topic][key];
      const auto added = throttled_entries_not_in(list, current);
      if (current != "*" && !added.empty()) replicas[topic][key] = added;
    }
  }
  change_topics(client, replicas, config_operation::append);
  std::vector<std::string> notes;
  for (const broker_id id : brokers_up(client)) {
    const auto current = rates.find(id);
    if (current == rates.end()) {
      brokers.insert(id);
      limit_copying(client, id, copying::between_brokers, bytes_per_second);
    } else if (std::cmp_not_equal(current->second, bytes_per_second)) {
      notes.push_back(kept_rate_note(id, current->second));
    }
  }
  return notes;
}

bool move_throttle::remove(net::client& client) const {
  if (replicas.empty() && brokers.empty()) return true;
  if (std::ranges::any_of(list_moves(client), [this](const auto& m) { return replicas.contains(m.partition.first); }))
    return false;
  const auto found = find_throttle(client);
  auto lists = settings_of(client, found.topics, {leader_list_key, follower_list_key}, false);
  topic_settings changed;
  for (const auto& [topic, added] : replicas) {
    for (const auto& [key, entries] : added) {
      auto& list = lists[topic][key];
      list = throttled_entries_not_in(list, entries);
      changed[topic][key] = list;
    }
  }
  change_topics(client, changed, config_operation::set);
  // Lists that were there before had no effect on these brokers, so only a reassignment can depend on their rates.
  const auto is_listed = [&lists](const ongoing_move& m) {
    return std::ranges::any_of(lists[m.partition.first], [](const auto& list) { return !list.second.empty(); });
  };
  if (std::ranges::any_of(list_moves(client), is_listed)) return true;
  throttle own;
  for (const broker_id id : brokers) {
    const auto current = found.by_broker.find(id);
    if (current == found.by_broker.end() || std::cmp_equal(current->second, bytes_per_second))
      own.brokers.push_back(id);
  }
  remove_throttle(client, own);
  return true;
}

std::string describe_balancing_throttle(net::client& client, const std::vector<ongoing_move>& moves) {
  const std::string balance = "jackdaw.auto.balance.enable", heal = "jackdaw.self.healing.enable";
  const std::string key = "jackdaw.auto.balance.throttle.bytes.per.second";
  const auto copy = std::ranges::find_if(moves, [](const auto& m) { return !m.adding.empty(); });
  if (copy == moves.end()) return {};
  auto settings = attempt([&] { return read_cordon(client, copy->adding.front(), {balance, heal, key}).settings; });
  if (!settings || ((*settings)[balance] != "true" && (*settings)[heal] != "true")) return {};
  return "moves started by automatic balancing or self-healing are also limited by " + key + "=" + (*settings)[key];
}

}  // namespace jackdaw::admin
