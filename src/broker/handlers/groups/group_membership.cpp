// JoinGroup, SyncGroup, Heartbeat, LeaveGroup: the classic group protocol.
#include <algorithm>

#include "entry/envelope.hpp"
#include "group_answers.hpp"
#include "group_lookups.hpp"
#include "handlers/ask_coordinator.hpp"
#include "jackdaw/protocol/messages/heartbeat.hpp"
#include "jackdaw/protocol/messages/join_group.hpp"
#include "jackdaw/protocol/messages/leave_group.hpp"
#include "jackdaw/protocol/messages/sync_group.hpp"
#include "local_heartbeat.hpp"

namespace jackdaw::broker {
namespace {

using coordinator::join_answer;
using coordinator::sync_answer;
using protocol::error_code;

constexpr std::int16_t join_version_member_id_required = 4;
constexpr std::int16_t join_version_null_protocol = 7;
constexpr std::int16_t join_version_skips_assignment = 9;
constexpr std::int16_t sync_version_names_protocol = 5;

coordinator::blob to_blob(bytes_view bytes) { return {bytes.begin(), bytes.end()}; }

coordinator::join_request to_core(request& r, const protocol::join_group_request& asked) {
  coordinator::join_request j;
  j.member_id = asked.member_id;
  j.instance_id = text_of(asked.group_instance_id);
  j.client_id = r.client_id();
  j.client_host = client_host_of(r);
  j.session_timeout_ms = asked.session_timeout_ms;
  j.rebalance_timeout_ms = r.version() == 0 ? asked.session_timeout_ms : asked.rebalance_timeout_ms;
  j.protocol_type = asked.protocol_type;
  for (const auto& p : asked.protocols) j.protocols.push_back({std::string(p.name), to_blob(p.metadata)});
  j.requires_member_id = r.version() >= join_version_member_id_required;
  j.can_skip_assignment = r.version() >= join_version_skips_assignment;
  j.reason = asked.reason.value_or("");
  return j;
}

void answer_join(request& r, const join_answer& a) {
  protocol::join_group_response message;
  message.error_code = a.error;
  message.generation_id = a.generation;
  message.protocol_type = a.protocol_type;
  message.protocol_name = a.protocol_name;
  if (!a.protocol_name && r.version() < join_version_null_protocol) message.protocol_name = "";
  message.leader = a.leader;
  message.skip_assignment = a.skip_assignment;
  message.member_id = a.member_id;
  for (const auto& m : a.members) {
    auto& row = message.members.emplace_back();
    row.member_id = m.member_id;
    row.group_instance_id = m.instance_id;
    row.metadata = m.metadata;
  }
  r.respond(message);
}

void answer_sync(request& r, const sync_answer& a) {
  protocol::sync_group_response message;
  message.error_code = a.error;
  message.protocol_type = a.protocol_type;
  message.protocol_name = a.protocol_name;
  message.assignment = a.assignment;
  r.respond(message);
}

// The coordinator holds a request to wait for other members, as the client asked: this time isn't the broker's
// slowness.
template <class Answer, class Done>
unique_function<void(Answer)> as_wait(const active_coordinator& groups, request& it, Done done) {
  return [&groups, &it, began = groups.now(), done = std::move(done)](Answer a) mutable {
    it.did_wait(groups.now() - began);
    done(std::move(a));
  };
}

// Some clients join and leave through different connections. A static member keeps its key across restarts.
template <class Member>
void fence_membership(request& r, std::string_view group, const Member& m) {
  fence_by_member(r, fence_rule::shared, "member", group, m.group_instance_id.value_or(m.member_id));
}

}  // namespace

void handle_join_group(request_ptr r) {
  protocol::join_group_request asked;
  if (!r->decode(asked)) return;
  fence_membership(*r, asked.group_id, asked);
  auto core = to_core(*r, asked);
  ask_coordinator<join_answer>(
      std::move(r),
      [group = std::string(asked.group_id), core = std::move(core)](active_coordinator& groups, request& it,
                                                                    auto done) mutable {
        groups.join(group, std::move(core), as_wait<join_answer>(groups, it, std::move(done)));
      },
      answer_join);
}

void handle_sync_group(request_ptr r) {
  protocol::sync_group_request asked;
  if (!r->decode(asked)) return;
  if (r->version() >= sync_version_names_protocol && (!asked.protocol_type || !asked.protocol_name)) {
    sync_answer refused;
    refused.error = error_code::inconsistent_group_protocol;
    return answer_sync(*r, refused);
  }
  fence_membership(*r, asked.group_id, asked);
  coordinator::sync_request core;
  core.member_id = asked.member_id;
  core.instance_id = text_of(asked.group_instance_id);
  core.generation = asked.generation_id;
  core.protocol_type = text_of(asked.protocol_type);
  core.protocol_name = text_of(asked.protocol_name);
  for (const auto& a : asked.assignments) core.assignments.emplace_back(a.member_id, to_blob(a.assignment));
  ask_coordinator<sync_answer>(
      std::move(r),
      [group = std::string(asked.group_id), core = std::move(core)](active_coordinator& groups, request& it,
                                                                    auto done) mutable {
        groups.sync(group, std::move(core), as_wait<sync_answer>(groups, it, std::move(done)));
      },
      answer_sync);
}

void handle_heartbeat(request_ptr r) {
  protocol::heartbeat_request asked;
  if (!r->decode(asked)) return;
  const coordinator::member_claim claim{asked.member_id, asked.group_instance_id, asked.generation_id};
  const auto respond = [](request& it, error_code code) {
    protocol::heartbeat_response message;
    message.error_code = code;
    it.respond(message);
  };
  if (is_local_heartbeat(*r)) return answer_locally<error_code>(std::move(r), asked.group_id, claim, respond);
  ask_coordinator<error_code>(
      std::move(r),
      [group = asked.group_id, claim](active_coordinator& groups, request&, auto done) mutable {
        groups.heartbeat(std::string(group), claim, std::move(done));
      },
      respond);
}

namespace {

constexpr std::int16_t leave_version_many = 3;

struct leave_answer {
  error_code error = error_code::none;
  std::vector<error_code> rows;
};

// Whether the member was part of the group's last stored generation.
bool is_established(const active_coordinator& groups, const std::string& group, std::string_view member_id) {
  const auto* entry = groups.groups().committed().find(group);
  const auto* stored = entry ? entry->stored() : nullptr;
  return stored && std::any_of(stored->members.begin(), stored->members.end(),
                               [&](const auto& m) { return m.member_id == member_id; });
}

bool spares_established(const protocol::leave_group_request& asked) {
  return asked.unknown_tags.find(only_newcomers_tag) != nullptr;
}

using leaving_member = protocol::leave_group_request::member_identity;

void leave(active_coordinator& groups, const protocol::leave_group_request& asked, leave_answer& response,
           const leaving_member& m) {
  const std::string group(asked.group_id);
  const bool stays = spares_established(asked) && is_established(groups, group, m.member_id);
  response.rows.push_back(stays ? error_code::none
                                : groups.leave(group, std::string(m.member_id), text_of(m.group_instance_id),
                                               std::string(m.reason.value_or(""))));
}

// An error of the whole group is told once; before version 3 the only member's error is the answer's.
template <class Done>
void leave(active_coordinator& groups, std::int16_t version, const protocol::leave_group_request& asked, Done done) {
  leave_answer a;
  if (asked.group_id.empty()) {
    a.error = error_code::invalid_group_id;
  } else if (version < leave_version_many) {
    a.error = groups.leave(std::string(asked.group_id), std::string(asked.member_id), std::nullopt, "");
  } else {
    return look_up_each(
        groups, std::move(a), asked.members,
        [&groups, asked](leave_answer& response, const leaving_member& m) { leave(groups, asked, response, m); },
        std::move(done));
  }
  done(std::move(a));
}

}  // namespace

void handle_leave_group(request_ptr r) {
  protocol::leave_group_request asked;
  if (!r->decode(asked)) return;
  fence_by_member(*r, fence_rule::shared, "member", asked.group_id, asked.member_id);
  for (const auto& m : asked.members) fence_membership(*r, asked.group_id, m);
  ask_coordinator<leave_answer>(
      std::move(r),
      [asked](active_coordinator& groups, request& it, auto done) mutable {
        leave(groups, it.version(), asked, std::move(done));
      },
      [asked](request& it, const leave_answer& a) {
        protocol::leave_group_response message;
        message.error_code = a.error;
        for (std::size_t i = 0; i < a.rows.size(); ++i) {
          auto& row = message.members.emplace_back();
          row.member_id = asked.members[i].member_id;
          row.group_instance_id = asked.members[i].group_instance_id;
          row.error_code = a.rows[i];
        }
        it.respond(message);
      });
}

}  // namespace jackdaw::broker
