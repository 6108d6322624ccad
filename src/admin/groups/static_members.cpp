#include "jackdaw/admin/static_members.hpp"

#include <algorithm>

#include "jackdaw/base/shell_words.hpp"
#include "jackdaw/protocol/messages/leave_group.hpp"

namespace jackdaw::admin {
namespace {

// KIP-848: the member epoch of a static member that has shut down.
constexpr std::int32_t departed_static_epoch = -2;

void send_static_leave(coordinators& directory, const group_description& group) {
  using protocol::error_code;
  protocol::leave_group_request request;
  request.group_id = group.name;
  for (const auto& member : group.members) {
    auto& entry = request.members.emplace_back();
    entry.member_id = member.id;  // so that an instance that has restarted since is not removed
    entry.group_instance_id = member.instance_id;
    entry.reason = "removed by an administrator";
  }
  const auto response = ask_coordinator<protocol::leave_group_response>(
      directory, group.name, [&](std::int16_t) -> const auto& { return request; },
      [](const auto& body) { return body.error_code; });
  if (response.body.error_code != error_code::none) throw refused(group_named(group.name), response.body.error_code);
  for (const auto& member : response.body.members) {
    const auto code = member.error_code;
    // The first means that the member is gone. The caller detects a restarted one.
    if (code != error_code::none && code != error_code::unknown_member_id && code != error_code::fenced_instance_id)
      throw refused(group_named(group.name), code);
  }
}

// A member that rejoins has another member ID or epoch.
bool is_removed_member(const group_description& removed, const group_member_description& member) {
  return std::ranges::any_of(removed.members,
                             [&member](const auto& old) { return old.id == member.id && old.epoch == member.epoch; });
}

// The coordinator can respond to LeaveGroup before the removal is committed, and it describes only committed state.
void await_static_removal(coordinators& directory, const group_description& group) {
  const auto until = net::client::clock::now() + directory.client().options().request_timeout;
  const auto is_removed = [&group](const group_member_description& member) { return is_removed_member(group, member); };
  while (std::ranges::any_of(describe_group_or_none(directory, group.name).members, is_removed) &&
         net::client::clock::now() < until)
    directory.pause();
}

}  // namespace

bool has_only_static_members(const group_description& group) {
  return !group.members.empty() &&
         std::ranges::none_of(group.members, [](const auto& member) { return member.instance_id.empty(); });
}

void remove_static_members(coordinators& directory, const group_description& group,
                           std::chrono::milliseconds rejoin_timeout) {
  send_static_leave(directory, group);
  await_static_removal(directory, group);
  const bool have_departed =
      std::ranges::all_of(group.members, [](const auto& member) { return member.epoch == departed_static_epoch; });
  const auto until = net::client::clock::now() + (have_departed ? std::chrono::milliseconds(0) : rejoin_timeout);
  while (true) {
    const auto current = describe_group_or_none(directory, group.name);
    if (!current.members.empty()) {
      const auto& member = current.members.front();
      throw failure{failure_kind::failed,
                    group_named(group.name) + " still has the member '" +
                        (member.instance_id.empty() ? member.id : member.instance_id) + "' on " + member.host +
                        " after the removal of its static members; stop that consumer first",
                    "see: jackdaw group describe " + word_for_shell(group.name)};
    }
    if (net::client::clock::now() >= until) return;
    directory.pause();
  }
}

}  // namespace jackdaw::admin
