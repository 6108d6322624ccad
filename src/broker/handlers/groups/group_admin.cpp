// ListGroups, DescribeGroups, DeleteGroups: groups as an administrator sees them.
#include <algorithm>
#include <cctype>
#include <memory>

#include "entry/group_coordinators.hpp"
#include "group_answers.hpp"
#include "group_lookups.hpp"
#include "handlers/ask_coordinator.hpp"
#include "handlers/cluster_view.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/protocol/frames.hpp"
#include "jackdaw/protocol/messages/delete_groups.hpp"
#include "jackdaw/protocol/messages/describe_groups.hpp"
#include "jackdaw/protocol/messages/group_history.hpp"
#include "jackdaw/protocol/messages/list_groups.hpp"

namespace jackdaw::broker {
namespace {

using coordinator::group_description;
using coordinator::group_listing;
using protocol::error_code;

constexpr std::int16_t describe_version_says_unknown = 6;

bool same_word(std::string_view a, std::string_view b) {
  return std::equal(a.begin(), a.end(), b.begin(), b.end(),
                    [](unsigned char x, unsigned char y) { return std::tolower(x) == std::tolower(y); });
}

bool is_asked_for(const std::vector<std::string_view>& filter, std::string_view word) {
  return filter.empty() ||
         std::any_of(filter.begin(), filter.end(), [word](std::string_view f) { return same_word(f, word); });
}

constexpr std::size_t names_per_step = 32;

struct listing {
  error_code error = error_code::none;
  std::vector<group_listing> groups;
};

void respond_own(request& r, protocol::list_groups_response message) {
  keep_own(message.groups, r.home(), coordinator::state_topic::offsets, [](const auto& row) { return row.group_id; });
  r.respond(message);
}

}  // namespace

void handle_list_groups(request_ptr r) {
  protocol::list_groups_request asked;
  if (!r->decode(asked)) return;
  ask_coordinator<listing>(
      std::move(r),
      [](active_coordinator& host, request&, auto done) mutable {
        auto found = std::make_shared<listing>();
        host.in_turns(
            [&host, found, after = std::optional<std::string>()]() mutable {
              return host.groups().list_some(after, names_per_step, found->groups);
            },
            [found, done = std::move(done)](bool is_complete) mutable {
              done(is_complete ? std::move(*found) : no_coordinator<listing>());
            });
      },
      [asked](request& it, const listing& found) {
        protocol::list_groups_response message;
        message.error_code = found.error;
        const bool may_see_all =
            is_allowed(it, acl_operation::describe, resource_type::cluster, metadata::cluster_resource);
        for (const auto& g : found.groups) {
          if (!may_see_all && !is_allowed(it, acl_operation::describe, resource_type::group, g.group)) continue;
          if (!is_asked_for(asked.states_filter, g.state) || !is_asked_for(asked.types_filter, g.type)) continue;
          auto& row = message.groups.emplace_back();
          row.group_id = g.group;
          row.protocol_type = g.protocol_type;
          row.group_state = g.state;
          row.group_type = g.type;
        }
        // A broker that forwarded the request takes its own part of the answer.
        it.is_addressed_here() ? respond_own(it, std::move(message)) : it.respond(message);
      });
}

void answer_own_groups(request& r, bytes_view answer) {
  auto decoded = protocol::decode_response<protocol::list_groups_response>(answer, r.version());
  if (!decoded)
    return r.close_connection("failed to decode the active controller's response: " + decoded.error().detail);
  respond_own(r, std::move(decoded->body));
}

// ---- DescribeGroups

namespace {

struct described_group {
  std::string group;
  group_description what;
};

struct described_groups {
  error_code error = error_code::none;
  std::vector<described_group> groups;
};

protocol::group_history to_message(const std::vector<coordinator::rebalance_report>& reports) {
  protocol::group_history h;
  for (const auto& report : reports) {
    auto& row = h.rebalances.emplace_back();
    row.began_ms = report.began.value;
    for (const auto& c : report.causes) {
      row.causes.push_back({coordinator::name_of(c.kind), c.member_id, c.client_id, c.client_host, c.reason, {}});
    }
    row.generation = report.generation;
    row.joined_after_ms = report.joined_after_ms;
    row.synced_after_ms = report.synced_after_ms;
    row.slowest_member = report.slowest_member;
    for (const auto& member : report.dropped) row.dropped_members.push_back(member);
    row.member_count = static_cast<std::int32_t>(report.member_count);
    row.partitions_moved = report.partitions_moved;
    row.partitions_assigned = report.partitions_assigned;
  }
  return h;
}

using described_row = protocol::describe_groups_response::described_group;

// docs/development/formats/group_history.md. It names members, which the newer protocols hide from a caller who may not
// see their topics.
void add_history(request& r, described_row& row, const group_description& d) {
  if (!std::all_of(d.topics.begin(), d.topics.end(), [&r](const auto& topic) { return may_see_addition(r, topic); }))
    return;
  // Which topics members read that have all left isn't known any more.
  const bool is_unknown = d.type != "classic" && d.topics.empty();
  if (is_unknown && !authorize(r, acl_operation::describe, resource_type::cluster, metadata::cluster_resource)) return;
  const auto history = to_message(d.history);
  std::string bytes(history.encoded_size(0), '\0');
  const auto kept = r.keep(std::move(bytes));
  const std::span<std::byte> into(reinterpret_cast<std::byte*>(const_cast<char*>(kept.data())), kept.size());
  protocol::writer out(into);
  history.encode(out, 0);
  row.unknown_tags.add({addition_tag, into});
}

void fill(request& r, described_row& row, const described_group& found, bool with_operations, bool with_history) {
  const auto& d = found.what;
  row.group_id = found.group;
  row.group_state = d.state;
  if (with_operations) row.authorized_operations = operations_on(r, resource_type::group, found.group);
  // This answer has no place for the assignments of other kinds of groups; their history has.
  const bool is_other = !d.is_dead && d.type != "classic";
  if (with_history && !d.is_dead) add_history(r, row, d);
  if (d.is_dead || is_other) {
    row.group_state = coordinator::name_of(coordinator::group_state::dead);
    // Older clients take a dead group for one that doesn't exist.
    row.group_state = "Dead";
    if (r.version() >= describe_version_says_unknown) row.error_code = error_code::group_id_not_found;
    row.error_message = r.keep("Group " + found.group + (is_other ? " is not a classic group." : " not found."));
    return;
  }
  row.protocol_type = d.protocol_type;
  row.protocol_data = d.protocol_name;
  for (const auto& m : d.members) {
    auto& member = row.members.emplace_back();
    member.member_id = m.member_id;
    member.group_instance_id = m.instance_id;
    member.client_id = m.client_id;
    member.client_host = m.client_host;
    member.member_metadata = m.subscription;
    member.member_assignment = m.assignment;
  }
}

}  // namespace

void handle_describe_groups(request_ptr r) {
  protocol::describe_groups_request asked;
  if (!r->decode(asked)) return;
  keep_first_of_each(asked.groups);
  ask_coordinator<described_groups>(
      std::move(r),
      [asked](active_coordinator& host, request&, auto done) mutable {
        look_up_each(
            host, described_groups{}, asked.groups,
            [&host](described_groups& to, std::string_view name) {
              to.groups.push_back({std::string(name), host.groups().describe(name)});
            },
            std::move(done));
      },
      [asked](request& it, const described_groups& found) {
        protocol::describe_groups_response message;
        for (const auto& d : found.groups) {
          fill(it, message.groups.emplace_back(), d, asked.include_authorized_operations, asks_for_addition(asked));
        }
        add_failed_groups(message, asked.groups, found.error);
        it.respond(message);
      });
}

void handle_delete_groups(request_ptr r) {
  protocol::delete_groups_request asked;
  if (!r->decode(asked)) return;
  keep_first_of_each(asked.groups_names);
  ask_coordinator<coordinator::rows_answer>(
      std::move(r),
      [asked](active_coordinator& groups, request& it, auto done) mutable {
        groups.remove_groups(
            {asked.groups_names.begin(), asked.groups_names.end()},
            [done = std::move(done)](std::vector<error_code> codes) mutable {
              done(coordinator::rows_answer{error_code::none, std::move(codes)});
            },
            origin_of(it));
      },
      [asked](request& it, const coordinator::rows_answer& a) {
        JD_ASSERT(a.error != error_code::none || a.rows.size() == asked.groups_names.size(), a.rows.size());
        protocol::delete_groups_response message;
        for (std::size_t i = 0; i < asked.groups_names.size(); ++i) {
          auto& row = message.results.emplace_back();
          row.group_id = asked.groups_names[i];
          row.error_code = a.error != error_code::none ? a.error : a.rows[i];
        }
        it.respond(message);
      });
}

}  // namespace jackdaw::broker
