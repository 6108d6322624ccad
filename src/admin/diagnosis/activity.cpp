#include "jackdaw/admin/activity.hpp"

#include <algorithm>
#include <chrono>

#include "jackdaw/admin/requests.hpp"
#include "jackdaw/protocol/messages/broker_activity.hpp"
#include "jackdaw/protocol/messages/describe_cluster.hpp"

namespace jackdaw::admin {

namespace {

std::int64_t sample_clock_ms() {
  return std::chrono::duration_cast<std::chrono::milliseconds>(net::client::clock::now().time_since_epoch()).count();
}

// docs/development/formats/activity.md
constexpr std::uint32_t activity_tag = 10000;

sick_brokers view_of_broker(broker_id from, const protocol::broker_activity& m) {
  sick_brokers view;
  for (const auto& e : m.excluded_brokers) {
    if (e.reported_by.empty()) {
      view.unresponsive.insert(e.broker);
    } else {
      view.excluded[e.broker] = e.reported_by;
    }
  }
  for (const auto& s : m.slow_followers)
    view.slow.push_back({from, s.follower, s.delay_ms, s.other_delay_ms, s.slow_for_ms});
  for (const auto& a : m.awaited_replicas) view.awaited.push_back({from, a.broker, a.partitions, a.longest_wait_ms});
  return view;
}

broker_activity to_sample(broker_id from, const protocol::broker_activity& m) {
  broker_activity a;
  a.at_ms = sample_clock_ms();
  a.connections = m.connections;
  a.accepted = m.accepted;
  a.received_bytes = m.received_bytes;
  a.sent_bytes = m.sent_bytes;
  for (const auto& api : m.apis) a.answered[api.api_key] = api.answered;
  for (const auto& use : m.memory) {
    a.memory.push_back({std::string(use.kind), use.used_bytes, use.limit_bytes, use.refused});
  }
  for (const auto& r : m.slowest) {
    a.slowest.push_back({r.began_ms, r.took_us, r.api_key, r.api_version, std::string(r.client_id),
                         std::string(r.peer_address), r.request_bytes, r.answer_bytes});
  }
  for (const auto& c : m.certificates) a.certificates.emplace(c.listener, c.until_ms);
  for (const auto& c : m.corrupt)
    a.corrupt.push_back({std::string(c.topic), c.partition, c.first_offset, c.last_offset, c.is_leader, c.lacks_copy});
  for (const auto& u : m.unready_leaders)
    a.unready_leaders.push_back({std::string(u.topic), u.partition, std::string(u.obstacle)});
  for (const auto& d : m.disks) copy_disk_problem(d, a.disks.emplace_back());
  a.file_descriptor_limit = m.file_descriptor_limit;
  for (const auto& f : m.file_systems) a.file_systems.emplace(f.directory, f.type);
  for (const auto listener : m.unsigned_token_listeners) a.unsigned_token_listeners.emplace_back(listener);
  a.pauses = m.pauses;
  a.longest_pause_ms = m.longest_pause_ms;
  copy_store_problems(m, a.store);
  if (m.has_upload_status) {
    auto& delayed = a.delayed.emplace();
    for (const auto topic : m.delayed_upload_topics) delayed.add(topic);
  }
  for (const auto listener : m.confirmed_listeners) a.confirmed_listeners.emplace(listener);
  a.sick = view_of_broker(from, m);
  return a;
}

void sample_brokers(const net::cluster_metadata& metadata, top_sample& out) {
  out.cluster_id = metadata.cluster_id();
  for (const auto& b : metadata.brokers()) {
    out.brokers.push_back({b.id, to_string(b.at), b.id == metadata.controller()});
  }
}

std::set<topic_partition> sample_partitions(const net::cluster_metadata& metadata, const sample_scope& scope,
                                            top_sample& out) {
  std::set<topic_partition> partitions;
  for (const auto& [name, topic] : metadata.topics()) {
    for (const auto& p : topic.partitions) {
      if (p.in_sync.size() < p.replicas.size()) ++out.under_replicated;
      if (p.leader.value() < 0) ++out.without_leader;
      if (topic.is_internal && !scope.internal) continue;
      if (is_selected(scope.partitions, {name, p.id})) partitions.insert({name, p.id});
    }
  }
  return partitions;
}

void sample_groups(coordinators& directory, const sample_scope& scope, top_sample& out) {
  auto listed = list_groups(directory.client(), {}, {});
  std::vector<std::string> names;
  for (const auto& g : listed) {
    const bool is_wanted =
        scope.groups.empty() || std::find(scope.groups.begin(), scope.groups.end(), g.name) != scope.groups.end();
    // Other groups keep no offsets of their own here.
    const bool has_offsets = g.type.empty() || g.type == "classic" || g.type == "consumer" || g.type == "streams";
    if (!is_wanted || !has_offsets) continue;
    out.groups[g.name].state = g.state;
    names.push_back(g.name);
  }
  if (names.empty()) return;
  auto committed = fetch_committed(directory, names);
  for (auto& [name, offsets] : committed) out.groups[name].committed = std::move(offsets);
}

}  // namespace

std::map<broker_id, broker_activity> read_activity(net::client& client, const std::vector<broker_id>& brokers,
                                                   omissions& omitted) {
  protocol::describe_cluster_request request;
  request.unknown_tags.add({activity_tag, {}});
  const auto make = [&request](broker_id, std::int16_t) { return request; };
  std::map<broker_id, broker_activity> out;
  for (const auto& [broker, response] : fan_out<protocol::describe_cluster_response>(client, brokers, make, omitted)) {
    const auto* tag = response.body.unknown_tags.find(activity_tag);
    if (tag == nullptr) continue;
    if (const auto message = protocol::decode_message<protocol::broker_activity>(tag->value, 0))
      out.emplace(broker, to_sample(broker, *message));
  }
  return out;
}

sick_brokers sick_brokers_in(const std::map<broker_id, broker_activity>& activities) {
  std::vector<sick_brokers> views;
  views.reserve(activities.size());
  for (const auto& [id, activity] : activities) views.push_back(activity.sick);
  return merge_views(views);
}

top_sample sample_cluster(coordinators& directory, const sample_scope& scope) {
  auto& client = directory.client();
  top_sample out;
  need(client.refresh_metadata(std::nullopt));
  sample_brokers(client.metadata(), out);
  std::vector<broker_id> ids;
  for (const auto& b : out.brokers) ids.push_back(b.id);
  usage_scope wanted{.clients = true};
  auto activity = read_activity(client, ids, wanted.unreachable);
  const bool has_activity = !activity.empty();
  // While a request timed out, the partitions of its broker have probably got new leaders.
  if (!wanted.unreachable.empty()) need(client.refresh_metadata(std::nullopt));
  for (auto& b : out.brokers) {
    if (auto found = activity.extract(b.id)) b.activity = std::move(found.mapped());
  }
  for (const auto& [topic, selected] : scope.partitions) wanted.topics.push_back(topic);
  out.has_topic_filter = !wanted.topics.empty();
  out.usage = read_usage(client, wanted);
  // Apache Kafka reports neither, and needs no note for each broker.
  if (!has_activity && out.usage.last_start_ms == 0) out.usage.omitted = wanted.unreachable;
  const auto partitions = sample_partitions(client.metadata(), scope, out);
  // Commits are read first, so that lag is never underestimated.
  sample_groups(directory, scope, out);
  const auto ends = log_ends_of_known(client, partitions);
  out.at_ms = sample_clock_ms();
  for (const auto& [tp, end] : ends) {
    const auto* known = client.metadata().partition(tp.first, tp.second);
    out.partitions[tp] = {end.value(), known != nullptr ? known->leader : broker_id{}};
  }
  return out;
}

}  // namespace jackdaw::admin
