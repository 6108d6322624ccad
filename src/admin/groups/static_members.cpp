#include "jackdaw/admin/static_members.hpp"

#include <algorithm>

#include "jackdaw/base/shell_words.hpp"
#include "jackdaw/protocol/messages/leave_group.hpp"

namespace jackdaw::admin {
namespace {

// Longer than the default heartbeat intervals: 3 seconds in classic groups, and 5 in consumer groups.
constexpr std::chrono::seconds static_rejoin_timeout{6};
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

}  // namespace

bool has_only_static_members(const group_description& group) {
  return !group.members.empty() &&
         std::ranges::none_of(group.members, [](const auto& member) { return member.instance_id.empty(); });
}

void remove_static_members(coordinators& directory, const group_description& group) {
  send_static_leave(directory, group);
  const bool have_departed =
      std::ranges::all_of(group.members, [](const auto& member) { return member.epoch == departed_static_epoch; });
  const auto until = net::client::clock::now() + (have_departed ? std::chrono::seconds(0) : static_rejoin_timeout);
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
