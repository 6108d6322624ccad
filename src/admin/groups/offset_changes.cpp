#include "jackdaw/admin/offset_changes.hpp"

#include <fmt/format.h>

#include "jackdaw/admin/group_changes.hpp"
#include "jackdaw/admin/share_groups.hpp"
#include "jackdaw/admin/statistics.hpp"

namespace jackdaw::admin {

std::vector<offset_change> offset_change_result::undo() const {
  auto inverse = changed;
  for (auto& change : inverse) std::swap(change.from, change.to);
  return inverse;
}

committed_offsets read_restorable_offsets(coordinators& directory, const group_description& group) {
  if (group.type != "share") return fetch_committed(directory, group.name);
  committed_offsets starts;
  std::set<topic_partition> hidden;
  for (const auto& [tp, progress] : fetch_share_progress(directory, group.name)) {
    if (progress.start.value() < 0) {
      hidden.insert(tp);
    } else {
      starts[tp] = progress.start;
    }
  }
  if (hidden.empty()) return starts;
  omissions omitted;
  const auto measured = read_statistics(directory.client(), {.groups = true, .group = group.name}, omitted);
  if (measured.groups.empty() || (measured.groups.front().topics > 0 && !measured.groups.front().lag))
    throw failure(failure_kind::unreachable, "The group's start offsets are unknown while a leader is unavailable");
  for (const auto& o : measured.offsets)
    if (hidden.contains({o.topic, o.partition})) starts[{o.topic, o.partition}] = o.committed;
  return starts;
}

committed_offsets verify_offset_changes(const std::vector<offset_change>& changes, const committed_offsets& current) {
  const auto text = [](offset at) { return at == no_offset ? "none" : std::to_string(at.value()); };
  committed_offsets writes;
  std::set<topic_partition> seen;
  for (const auto& change : changes) {
    const topic_partition tp{change.topic, change.partition};
    if (!seen.insert(tp).second)
      throw usage(fmt::format("Partition {}-{} is listed twice", tp.first, tp.second.value()));
    const auto found = current.find(tp);
    const offset actual = found != current.end() ? found->second : no_offset;
    const offset expected = change.from.value_or(no_offset);
    if (actual != expected) {
      throw offsets_moved(
          failure_kind::failed,
          fmt::format("The committed offset of {}-{} has moved from {} to {}, so no offsets were changed", tp.first,
                      tp.second.value(), text(expected), text(actual)));
    }
    if (change.to != change.from) writes[tp] = change.to.value_or(no_offset);
  }
  return writes;
}

offset_change_result apply_offset_changes(coordinators& directory, const group_description& group,
                                          const std::vector<offset_change>& changes, const committed_offsets& current) {
  if (!group.is_inactive()) throw group_is_active(group);
  const bool is_share = group.type == "share";
  auto writes = verify_offset_changes(changes, current);
  if (writes.empty()) return {};
  offset_change_result applied{{}, write_positions(directory, group.name, is_share, writes)};
  for (const auto& rejected : applied.failed) {
    // After a timeout, the partition may still move, so it must not be reported as unchanged.
    if (rejected.cause.code == protocol::error_code::request_timed_out) throw failure(rejected.cause);
    writes.erase(rejected.partition);
  }
  if (writes.empty()) throw failure(applied.failed.front().cause);
  std::set<topic_partition> removed;
  for (const auto& change : changes) {
    if (!writes.contains({change.topic, change.partition})) continue;
    applied.changed.push_back(change);
    if (!change.to) removed.emplace(change.topic, change.partition);
  }
  // Consumers treat a commit of -1 as no commit. Unlike OffsetDelete, it is atomic with the other partitions and needs
  // no DELETE permission. Deleting it afterwards only tidies the output of tools, and may fail.
  if (!is_share && !removed.empty())
    std::ignore = attempt([&] { return delete_commits(directory, group.name, removed); });
  return applied;
}

}  // namespace jackdaw::admin
