#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/assigned_groups.hpp"
#include "jackdaw/admin/groups.hpp"
#include "jackdaw/admin/share_groups.hpp"
#include "jackdaw/admin/streams_groups.hpp"
#include "jackdaw/protocol/messages/consumer_group_describe.hpp"
#include "jackdaw/protocol/messages/describe_groups.hpp"

namespace jackdaw::admin {

using protocol::error_code;

namespace {

group_description classic_group_of(const protocol::describe_groups_response::described_group& g,
                                   const std::string& name) {
  group_description out;
  out.name = name;
  out.type = "classic";
  out.state = g.group_state;
  if (g.error_code == error_code::group_id_not_found) out.state = "Dead";
  if (g.error_code != error_code::none && g.error_code != error_code::group_id_not_found) {
    throw refused(group_named(name), g.error_code, g.error_message);
  }
  out.protocol_type = g.protocol_type;
  out.assignor = g.protocol_data;
  for (const auto& m : g.members) {
    group_member_description member{std::string(m.member_id),
                                    std::string(m.group_instance_id.value_or("")),
                                    std::string(m.client_id),
                                    host_of(m.client_host),
                                    {}};
    if (g.protocol_type == "consumer") {
      auto assigned = net::decode_assignment(m.member_assignment);
      if (assigned) member.assigned = std::move(*assigned);
    }
    out.members.push_back(std::move(member));
  }
  return out;
}

group_description describe_classic(coordinators& directory, const std::string& name) {
  protocol::describe_groups_request request;
  request.groups.emplace_back(name);
  auto answered = ask_coordinator<protocol::describe_groups_response>(
      directory, name, [&](std::int16_t) -> const auto& { return request; },
      [](const auto& body) {
        return body.groups.empty() ? error_code::unknown_server_error : body.groups.front().error_code;
      });
  if (answered.body.groups.empty()) throw refused(group_named(name), error_code::group_id_not_found);
  return classic_group_of(answered.body.groups.front(), name);
}

void take_consumer_group(group_description& out, const protocol::consumer_group_describe_response::described_group& g) {
  out.type = "consumer";
  out.state = g.group_state;
  out.protocol_type = "consumer";
  out.assignor = g.assignor_name;
  out.epoch = g.group_epoch;
  out.target_epoch = g.assignment_epoch;
  for (const auto& m : g.members) {
    group_member_description member{std::string(m.member_id),
                                    std::string(m.instance_id.value_or("")),
                                    std::string(m.client_id),
                                    host_of(m.client_host),
                                    {}};
    member.assigned = assigned_of(m.assignment.topic_partitions);
    member.target = assigned_of(m.target_assignment.topic_partitions);
    member.epoch = m.member_epoch;
    member.is_classic = m.member_type == 0;
    out.members.push_back(std::move(member));
  }
}

// Groups of the newer protocol (KIP-848). False when it is none, or the broker doesn't know them.
bool describe_consumer(coordinators& directory, const std::string& name, group_description& out) {
  return describe_assigned<protocol::consumer_group_describe_request, protocol::consumer_group_describe_response>(
      directory, name, [&out](const auto& g) { take_consumer_group(out, g); });
}

using group_outcomes = std::map<std::string, outcome<group_description>>;

// Sends each coordinator one request for the groups that `out` lacks, and adds those that it describes without error.
template <class Response, class Request, class Convert>
void add_described_groups(coordinators& directory, const std::vector<std::string>& names,
                          std::vector<std::string_view> Request::*ids, const Convert& convert, group_outcomes& out) {
  std::map<broker_id, Request> requests;
  std::set<broker_id> brokers;
  for (const auto& name : names) {
    if (out.contains(name)) continue;
    const broker_id coordinator = directory.of(name);
    brokers.insert(coordinator);
    (requests[coordinator].*ids).emplace_back(name);
  }
  const auto make = [&requests](broker_id to, std::int16_t) -> const Request& { return requests.at(to); };
  for (const auto& [coordinator, response] : call_each<Response>(directory.client(), brokers, make)) {
    if (!response && response.error().code == errc::timed_out) throw failure(response.error());
    if (!response) continue;
    for (const auto& g : response->body.groups) {
      if (g.error_code != error_code::none || g.group_state == "Dead") continue;
      const std::string name(g.group_id);
      group_description group = convert(g, name);
      group.coordinator = coordinator;
      out.emplace(name, outcome<group_description>(std::in_place, std::move(group)));
    }
  }
}

group_description consumer_group_of(const protocol::consumer_group_describe_response::described_group& g,
                                    const std::string& name) {
  group_description out;
  out.name = name;
  take_consumer_group(out, g);
  return out;
}

}  // namespace

group_outcomes describe_groups_or_none(coordinators& directory, const std::vector<std::string>& names) {
  directory.find(names);
  group_outcomes out;
  if (names.size() > 1) {
    add_described_groups<protocol::describe_groups_response>(
        directory, names, &protocol::describe_groups_request::groups, classic_group_of, out);
    add_described_groups<protocol::consumer_group_describe_response>(
        directory, names, &protocol::consumer_group_describe_request::group_ids, consumer_group_of, out);
  }
  // Separate requests cover the other group types, follow a coordinator that has moved, and report errors.
  for (const auto& name : names) {
    if (out.contains(name)) continue;
    auto group = attempt([&] { return describe_group_or_none(directory, name); });
    if (!group && group.error().status == failure_kind::unreachable) throw failure(group.error());
    out.emplace(name, std::move(group));
  }
  return out;
}

group_description describe_group_or_none(coordinators& directory, const std::string& name) {
  auto group = describe_classic(directory, name);
  if (group.state == "Dead" && !describe_consumer(directory, name, group) && !describe_streams(directory, name, group))
    describe_share(directory, name, group);
  group.coordinator = directory.of(name);
  return group;
}

group_description describe_group(coordinators& directory, const std::string& name) {
  auto group = describe_group_or_none(directory, name);
  if (group.state == "Dead") throw no_such_group(name);
  return group;
}

}  // namespace jackdaw::admin
