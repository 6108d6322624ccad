#include "jackdaw/admin/share_groups.hpp"

#include "jackdaw/admin/assigned_groups.hpp"
#include "jackdaw/protocol/messages/alter_share_group_offsets.hpp"
#include "jackdaw/protocol/messages/delete_share_group_offsets.hpp"
#include "jackdaw/protocol/messages/describe_share_group_offsets.hpp"
#include "jackdaw/protocol/messages/share_group_describe.hpp"

namespace jackdaw::admin {

using protocol::error_code;

bool describe_share(coordinators& directory, const std::string& name, group_description& out) {
  return describe_assigned<protocol::share_group_describe_request, protocol::share_group_describe_response>(
      directory, name, [&out](const auto& g) {
        out.type = out.protocol_type = "share";
        out.state = g.group_state;
        out.assignor = g.assignor_name;
        out.epoch = g.group_epoch;
        out.target_epoch = g.assignment_epoch;
        for (const auto& m : g.members) {
          group_member_description member{
              std::string(m.member_id), {}, std::string(m.client_id), host_of(m.client_host), {}};
          member.assigned = assigned_of(m.assignment.topic_partitions);
          member.epoch = m.member_epoch;
          out.members.push_back(std::move(member));
        }
      });
}

std::map<topic_partition, share_progress> fetch_share_progress(coordinators& directory, const std::string& group) {
  protocol::describe_share_group_offsets_request request;
  auto& asked = request.groups.emplace_back();
  asked.group_id = group;
  asked.topics.reset();
  auto answered = ask_coordinator<protocol::describe_share_group_offsets_response>(
      directory, group, [&](std::int16_t) -> const auto& { return request; },
      [](const auto& body) { return body.groups.empty() ? error_code::none : body.groups.front().error_code; });
  std::map<topic_partition, share_progress> out;
  for (const auto& g : answered.body.groups) {
    if (g.error_code != error_code::none) throw refused(group_named(group), g.error_code, g.error_message);
    for (const auto& t : g.topics) {
      for (const auto& p : t.partitions)
        out[{std::string(t.topic_name), p.partition_index}] = {p.start_offset, p.lag, p.leader_epoch};
    }
  }
  return out;
}

std::vector<partition_failure> alter_share_offsets(coordinators& directory, const std::string& group,
                                                   const committed_offsets& to) {
  protocol::alter_share_group_offsets_request request;
  request.group_id = group;
  for (const auto& [tp, at] : to) {
    auto& topics = request.topics;
    if (topics.empty() || topics.back().topic_name != tp.first) topics.emplace_back().topic_name = tp.first;
    topics.back().partitions.push_back({tp.second, at, {}});
  }
  auto answered = ask_coordinator<protocol::alter_share_group_offsets_response>(
      directory, group, [&](std::int16_t) -> const auto& { return request; },
      [](const auto& body) { return body.error_code; });
  const auto& body = answered.body;
  if (body.error_code != error_code::none) throw refused(group_named(group), body.error_code, body.error_message);
  std::vector<partition_failure> rejected;
  for (const auto& t : body.responses) {
    const std::string topic(t.topic_name);
    for (const auto& p : t.partitions) {
      if (p.error_code == error_code::none) continue;
      const auto what = group_named(group) + " at " + topic + ":" + std::to_string(p.partition_index.value());
      rejected.push_back({{topic, p.partition_index}, refused(what, p.error_code, p.error_message)});
    }
  }
  return rejected;
}

std::map<std::string, failure> delete_share_offsets(coordinators& directory, const std::string& group,
                                                    const std::vector<std::string>& topics) {
  protocol::delete_share_group_offsets_request request;
  request.group_id = group;
  for (const auto& topic : topics) request.topics.emplace_back().topic_name = topic;
  auto answered = ask_coordinator<protocol::delete_share_group_offsets_response>(
      directory, group, [&](std::int16_t) -> const auto& { return request; },
      [](const auto& body) { return body.error_code; });
  const auto& body = answered.body;
  if (body.error_code != error_code::none) throw refused(group_named(group), body.error_code, body.error_message);
  std::map<std::string, failure> refusals;
  for (const auto& t : body.responses) {
    const std::string topic(t.topic_name);
    if (t.error_code != error_code::none)
      refusals[topic] = refused(group_named(group) + " at " + topic, t.error_code, t.error_message);
  }
  return refusals;
}

}  // namespace jackdaw::admin
