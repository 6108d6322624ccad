#include "jackdaw/admin/reassignments.hpp"

#include <algorithm>
#include <charconv>

#include "jackdaw/admin/configs.hpp"
#include "jackdaw/admin/directory_moves.hpp"
#include "jackdaw/admin/eligible_replicas.hpp"
#include "jackdaw/admin/offsets.hpp"
#include "jackdaw/protocol/messages/alter_partition_reassignments.hpp"
#include "jackdaw/protocol/messages/elect_leaders.hpp"
#include "jackdaw/protocol/messages/list_partition_reassignments.hpp"

namespace jackdaw::admin {

using protocol::error_code;

namespace {

std::string partition_label(std::string_view topic, partition_id id) {
  return "partition " + std::string(topic) + ":" + std::to_string(id.value());
}

// Who could lead a partition that nobody leads is told by a newer request only.
void add_eligible(net::client& client, std::vector<partition_state>& all) {
  std::set<std::string> topics;
  for (const auto& p : all) {
    if (p.leader.value() < 0) topics.insert(p.topic);
  }
  const auto found = attempt([&] { return describe_eligible(client, {topics.begin(), topics.end()}); });
  if (!found) return;
  for (auto& p : all) {
    const auto at = found->find({p.topic, p.id});
    if (p.leader.value() >= 0 || at == found->end()) continue;
    p.eligible = at->second.eligible;
    p.last_known_eligible = at->second.last_known;
  }
}

}  // namespace

std::vector<ongoing_move> list_moves(net::client& client) {
  protocol::list_partition_reassignments_request asked;
  asked.timeout_ms = timeout_of(client);
  asked.topics.reset();
  auto answered = need(client.call<protocol::list_partition_reassignments_response>(asked));
  const auto& body = answered.body;
  if (body.error_code != error_code::none) throw refused("the cluster", body.error_code, body.error_message);
  std::vector<ongoing_move> out;
  for (const auto& t : body.topics) {
    for (const auto& p : t.partitions) {
      out.push_back({{std::string(t.name), p.partition_index}, p.replicas, p.adding_replicas, p.removing_replicas});
    }
  }
  std::sort(out.begin(), out.end(), [](const auto& a, const auto& b) { return a.partition < b.partition; });
  return out;
}

std::map<topic_partition, ongoing_move> refresh_with_moves(net::client& client) {
  // Listing twice covers reassignments that start or complete in between.
  std::map<topic_partition, ongoing_move> moves;
  for (const auto& m : list_moves(client)) moves[m.partition] = m;
  need(client.refresh_metadata(std::nullopt));
  for (const auto& m : list_moves(client)) moves[m.partition] = m;
  return moves;
}

std::vector<plan_partition> partitions_to_plan(net::client& client) {
  const auto listed = attempt([&] { return refresh_with_moves(client); });
  if (!listed) {
    // A user without cluster permissions can preview a plan, but cannot apply it.
    if (listed.error().code != error_code::cluster_authorization_failed) throw failure(listed.error());
    need(client.refresh_metadata(std::nullopt));
  }
  const auto moves = listed ? *listed : std::map<topic_partition, ongoing_move>();
  std::vector<plan_partition> out;
  for (const auto& [name, topic] : client.metadata().topics()) {
    for (const auto& p : topic.partitions) {
      auto replicas = p.replicas;
      if (const auto m = moves.find({name, p.id}); m != moves.end()) {
        replicas = m->second.replicas;
        std::erase_if(replicas, [&](broker_id id) { return contains(m->second.removing, id); });
      }
      if (!replicas.empty()) out.push_back({name, p.id, std::move(replicas), p.in_sync});
    }
  }
  return out;
}

std::vector<refused_move> ask_for_moves(net::client& client, const std::vector<partition_move>& moves,
                                        bool may_change_factor) {
  protocol::alter_partition_reassignments_request asked;
  asked.allow_replication_factor_change = may_change_factor;
  asked.timeout_ms = timeout_of(client);
  for (const auto& m : moves) {
    if (asked.topics.empty() || asked.topics.back().name != m.topic) asked.topics.emplace_back().name = m.topic;
    auto& p = asked.topics.back().partitions.emplace_back();
    p.partition_index = m.id;
    p.replicas.reset();
    if (!m.to.empty()) p.replicas = m.to;
  }
  auto answered = need(client.call<protocol::alter_partition_reassignments_response>(asked));
  const auto& body = answered.body;
  if (body.error_code != error_code::none) throw refused("the cluster", body.error_code, body.error_message);
  std::vector<refused_move> out;
  for (const auto& t : body.responses) {
    for (const auto& p : t.partitions) {
      if (p.error_code == error_code::none) continue;
      out.push_back({{std::string(t.name), p.partition_index},
                     refused(partition_label(t.name, p.partition_index), p.error_code, p.error_message)});
    }
  }
  return out;
}

std::vector<election_result> elect(net::client& client, election kind,
                                   const std::optional<std::vector<topic_partition>>& partitions) {
  protocol::elect_leaders_request asked;
  asked.election_type = static_cast<std::int8_t>(kind);
  asked.timeout_ms = timeout_of(client);
  asked.topic_partitions.reset();
  if (partitions) {
    auto& topics = asked.topic_partitions.emplace();
    for (const auto& [topic, id] : *partitions) {
      if (topics.empty() || topics.back().topic != topic) topics.emplace_back().topic = topic;
      topics.back().partitions.push_back(id);
    }
  }
  auto answered = need(client.call<protocol::elect_leaders_response>(asked));
  const auto& body = answered.body;
  if (body.error_code != error_code::none) throw refused("leader election failed", body.error_code);
  std::vector<election_result> out;
  for (const auto& t : body.replica_election_results) {
    for (const auto& p : t.partition_result) {
      out.push_back({{std::string(t.topic), p.partition_id}, p.error_code, std::string(p.error_message.value_or(""))});
    }
  }
  return out;
}

replica_sizes sizes_in_bytes(net::client& client, const std::set<topic_partition>& partitions) {
  replica_sizes out;
  for (const auto& [replica, place] : places_of_replicas(client, partitions)) {
    if (!place.directory.empty()) out[replica] = place.size_bytes;
  }
  return out;
}

topic_settings settings_of(net::client& client, const std::vector<std::string>& topics,
                           const std::vector<std::string>& keys, bool with_defaults) {
  topic_settings out;
  if (topics.empty()) return out;
  const auto answered = describe_topic_configs(client, topics, keys);
  for (const auto& r : answered.body.results) {
    for (const auto& c : r.configs) {
      if (!with_defaults && c.config_source != source_topic) continue;
      out[std::string(r.resource_name)][std::string(c.name)] = std::string(c.value.value_or(""));
    }
  }
  return out;
}

std::vector<partition_state> partition_states(net::client& client, const partition_selection& selection,
                                              const std::vector<ongoing_move>& moves) {
  find_topics(client, topic_names_in(selection));
  need(client.refresh_metadata(std::nullopt));
  std::map<topic_partition, const ongoing_move*> moving;
  for (const auto& m : moves) moving[m.partition] = &m;
  std::vector<partition_state> out;
  std::vector<std::string> topics;
  for (const auto& [name, topic] : client.metadata().topics()) {
    const std::size_t before = out.size();
    for (const auto& p : topic.partitions) {
      if (!is_selected(selection, {name, p.id})) continue;
      auto& state = out.emplace_back();
      state.topic = name;
      state.id = p.id;
      state.leader = p.leader;
      state.replicas = p.replicas;
      state.in_sync = p.in_sync;
      state.offline = p.offline;
      if (const auto m = moving.find({name, p.id}); m != moving.end()) state.adding = m->second->adding;
    }
    if (out.size() != before) topics.push_back(name);
  }
  constexpr const char* key = "min.insync.replicas";
  auto settings = settings_of(client, topics, {key}, true);
  for (auto& p : out) {
    const std::string& value = settings[p.topic][key];
    std::from_chars(value.data(), value.data() + value.size(), p.min_in_sync);
  }
  add_eligible(client, out);
  return out;
}

}  // namespace jackdaw::admin
