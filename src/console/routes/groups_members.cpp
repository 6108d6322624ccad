// A group's members and rebalances.
#include <algorithm>

#include "groups.hpp"
#include "jackdaw/admin/assigned_groups.hpp"
#include "jackdaw/admin/rebalance_history.hpp"

namespace jackdaw::console {

struct group_member_row {
  std::string member;
  std::optional<std::string> instance;
  std::string client;
  std::string host;
  std::optional<std::int32_t> epoch;
  net::assigned_partitions assigned;
  std::size_t partitions = 0;
  std::optional<net::assigned_partitions> target = {};
  std::optional<admin::streams_tasks> tasks = {};
};

struct rebalance_cause_row {
  std::string kind;
  std::string description;
  std::optional<std::string> member;
  std::optional<std::string> client;
  std::optional<std::string> host;
  std::optional<std::string> reason;
};

struct rebalance_row {
  std::int64_t started_at_ms = 0;
  std::optional<std::int64_t> generation;
  std::optional<std::int64_t> members;
  std::optional<std::int64_t> duration_ms;
  std::optional<std::int64_t> partitions_moved;
  std::optional<std::int64_t> partitions_assigned;
  std::optional<std::string> slowest_member;
  std::vector<std::string> dropped_members;
  std::vector<rebalance_cause_row> causes = {};
};

inline json_type describe(tag<admin::streams_tasks>) {
  using T = admin::streams_tasks;
  return object_type("StreamsTasks", {field("active", &T::active, "Partitions by subtopology"),
                                      field("standby", &T::standby), field("warmup", &T::warmup)});
}

inline json_type describe(tag<group_member_row>) {
  using T = group_member_row;
  return object_type(
      "GroupMember",
      {field("member", &T::member).searchable(), field("instance", &T::instance, "group.instance.id").searchable(),
       field("client", &T::client).searchable(), field("host", &T::host).searchable(),
       field("epoch", &T::epoch, "Null in classic groups"), field("partitions", &T::partitions),
       field("assigned", &T::assigned, "Partitions by topic"),
       field("target", &T::target, "The target assignment, while a consumer group member is reconciling"),
       field("tasks", &T::tasks, "Only in streams groups")});
}

inline json_type describe(tag<rebalance_cause_row>) {
  using T = rebalance_cause_row;
  return object_type("RebalanceCause",
                     {field("kind", &T::kind, "Such as joined or left"), field("description", &T::description),
                      field("member", &T::member), field("client", &T::client), field("host", &T::host),
                      field("reason", &T::reason, "As reported by the client")});
}

inline json_type describe(tag<rebalance_row>) {
  using T = rebalance_row;
  return object_type(
      "Rebalance",
      {field("started_at_ms", &T::started_at_ms),
       field("generation", &T::generation, "The resulting generation or group epoch"),
       field("causes", &T::causes, "The first one is the trigger"), field("members", &T::members),
       field("duration_ms", &T::duration_ms, "Null if in progress or superseded"),
       field("partitions_moved", &T::partitions_moved), field("partitions_assigned", &T::partitions_assigned),
       field("slowest_member", &T::slowest_member),
       field("dropped_members", &T::dropped_members, "Members that were removed after the rebalance timeout")});
}

namespace {

std::optional<std::string> member_text_or_null(std::string_view text) {
  return text.empty() ? std::nullopt : std::optional<std::string>(text);
}

page<group_member_row> get_group_members(api_call& call, const group_path& path) {
  auto directory = admin::coordinators::in_node(call.client);
  auto group = admin::describe_group(directory, path.group);
  std::ranges::sort(group.members, {}, &admin::group_member_description::id);
  std::vector<group_member_row> rows;
  for (auto& m : group.members) {
    group_member_row row{m.id, member_text_or_null(m.instance_id), m.client_id, m.host, m.epoch, std::move(m.assigned)};
    for (const auto& [topic, partitions] : row.assigned) row.partitions += partitions.size();
    if (group.type == "consumer" && m.target != row.assigned) row.target = std::move(m.target);
    if (group.type == "streams") row.tasks = std::move(m.tasks);
    rows.push_back(std::move(row));
  }
  return paginate(call.list, std::move(rows));
}

rebalance_row to_rebalance_row(const protocol::group_history::rebalance& r) {
  const auto number = [](std::int64_t value) { return value < 0 ? std::nullopt : std::optional(value); };
  rebalance_row row{.started_at_ms = r.began_ms,
                    .generation = number(r.generation),
                    .members = number(r.joined_after_ms < 0 ? -1 : r.member_count),
                    .duration_ms = number(r.member_count == 0 ? r.joined_after_ms : r.synced_after_ms),
                    .partitions_moved = number(r.partitions_moved),
                    .partitions_assigned = number(r.partitions_assigned),
                    .slowest_member = member_text_or_null(r.slowest_member),
                    .dropped_members = {r.dropped_members.begin(), r.dropped_members.end()}};
  for (const auto& c : r.causes) {
    row.causes.push_back({std::string(c.kind), admin::rebalance_cause_text(c.kind), member_text_or_null(c.member_id),
                          member_text_or_null(c.client_id), member_text_or_null(admin::host_of(c.client_host)),
                          member_text_or_null(c.reason)});
  }
  return row;
}

page<rebalance_row> get_group_rebalances(api_call& call, const group_path& path) {
  auto directory = admin::coordinators::in_node(call.client);
  const auto found = admin::read_rebalances(directory, path.group);
  std::vector<rebalance_row> rows;
  for (const auto& r : found.history.rebalances) rows.push_back(to_rebalance_row(r));
  std::ranges::reverse(rows);
  return paginate(call.list, std::move(rows));
}

}  // namespace

void add_group_member_routes(route_table& routes) {
  routes.get("/groups/{group}/members", {"listGroupMembers", "List a group's members and assignments"},
             get_group_members);
  routes.get("/groups/{group}/rebalances",
             {"listGroupRebalances", "Explain a group's recent rebalances",
              "Up to 20 since the active controller was elected, newest first."},
             get_group_rebalances);
}

}  // namespace jackdaw::console
