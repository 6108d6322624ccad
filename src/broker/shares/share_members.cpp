// ShareGroupHeartbeat and ShareGroupDescribe (KIP-932): members of share groups.
#include <algorithm>

#include "handlers/ask_coordinator.hpp"
#include "handlers/cluster_view.hpp"
#include "handlers/groups/group_answers.hpp"
#include "handlers/groups/group_lookups.hpp"
#include "handlers/groups/local_heartbeat.hpp"
#include "jackdaw/coordinator/runtime/blank.hpp"
#include "jackdaw/protocol/messages/share_group_describe.hpp"
#include "jackdaw/protocol/messages/share_group_heartbeat.hpp"
#include "share_groups.hpp"

namespace jackdaw::broker {
namespace {

using coordinator::share_answer;
using coordinator::share_description;
using protocol::error_code;
using protocol::share_group_heartbeat_request;

// Why the request is invalid whatever the group's state is; nothing if it isn't.
std::optional<share_answer> why_not_beat(const request& r, const share_group_heartbeat_request& asked) {
  const auto wrong = [](const char* why) { return share_answer{error_code::invalid_request, why}; };
  if (!has_share_groups(*r.home().image)) return share_answer{error_code::unsupported_version, {}};
  if (coordinator::is_blank(asked.group_id)) return wrong("GroupId can't be empty.");
  if (coordinator::is_blank(asked.member_id)) return wrong("MemberId can't be empty.");
  if (asked.member_epoch < -1) return wrong("MemberEpoch is invalid.");
  if (asked.rack_id && coordinator::is_blank(*asked.rack_id)) return wrong("RackId can't be empty.");
  const bool names_topics = asked.subscribed_topic_names && !asked.subscribed_topic_names->empty();
  if (asked.member_epoch == 0 && !names_topics) return wrong("SubscribedTopicNames must be set in first request.");
  return std::nullopt;
}

void answer_beat(request& r, std::string_view member_id, const share_answer& a) {
  protocol::share_group_heartbeat_response message;
  message.error_code = a.error;
  if (!a.message.empty()) message.error_message = a.message;
  if (a.error == error_code::none) {
    message.member_id = member_id;
    message.member_epoch = a.member_epoch;
    message.heartbeat_interval_ms = a.heartbeat_interval_ms;
  }
  if (a.assignment) {
    auto& to = message.assignment.emplace();
    for (const auto& t : *a.assignment) to.topic_partitions.push_back({t.topic, t.partitions, {}});
  }
  r.respond(message);
}

}  // namespace

void handle_share_group_heartbeat(request_ptr r) {
  share_group_heartbeat_request asked;
  if (!r->decode(asked)) return;
  if (const auto wrong = why_not_beat(*r, asked)) return answer_beat(*r, asked.member_id, *wrong);
  coordinator::share_heartbeat core;
  core.member_id = asked.member_id;
  core.member_epoch = asked.member_epoch;
  if (asked.rack_id) core.rack = std::string(*asked.rack_id);
  core.client_id = r->client_id();
  core.client_host = client_host_of(*r);
  if (asked.subscribed_topic_names)
    core.topics.emplace(asked.subscribed_topic_names->begin(), asked.subscribed_topic_names->end());
  const auto respond = [id = asked.member_id](request& it, const share_answer& a) { answer_beat(it, id, a); };
  if (is_local_heartbeat(*r))
    return answer_locally<share_answer>(std::move(r), asked.group_id, std::move(core), respond);
  fence_by_member(*r, fence_rule::exclusive, "heartbeat", asked.group_id, asked.member_id);
  ask_of<&coordinator::group_coordinator::share, share_answer>(
      std::move(r),
      [group = std::string(asked.group_id), core = std::move(core)](
          coordinator::share_requests& shares, coordinator::waiter w, now_t now, auto& effects) mutable {
        shares.heartbeat(group, std::move(core), w, now, effects);
      },
      respond);
}

// ---- ShareGroupDescribe

namespace {

struct described_shares {
  error_code error = error_code::none;
  std::vector<std::pair<std::string, share_description>> groups;
  // The coordinator's image, which knows all topics of these groups: this shard's own may be older.
  metadata::image_ptr image = metadata::image::empty();
};

using share_row = protocol::share_group_describe_response::described_group;

void fill_share_row(const request& r, const metadata::image& image, share_row& row, const share_description& d,
                    bool with_operations) {
  row.error_code = d.error;
  if (!d.message.empty()) row.error_message = d.message;
  if (d.error != error_code::none) return;
  row.group_state = d.state;
  row.group_epoch = d.group_epoch;
  row.assignment_epoch = d.assignment_epoch;
  row.assignor_name = "simple";
  if (with_operations) row.authorized_operations = operations_on(r, resource_type::group, row.group_id);
  std::set<std::string_view> topics;
  for (const auto& m : d.members) {
    auto& member = row.members.emplace_back();
    member.member_id = m.who.member_id;
    if (m.who.rack) member.rack_id = *m.who.rack;
    member.member_epoch = m.epoch;
    member.client_id = m.who.client_id;
    member.client_host = m.who.client_host;
    member.subscribed_topic_names.assign(m.who.topics.begin(), m.who.topics.end());
    for (const auto& t : m.assignment) {
      const auto* topic = image.find_topic(t.topic);
      if (topic == nullptr) continue;
      member.assignment.topic_partitions.push_back({t.topic, topic->name(), t.partitions, {}});
      topics.insert(topic->name());
    }
  }
  hide_members(r, row, topics);
}

}  // namespace

void handle_share_group_describe(request_ptr r) {
  protocol::share_group_describe_request asked;
  if (!r->decode(asked)) return;
  keep_first_of_each(asked.group_ids);
  ask_coordinator<described_shares>(
      std::move(r),
      [asked](active_coordinator& groups, request&, auto done) mutable {
        described_shares found;
        found.image = groups.groups().around().image;
        look_up_each(
            groups, std::move(found), asked.group_ids,
            [&groups](described_shares& to, std::string_view name) {
              to.groups.emplace_back(std::string(name), groups.share_groups().describe(std::string(name)));
            },
            std::move(done));
      },
      [asked](request& it, const described_shares& found) {
        protocol::share_group_describe_response message;
        for (const auto& [name, d] : found.groups) {
          auto& row = message.groups.emplace_back();
          row.group_id = name;
          fill_share_row(it, *found.image, row, d, asked.include_authorized_operations);
        }
        add_failed_groups(message, asked.group_ids, found.error);
        it.respond(message);
      });
}

}  // namespace jackdaw::broker
