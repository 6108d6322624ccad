// Lists and deletes a group's offsets.
#include <algorithm>

#include "groups.hpp"
#include "jackdaw/admin/group_changes.hpp"
#include "jackdaw/admin/group_positions.hpp"
#include "jackdaw/admin/offsets.hpp"

namespace jackdaw::console {

struct group_offset_filter {
  std::string group;
  std::optional<std::string> topic;
  std::optional<partition_id> partition;
  std::int64_t stuck_after = default_stuck_after_seconds;
};

struct group_offset_row {
  std::string topic;
  partition_id partition;
  std::optional<offset> current;
  std::optional<offset> log_end;
  std::optional<std::int64_t> lag;
  std::optional<double> lag_seconds = {};
  std::optional<double> stalled_seconds = {};
  bool is_stuck = false;
  std::optional<offset> log_start = {};
  std::optional<bool> is_out_of_range = {};
  std::optional<std::string> member = {};
  std::optional<std::string> client = {};
  std::optional<std::string> host = {};
};

struct group_offset_deletion {
  std::string group;
  std::string topic;
  std::vector<partition_id> partitions;
};

inline json_type describe(tag<group_offset_filter>) {
  using T = group_offset_filter;
  return object_type({}, {field("group", &T::group).example("billing"), field("topic", &T::topic).range(1, 249),
                          field("partition", &T::partition), stuck_after_field<T>()});
}

inline json_type describe(tag<group_offset_row>) {
  using T = group_offset_row;
  return object_type(
      "GroupOffset",
      {field("topic", &T::topic).searchable(), field("partition", &T::partition),
       field("current", &T::current, "The committed offset, or a share group's start offset"),
       field("log_start", &T::log_start), field("log_end", &T::log_end),
       field("out_of_range", &T::is_out_of_range, "Consumers resume according to auto.offset.reset"),
       field("lag", &T::lag), field("lag_seconds", &T::lag_seconds, "The age of the oldest unconsumed record"),
       field("stalled_seconds", &T::stalled_seconds, "How long records have waited at the same offset"),
       field("stuck", &T::is_stuck),
       field("member", &T::member, "Null in share groups, whose members share partitions"),
       field("client", &T::client).searchable(), field("host", &T::host).searchable()});
}

inline json_type describe(tag<group_offset_deletion>) {
  using T = group_offset_deletion;
  return object_type(
      {}, {field("group", &T::group).example("billing"),
           field("topic", &T::topic).required().range(1, 249).example("orders"),
           field("partition", &T::partitions, "Default: all. Not supported for share groups").range(0, 1000)});
}

namespace {

// Fills `group`, which the result points into.
admin::group_positions positions_from_coordinator(api_call& call, const std::string& name,
                                                  admin::group_description& group) {
  auto directory = admin::coordinators::in_node(call.client);
  group = admin::describe_group(directory, name);
  // Clients choose these strings and a classic group's assignment, so the rows can be far larger than the response.
  std::size_t bytes = 0;
  for (const auto& m : group.members) {
    for (const auto& [topic, partitions] : m.assigned)
      bytes += partitions.size() * (group_partition_bytes(topic) + m.id.size() + m.client_id.size());
  }
  call.reserve(bytes);
  return admin::read_positions(directory, group, {});
}

admin::group_positions all_group_positions(api_call& call, const admin::statistics& statistics,
                                           admin::group_description& group) {
  auto coordinated = admin::attempt([&] {
    if (!statistics.groups.front().state)
      throw admin::failure(admin::failure_kind::unreachable, "no active controller");
    return positions_from_coordinator(call, statistics.groups.front().name, group);
  });
  admin::group_positions positions;
  if (coordinated) {
    positions = std::move(*coordinated);
  } else {
    call.omitted.push_back(
        {broker_id{-1}, "Assignments are unavailable: " + std::string(coordinated.error().reason())});
  }
  // The coordinator does not report a share group's start offset before the first acknowledgement.
  if (!coordinated || group.type == "share") {
    for (const auto& o : statistics.offsets) {
      auto& current = positions[{o.topic, o.partition}].current;
      if (!current) current = o.committed;
    }
  }
  return positions;
}

group_offset_row to_group_offset_row(const admin::topic_partition& tp, const admin::group_position& position,
                                     const admin::offset_statistics* measured) {
  group_offset_row row{tp.first, tp.second, position.current, position.end, position.lag()};
  if (measured != nullptr) {
    row.lag_seconds = measured->lag.seconds;
    // The leader can be one commit behind the coordinator.
    const bool has_moved = position.current != measured->committed;
    row.stalled_seconds = has_moved ? 0 : measured->stalled_seconds;
    row.is_stuck = !has_moved && measured->lag.stuck_partitions != 0;
  }
  if (position.member != nullptr) {
    row.member = position.member->id;
    row.client = position.member->client_id;
    row.host = position.member->host;
  }
  return row;
}

void check_offset_ranges(api_call& call, std::vector<group_offset_row>& rows, bool is_share) {
  admin::partition_selection topics;
  std::set<admin::topic_partition> partitions;
  for (const auto& row : rows) {
    topics[row.topic];
    partitions.emplace(row.topic, row.partition);
  }
  admin::load_topics(call.client, topics);
  const auto starts = admin::leader_offsets(call.client, partitions, admin::earliest_offset, &call.omitted);
  for (auto& row : rows) {
    const auto start = starts.find({row.topic, row.partition});
    if (start == starts.end()) continue;
    row.log_start = start->second;
    // The leader moves a share group's start offset into the log.
    if (row.current && row.log_end && !is_share)
      row.is_out_of_range = *row.current < start->second || *row.current > *row.log_end;
  }
}

page<group_offset_row> get_group_offsets(api_call& call, const group_offset_filter& filter) {
  const auto statistics = read_group_statistics(call, filter.group, filter.stuck_after);
  std::size_t bytes = 0;
  for (const auto& o : statistics.offsets) bytes += group_partition_bytes(o.topic);
  call.reserve(bytes);
  admin::group_description group;
  auto positions = all_group_positions(call, statistics, group);
  const bool has_controller = statistics.groups.front().state.has_value();
  std::erase_if(positions, [&filter](const auto& entry) {
    return (filter.topic && filter.topic != entry.first.first) ||
           (filter.partition && filter.partition != entry.first.second);
  });
  std::map<const admin::group_position*, const admin::offset_statistics*> measured;
  for (const auto& o : statistics.offsets) {
    const auto found = positions.find({o.topic, o.partition});
    if (found == positions.end() || !found->second.current) continue;
    // The commit can be newer than the measurement, in which case the end is read again.
    if (found->second.current <= o.high_watermark) found->second.end = o.high_watermark;
    measured[&found->second] = &o;
  }
  if (has_controller) admin::add_log_ends(call.client, positions, &call.omitted);
  std::vector<group_offset_row> rows;
  for (auto& [tp, position] : positions) {
    if (group.type == "share") position.member = nullptr;
    rows.push_back(to_group_offset_row(tp, position, measured[&position]));
  }
  if (has_controller) check_offset_ranges(call, rows, group.type == "share");
  std::ranges::stable_partition(rows,
                                [](const auto& row) { return row.is_stuck || row.is_out_of_range.value_or(false); });
  return paginate(call.list, std::move(rows));
}

nothing remove_group_offsets(api_call& call, const group_offset_deletion& deletion) {
  auto directory = admin::coordinators::in_node(call.client);
  const auto partitions = deletion.partitions.empty() ? std::nullopt : std::optional(deletion.partitions);
  admin::delete_positions(directory, admin::describe_group(directory, deletion.group), {{deletion.topic, partitions}});
  return {};
}

}  // namespace

void add_group_offset_routes(route_table& routes) {
  routes.get("/groups/{group}/offsets",
             {"listGroupOffsets", "List a group's offsets and lag by partition",
              "Includes assigned partitions without a committed offset. Stuck and out-of-range ones come first."},
             get_group_offsets);
  routes.change(
      "DELETE", "/groups/{group}/offsets",
      {"deleteGroupOffsets", "Delete a group's offsets in a topic", "No member may be subscribed to the topic."},
      remove_group_offsets);
}

}  // namespace jackdaw::console
