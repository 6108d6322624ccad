#include "jackdaw/admin/group_changes.hpp"

#include "jackdaw/admin/offsets.hpp"
#include "jackdaw/admin/share_groups.hpp"
#include "jackdaw/base/shell_words.hpp"
#include "jackdaw/protocol/messages/delete_groups.hpp"
#include "jackdaw/protocol/messages/offset_commit.hpp"
#include "jackdaw/protocol/messages/offset_delete.hpp"

namespace jackdaw::admin {

using protocol::error_code;

namespace {

constexpr std::int16_t last_commit_with_names = 9;  // OffsetCommit: afterwards topics have ids

}  // namespace

committed_offsets fetch_positions(coordinators& directory, const std::string& group, bool is_share) {
  if (!is_share) return fetch_committed(directory, group);
  committed_offsets out;
  for (const auto& [tp, p] : fetch_share_progress(directory, group))
    if (p.start.value() >= 0) out[tp] = p.start;
  return out;
}

void plan_moves(net::client& client, const reset_target& target, const partition_selection& selection,
                moved_offsets& all) {
  std::map<std::string, std::vector<partition_id>> by_topic;
  for (const auto& [tp, m] : all) by_topic[tp.first].push_back(tp.second);
  for (const auto& [topic, partitions] : by_topic) {
    auto found = attempt([&] { return find_topic(client, topic); });
    const bool is_gone = !found && found.error().status == failure_kind::not_found;
    if (is_gone && !selection.contains(topic)) continue;  // what is committed for a deleted topic stays as it is
    if (!found) throw failure(found.error());
    auto starts = list_offsets(client, topic, partitions, earliest_offset);
    auto ends = list_offsets(client, topic, partitions, latest_offset);
    std::map<partition_id, offset> timed;
    if (target.to == reset_target::kind::time) {
      timed = list_offsets(client, topic, partitions, target.value);
    }
    for (const partition_id p : partitions) {
      auto& m = all[{topic, p}];
      m.in.log_start = starts[p];
      m.in.log_end = ends[p];
      if (const auto at = timed.find(p); at != timed.end() && at->second.value() >= 0) m.in.at_time = at->second;
      m.plan = plan_reset(target, m.in);
    }
  }
}

committed_offsets planned_offsets(const moved_offsets& all) {
  committed_offsets to;
  for (const auto& [tp, m] : all)
    if (m.plan) to[tp] = m.plan->to;
  return to;
}

void move_offsets(coordinators& directory, const std::string& group, bool is_share, const moved_offsets& all) {
  if (is_share) return alter_share_offsets(directory, group, planned_offsets(all));
  protocol::offset_commit_request request;
  request.group_id = group;
  for (const auto& [tp, m] : all) {
    if (!m.plan) continue;
    if (request.topics.empty() || request.topics.back().name != tp.first) request.topics.emplace_back().name = tp.first;
    auto& p = request.topics.back().partitions.emplace_back();
    p.partition_index = tp.second;
    p.committed_offset = m.plan->to;
    p.committed_metadata = "";
  }
  const auto first_error = [](const protocol::offset_commit_response& body) {
    for (const auto& t : body.topics) {
      for (const auto& p : t.partitions)
        if (p.error_code != error_code::none) return p.error_code;
    }
    return error_code::none;
  };
  auto answered = ask_coordinator<protocol::offset_commit_response>(
      directory, group, [&](std::int16_t) -> const auto& { return request; }, first_error, last_commit_with_names);
  const error_code code = first_error(answered.body);
  if (code == error_code::unknown_member_id || code == error_code::illegal_generation) {
    throw failure{
        failure_kind::failed,
        group_named(group) +
            " became active, so no offsets were changed; stop its members first; see: jackdaw group describe " +
            word_for_shell(group)};
  }
  if (code != error_code::none) throw refused(group_named(group), code);
}

void delete_group(coordinators& directory, const std::string& name) {
  protocol::delete_groups_request request;
  request.groups_names.emplace_back(name);
  auto answered = ask_coordinator<protocol::delete_groups_response>(
      directory, name, [&](std::int16_t) -> const auto& { return request; },
      [](const auto& body) {
        return body.results.empty() ? error_code::unknown_server_error : body.results.front().error_code;
      });
  for (const auto& r : answered.body.results) {
    if (r.error_code != error_code::none) throw refused(group_named(name), r.error_code, r.error_message);
  }
}

std::map<topic_partition, failure> delete_commits(coordinators& directory, const std::string& name,
                                                  const std::set<topic_partition>& partitions) {
  protocol::offset_delete_request request;
  request.group_id = name;
  for (const auto& [topic, p] : partitions) {
    if (request.topics.empty() || request.topics.back().name != topic) request.topics.emplace_back().name = topic;
    request.topics.back().partitions.push_back({p});
  }
  auto answered = ask_coordinator<protocol::offset_delete_response>(
      directory, name, [&](std::int16_t) -> const auto& { return request; },
      [](const auto& body) { return body.error_code; });
  if (answered.body.error_code != error_code::none) throw refused(group_named(name), answered.body.error_code);
  std::map<topic_partition, failure> refusals;
  for (const auto& t : answered.body.topics) {
    const std::string topic(t.name);
    for (const auto& p : t.partitions) {
      if (p.error_code == error_code::none) continue;
      refusals[{topic, p.partition_index}] =
          refused(group_named(name) + " at " + topic + ":" + std::to_string(p.partition_index.value()), p.error_code);
    }
  }
  return refusals;
}

}  // namespace jackdaw::admin
