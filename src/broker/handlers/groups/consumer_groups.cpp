// ConsumerGroupHeartbeat, ConsumerGroupDescribe: groups of the consumer protocol (KIP-848).
#include <algorithm>
#include <map>
#include <set>

#include "group_answers.hpp"
#include "group_lookups.hpp"
#include "handlers/ask_coordinator.hpp"
#include "handlers/cluster_view.hpp"
#include "jackdaw/coordinator/runtime/stored_kinds.hpp"
#include "jackdaw/protocol/messages/consumer_group_describe.hpp"
#include "jackdaw/protocol/messages/consumer_group_heartbeat.hpp"
#include "jackdaw/security/host_rights.hpp"
#include "local_heartbeat.hpp"

namespace jackdaw::broker {
namespace {

using coordinator::consumer_answer;
using coordinator::consumer_heartbeat;
using coordinator::partition_list;
using metadata::consumer_member;
using protocol::error_code;

constexpr std::int16_t heartbeat_version_own_ids = 1;  // members draw their ids themselves

// The partitions in the coordinator's order, whatever the order in which a client names them.
partition_list sorted(const auto& topics) {
  std::map<uuid, std::set<partition_id>> all;
  for (const auto& t : topics) all[t.topic_id].insert(t.partitions.begin(), t.partitions.end());
  partition_list list;
  for (const auto& [topic, partitions] : all) {
    if (!partitions.empty()) list.push_back({topic, {partitions.begin(), partitions.end()}});
  }
  return list;
}

// Members with the same key share their permissions, but two tokens of one user can have different groups.
std::string visibility_key(const caller& c) {
  auto key = std::to_string(c.name.size()) + ':' + c.name;
  for (const auto& group : c.groups) key.append(std::to_string(group.size())).append(1, ':').append(group);
  return key;
}

// A member's pattern matches no topic that the member may not describe.
std::shared_ptr<const coordinator::topic_visibility> visible_topics_of(const request& r) {
  if (r.from().may_do_everything) return nullptr;
  return std::make_shared<const coordinator::topic_visibility>(coordinator::topic_visibility{
      visibility_key(r.from()), r.from().host,
      [from = r.shared_from(), &policy = policy_for(r)](const metadata::image& image, const std::string& topic) {
        const auto found = security::decide_for_hosts(image, policy, asker_of(*from), acl_operation::describe,
                                                      {resource_type::topic, topic});
        return coordinator::topic_visibility::ruling{found.is_allowed, found.depends_on_host};
      }});
}

consumer_heartbeat to_core(request& r, const protocol::consumer_group_heartbeat_request& asked) {
  consumer_heartbeat h;
  h.group = asked.group_id;
  h.member_id = asked.member_id;
  h.epoch = asked.member_epoch;
  const bool is_nameless =
      h.member_id.find_first_not_of(' ') == std::string::npos && h.epoch == coordinator::joining_epoch;
  if (is_nameless && r.version() < heartbeat_version_own_ids) h.member_id = to_string(random_uuid(r.home().random));
  h.instance_id = text_of(asked.instance_id);
  h.rack = text_of(asked.rack_id);
  h.rebalance_timeout_ms = asked.rebalance_timeout_ms;
  if (asked.subscribed_topic_names)
    h.topics.emplace(asked.subscribed_topic_names->begin(), asked.subscribed_topic_names->end());
  h.topic_regex = text_of(asked.subscribed_topic_regex);
  h.assignor = text_of(asked.server_assignor);
  if (asked.topic_partitions) h.owned = sorted(*asked.topic_partitions);
  h.client_id = r.client_id();
  h.client_host = client_host_of(r);
  h.visible_topics = visible_topics_of(r);
  h.latency = r.home().forwarding->group_latency().get(r.home().now.steady);
  if (const auto* c = r.client()) h.latency = std::max(h.latency, c->forwarding_latency);
  return h;
}

void answer_heartbeat(request& r, const consumer_answer& a) {
  protocol::consumer_group_heartbeat_response message;
  message.error_code = a.error;
  if (!a.message.empty()) message.error_message = a.message;
  if (a.error == error_code::none) {
    message.member_id = a.member_id;
    message.member_epoch = a.epoch;
    message.heartbeat_interval_ms = a.heartbeat_interval_ms;
  }
  if (a.assigned) {
    auto& rows = message.assignment.emplace().topic_partitions;
    for (const auto& t : *a.assigned) {
      auto& row = rows.emplace_back();
      row.topic_id = t.topic;
      row.partitions = t.partitions;
    }
  }
  r.respond(message);
}

}  // namespace

void handle_consumer_group_heartbeat(request_ptr r) {
  protocol::consumer_group_heartbeat_request asked;
  if (!r->decode(asked)) return;
  auto core = to_core(*r, asked);
  if (is_local_heartbeat(*r))
    return answer_locally<consumer_answer>(std::move(r), asked.group_id, std::move(core), answer_heartbeat);
  fence_by_member(*r, fence_rule::exclusive, "heartbeat", asked.group_id, asked.member_id);
  ask_of<&coordinator::group_coordinator::consumer, consumer_answer>(
      std::move(r),
      [core = std::move(core)](coordinator::consumer_requests& groups, coordinator::waiter w, now_t now,
                               auto& out) mutable { groups.heartbeat(core, w, now, out); },
      answer_heartbeat);
}

// ---- ConsumerGroupDescribe

namespace {

// Members are shared with the coordinator's table, and never change.
struct described_consumers {
  std::string group;
  bool is_there = false;   // a group of any kind
  const char* state = "";  // empty: the group is of another kind
  metadata::consumer_group_head head{};
  std::vector<std::shared_ptr<const consumer_member>> members{};
};

struct described_consumer_groups {
  error_code error = error_code::none;
  std::vector<described_consumers> groups;
  // The coordinator's image, which knows all topics of these groups: this shard's own may be older.
  metadata::image_ptr image = metadata::image::empty();
};

described_consumers look_up_consumers(const coordinator::group_runtime& groups, std::string_view name) {
  described_consumers d{std::string(name), groups.exists(name)};
  const auto* stored = coordinator::stored_as<coordinator::stored_consumer_group>(groups.committed().find(name));
  // The live group may have become another kind that isn't stored yet.
  const auto* kind = groups.find(name);
  const bool is_other = kind != nullptr && !std::holds_alternative<coordinator::consumer_group>(*kind);
  if (stored == nullptr || is_other) return d;
  d.state = state_name(*stored);
  d.head = stored->head();
  for (const auto& [id, m] : stored->members()) d.members.push_back(m);
  return d;
}

template <class Entry>
void fill_partitions(Entry& to, const partition_list& from, const metadata::image& image) {
  for (const auto& t : from) {
    const auto* topic = image.find_topic(t.topic);
    if (topic == nullptr) continue;
    auto& row = to.topic_partitions.emplace_back();
    row.topic_id = t.topic;
    row.topic_name = topic->name();
    row.partitions = t.partitions;
  }
}

using consumer_group_row = protocol::consumer_group_describe_response::described_group;

// A member holds a partition until it has given it back.
partition_list held_by(const consumer_member& m) {
  if (m.to_revoke.empty()) return m.assigned;
  std::map<uuid, std::set<partition_id>> all;
  for (const auto* list : {&m.assigned, &m.to_revoke}) {
    for (const auto& t : *list) all[t.topic].insert(t.partitions.begin(), t.partitions.end());
  }
  partition_list held;
  for (const auto& [topic, partitions] : all) held.push_back({topic, {partitions.begin(), partitions.end()}});
  return held;
}

void fill_group(const metadata::image& image, consumer_group_row& row, const described_consumers& d) {
  row.group_state = d.state;
  row.group_epoch = d.head.group_epoch;
  row.assignment_epoch = d.head.assignment_epoch;
  row.assignor_name = d.head.assignor;
  for (const auto& m : d.members) {
    auto& member = row.members.emplace_back();
    member.member_id = m->member_id;
    member.instance_id = m->instance_id;
    member.rack_id = m->rack;
    member.member_epoch = m->epoch;
    member.client_id = m->client_id;
    member.client_host = m->client_host;
    member.subscribed_topic_names.assign(m->topics.begin(), m->topics.end());
    member.subscribed_topic_regex = m->topic_regex;
    fill_partitions(member.assignment, held_by(*m), image);
    fill_partitions(member.target_assignment, m->target, image);
    member.member_type = m->is_classic() ? std::int8_t{0} : std::int8_t{1};
  }
}

std::set<std::string_view> topics_of(const consumer_group_row& row) {
  std::set<std::string_view> names;
  for (const auto& m : row.members) {
    for (const auto* assignment : {&m.assignment, &m.target_assignment}) {
      for (const auto& t : assignment->topic_partitions) names.insert(t.topic_name);
    }
  }
  return names;
}

}  // namespace

void handle_consumer_group_describe(request_ptr r) {
  protocol::consumer_group_describe_request asked;
  if (!r->decode(asked)) return;
  keep_first_of_each(asked.group_ids);
  ask_coordinator<described_consumer_groups>(
      std::move(r),
      [asked](active_coordinator& host, request&, auto done) mutable {
        described_consumer_groups found;
        found.image = host.groups().around().image;
        look_up_each(
            host, std::move(found), asked.group_ids,
            [&host](described_consumer_groups& to, std::string_view name) {
              to.groups.push_back(look_up_consumers(host.groups(), name));
            },
            std::move(done));
      },
      [asked](request& it, const described_consumer_groups& found) {
        protocol::consumer_group_describe_response message;
        for (const auto& d : found.groups) {
          auto& row = message.groups.emplace_back();
          row.group_id = d.group;
          if (*d.state != '\0') {
            fill_group(*found.image, row, d);
            if (asked.include_authorized_operations)
              row.authorized_operations = operations_on(it, resource_type::group, d.group);
            hide_members(it, row, topics_of(row));
            continue;
          }
          row.error_code = d.group.empty() ? error_code::invalid_group_id : error_code::group_id_not_found;
          row.error_message = it.keep("Group " + d.group + (d.is_there ? " is not a consumer group." : " not found."));
        }
        add_failed_groups(message, asked.group_ids, found.error);
        it.respond(message);
      });
}

}  // namespace jackdaw::broker
