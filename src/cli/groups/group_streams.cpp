// Streams groups (KIP-1071) as the verbs of `group` see them.
#include <algorithm>

#include "assigned_groups.hpp"
#include "jackdaw/protocol/messages/streams_group_describe.hpp"

namespace jackdaw::cli {

namespace {

using described_streams = protocol::streams_group_describe_response::described_group;

// What a task reads: its partition of each topic of its subtopology. Standbys and warm-ups read nothing of them.
void add_partitions(const described_streams& g, const protocol::streams_group_describe_response::task_ids& tasks,
                    net::assigned_partitions& to) {
  if (!g.topology || !g.topology->subtopologies) return;
  for (const auto& s : *g.topology->subtopologies) {
    if (s.subtopology_id != tasks.subtopology_id) continue;
    const auto add = [&](std::string_view topic) {
      auto& partitions = to[std::string(topic)];
      partitions.insert(partitions.end(), tasks.partitions.begin(), tasks.partitions.end());
      std::sort(partitions.begin(), partitions.end());
    };
    for (const auto topic : s.source_topics) add(topic);
    for (const auto& topic : s.repartition_source_topics) add(topic.name);
  }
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
        for (const auto& m : g.members) {
          auto& member = out.members.emplace_back(group_member_description{std::string(m.member_id),
                                                                           std::string(m.instance_id.value_or("")),
                                                                           std::string(m.client_id),
                                                                           host_of(m.client_host),
                                                                           {}});
          for (const auto& tasks : m.assignment.active_tasks) add_partitions(g, tasks, member.assigned);
        }
      });
}

}  // namespace jackdaw::cli
