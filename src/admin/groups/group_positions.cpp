#include "jackdaw/admin/group_positions.hpp"

#include "jackdaw/admin/share_groups.hpp"

namespace jackdaw::admin {

namespace {

group_positions share_rows(coordinators& directory, const group_description& group,
                           const partition_selection& selection) {
  auto progress = fetch_share_progress(directory, group.name);
  group_positions rows;
  for (const auto& [tp, p] : progress) {
    if (!is_selected(selection, tp) || p.start.value() < 0) continue;
    rows[tp].current = p.start;
    if (p.lag >= 0) rows[tp].reported_lag = p.lag;
  }
  return rows;
}

group_positions committed_rows(coordinators& directory, const group_description& group,
                               const partition_selection& selection) {
  auto committed = fetch_committed(directory, group.name);
  group_positions rows;
  for (const auto& [tp, at] : committed)
    if (is_selected(selection, tp)) rows[tp].current = at;
  return rows;
}

}  // namespace

std::optional<std::int64_t> group_position::lag() const {
  if (reported_lag) return reported_lag;
  if (!current || !end) return std::nullopt;
  return *end > *current ? *end - *current : 0;
}

group_positions read_positions(coordinators& directory, const group_description& group,
                               const partition_selection& selection) {
  auto rows =
      group.type == "share" ? share_rows(directory, group, selection) : committed_rows(directory, group, selection);
  for (const auto& m : group.members) {
    for (const auto& [topic, partitions] : m.assigned) {
      for (const partition_id p : partitions) {
        if (is_selected(selection, {topic, p})) rows[{topic, p}].member = &m;
      }
    }
  }
  return rows;
}

void add_log_ends(net::client& client, group_positions& positions, omissions* omitted) {
  std::set<topic_partition> partitions;
  for (const auto& [tp, position] : positions)
    if (!position.end) partitions.insert(tp);
  for (const auto& [tp, end] : log_ends(client, partitions, omitted)) positions[tp].end = end;
}

}  // namespace jackdaw::admin
