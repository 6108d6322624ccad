// Lists, describes and deletes groups.
#include "groups.hpp"

#include <boost/algorithm/string/predicate.hpp>

#include "jackdaw/admin/group_changes.hpp"

namespace jackdaw::console {

struct group_filter {
  std::optional<std::string> type;
  std::optional<std::string> state;
  std::optional<std::string> topic;
  bool only_stuck = false;
  std::int64_t stuck_after = default_stuck_after_seconds;
};

struct group_query {
  std::string group;
  std::int64_t stuck_after = default_stuck_after_seconds;
};

json_type describe(tag<group_path>) { return object_type({}, {field("group", &group_path::group).example("billing")}); }

inline json_type describe(tag<group_query>) {
  return object_type({}, {field("group", &group_query::group).example("billing"), stuck_after_field<group_query>()});
}

inline json_type describe(tag<group_filter>) {
  using T = group_filter;
  return object_type(
      {}, {field("type", &T::type, "classic, consumer, share or streams"),
           field("state", &T::state, "Such as Stable or Empty; not case-sensitive"),
           field("topic", &T::topic, "Only groups with offsets in this topic, and only their lag in it").range(1, 249),
           field("stuck", &T::only_stuck, "Only groups with stuck partitions"), stuck_after_field<T>()});
}

inline json_type describe(tag<admin::group_statistics>) {
  using T = admin::group_statistics;
  const auto members = +[](const T& g) { return g.state ? std::optional(g.members) : std::nullopt; };
  const auto records = +[](const T& g) { return g.lag ? std::optional(g.lag->records) : std::nullopt; };
  const auto seconds = +[](const T& g) { return g.lag ? std::optional(g.lag->seconds) : std::nullopt; };
  const auto stuck = +[](const T& g) { return g.lag ? std::optional(g.lag->stuck_partitions) : std::nullopt; };
  return object_type(
      "Group", {field("group", &T::name).searchable(), field("type", &T::type, "classic, consumer, share or streams"),
                field("protocol", &T::protocol_type), field("state", &T::state, "Null without an active controller"),
                computed("members", members, "Null without an active controller"),
                field("topics", &T::topics, "Topics in which the group has offsets"),
                computed("lag", records, "In records; null without committed offsets, or if a leader is unavailable"),
                computed("lag_seconds", seconds, "The age of the oldest unconsumed record"),
                computed("stuck_partitions", stuck)});
}

admin::statistics read_group_statistics(api_call& call, const std::string& group, std::int64_t stuck_after) {
  auto found = admin::read_statistics(
      call.client, {.groups = true, .group = group, .stuck_after = std::chrono::seconds(stuck_after)}, call.omitted);
  if (!found.groups.empty()) return found;
  // The coordinator distinguishes a missing group from a missing permission, and knows groups that are not stored yet.
  auto directory = admin::coordinators::in_node(call.client);
  const auto described = admin::describe_group(directory, group);
  found.groups.push_back({group, described.type, described.protocol_type, described.state,
                          static_cast<std::int32_t>(described.members.size())});
  return found;
}

namespace {

page<admin::group_statistics> get_groups(api_call& call, const group_filter& filter) {
  const admin::statistics_query query{
      .groups = true, .topic = filter.topic, .stuck_after = std::chrono::seconds(filter.stuck_after)};
  auto groups = admin::read_statistics(call.client, query, call.omitted).groups;
  std::erase_if(groups, [&filter](const admin::group_statistics& g) {
    if (filter.type && !boost::iequals(*filter.type, g.type)) return true;
    if (filter.state && !boost::iequals(*filter.state, g.state.value_or(""))) return true;
    return filter.only_stuck && (!g.lag || g.lag->stuck_partitions == 0);
  });
  return paginate(call.list, std::move(groups));
}

admin::group_statistics get_group(api_call& call, const group_query& query) {
  return read_group_statistics(call, query.group, query.stuck_after).groups.front();
}

nothing remove_group(api_call& call, const group_path& path) {
  auto directory = admin::coordinators::in_node(call.client);
  admin::delete_group(directory, path.group);
  return {};
}

}  // namespace

void add_group_routes(route_table& routes) {
  routes.get("/groups", {"listGroups", "List groups of all types with their lag"}, get_groups);
  routes.get("/groups/{group}", {"getGroup", "Get a group's state and lag"}, get_group);
  routes.change("DELETE", "/groups/{group}", {"deleteGroup", "Delete an empty group and its offsets"}, remove_group);
  add_group_member_routes(routes);
  add_group_offset_routes(routes);
  add_group_reset_routes(routes);
}

}  // namespace jackdaw::console
