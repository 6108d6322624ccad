#include "jackdaw/admin/streams_groups.hpp"

#include <algorithm>

#include "jackdaw/admin/assigned_groups.hpp"
#include "jackdaw/protocol/messages/streams_group_describe.hpp"

namespace jackdaw::admin {

namespace {

using described_streams = protocol::streams_group_describe_response::described_group;
using subtopology_sources = std::multimap<std::string_view, std::string_view>;

subtopology_sources sources_by_subtopology(const described_streams& g) {
  subtopology_sources sources;
  if (!g.topology || !g.topology->subtopologies) return sources;
  for (const auto& s : *g.topology->subtopologies) {
    std::set<std::string_view> topics(s.source_topics.begin(), s.source_topics.end());
    for (const auto& topic : s.repartition_source_topics) topics.insert(topic.name);
    for (const auto topic : topics) sources.emplace(s.subtopology_id, topic);
  }
  return sources;
}

// What a task reads: its partition of each topic of its subtopology. Standbys and warm-ups read nothing of them.
net::assigned_partitions task_partitions(const subtopology_sources& sources, const net::assigned_partitions& tasks) {
  net::assigned_partitions out;
  for (const auto& [subtopology, ids] : tasks) {
    for (auto [source, end] = sources.equal_range(subtopology); source != end; ++source) {
      auto& partitions = out[std::string(source->second)];
      partitions.insert(partitions.end(), ids.begin(), ids.end());
    }
  }
  for (auto& [topic, partitions] : out) std::ranges::sort(partitions);
  return out;
}

streams_tasks tasks_of(const protocol::streams_group_describe_response::assignment_entry& assignment) {
  const auto by_subtopology = [](const auto& all) {
    net::assigned_partitions out;
    for (const auto& tasks : all) std::ranges::sort(out[std::string(tasks.subtopology_id)] = tasks.partitions);
    return out;
  };
  return {by_subtopology(assignment.active_tasks), by_subtopology(assignment.standby_tasks),
          by_subtopology(assignment.warmup_tasks)};
}

void take_topology_topics(const described_streams& g, group_description& out) {
  if (!g.topology) return;
  out.topology_epoch = g.topology->epoch;
  if (!g.topology->subtopologies) return;
  for (const auto& s : *g.topology->subtopologies) {
    for (const auto topic : s.source_topics) out.input_topics.emplace(topic);
    for (const auto& topic : s.state_changelog_topics) out.internal_topics.emplace(topic.name);
    for (const auto& topic : s.repartition_source_topics) out.internal_topics.emplace(topic.name);
  }
  // A table that is read from a topic may have that topic for its changelog.
  for (const auto& topic : out.input_topics) out.internal_topics.erase(topic);
}

topology_node topology_node_of(const protocol::streams_group_describe_response::topology_description_node& n) {
  topology_node out{static_cast<topology_node::kind>(n.node_type),
                    std::string(n.name),
                    {n.source_topics.begin(), n.source_topics.end()},
                    {n.stores.begin(), n.stores.end()},
                    {n.successors.begin(), n.successors.end()}};
  if (n.sink_topic) out.topics.emplace_back(*n.sink_topic);
  return out;
}

}  // namespace

bool describe_streams(coordinators& directory, const std::string& name, group_description& out) {
  return describe_assigned<protocol::streams_group_describe_request, protocol::streams_group_describe_response>(
      directory, name, [&out](const auto& g) {
        out.type = "streams";
        out.state = g.group_state;
        out.protocol_type = "streams";
        out.assignor = g.assignor_name.value_or("");
        out.epoch = g.group_epoch;
        out.target_epoch = g.assignment_epoch;
        take_topology_topics(g, out);
        const auto sources = sources_by_subtopology(g);
        for (const auto& m : g.members) {
          auto& member = out.members.emplace_back(group_member_description{std::string(m.member_id),
                                                                           std::string(m.instance_id.value_or("")),
                                                                           std::string(m.client_id),
                                                                           host_of(m.client_host),
                                                                           {}});
          member.epoch = m.member_epoch;
          member.is_classic = m.is_classic;
          member.process_id = m.process_id;
          member.tasks = tasks_of(m.assignment);
          member.assigned = task_partitions(sources, member.tasks.active);
          member.target_tasks = tasks_of(m.target_assignment);
        }
      });
}

std::optional<std::vector<subtopology_nodes>> describe_topology(coordinators& directory, const std::string& name) {
  std::optional<std::vector<subtopology_nodes>> out;
  const auto take = [&out](const described_streams& g) {
    if (!g.topology_description) return;
    out.emplace();
    for (const auto& s : g.topology_description->subtopologies) {
      out->push_back({std::string(s.subtopology_id), {}});
      for (const auto& n : s.nodes) out->back().nodes.push_back(topology_node_of(n));
    }
    for (const auto& store : g.topology_description->global_stores)
      out->push_back({"", {topology_node_of(store.source), topology_node_of(store.processor)}});
  };
  protocol::streams_group_describe_request request;
  request.include_topology_description = true;
  describe_assigned<protocol::streams_group_describe_request, protocol::streams_group_describe_response>(
      directory, name, take, request);
  return out;
}

}  // namespace jackdaw::admin
