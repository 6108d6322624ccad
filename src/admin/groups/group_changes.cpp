#include "jackdaw/admin/group_changes.hpp"

#include <algorithm>

#include "common/jackdaw_only.hpp"
#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/offsets.hpp"
#include "jackdaw/admin/share_groups.hpp"
#include "jackdaw/admin/topic_requests.hpp"
#include "jackdaw/base/counted.hpp"
#include "jackdaw/base/shell_words.hpp"
#include "jackdaw/protocol/messages/delete_groups.hpp"
#include "jackdaw/protocol/messages/fetch_checkpoint_offsets.hpp"
#include "jackdaw/protocol/messages/offset_commit.hpp"
#include "jackdaw/protocol/messages/offset_delete.hpp"

namespace jackdaw::admin {

using protocol::error_code;

namespace {

constexpr std::int16_t last_commit_with_names = 9;  // OffsetCommit: afterwards topics have ids

failure commit_rejection(const std::string& group, error_code code) {
  if (code != error_code::unknown_member_id && code != error_code::illegal_generation)
    return refused(group_named(group), code);
  return {failure_kind::failed,
          group_named(group) + " became active, so no offsets were changed; stop its members first",
          "see: jackdaw group describe " + word_for_shell(group)};
}

std::string replaced_topic_text(const std::string& topic) {
  return topic_named(topic) +
         " was restored or created again after the checkpoint, so the checkpoint's offsets do not apply to it; choose "
         "a later time, or restore the topic together with its groups' offsets";
}

std::size_t delete_share_topics(coordinators& directory, const std::string& name,
                                const partition_selection& selection) {
  std::vector<std::string> topics;
  for (const auto& [topic, partitions] : selection) {
    if (partitions) {
      throw failure{failure_kind::usage, "share group offsets can only be deleted for a whole topic",
                    "use --topic " + topic + " without partitions"};
    }
    topics.push_back(topic);
  }
  const auto rejected = delete_share_offsets(directory, name, topics);
  if (!rejected.empty()) throw failure(rejected.begin()->second);
  return topics.size();
}

}  // namespace

committed_offsets fetch_positions(coordinators& directory, const std::string& group, bool is_share) {
  if (!is_share) return fetch_committed(directory, group);
  committed_offsets out;
  for (const auto& [tp, p] : fetch_share_progress(directory, group))
    if (p.start.value() >= 0) out[tp] = p.start;
  return out;
}

failure group_is_active(const group_description& group) {
  failure why{failure_kind::failed,
              group_named(group.name) + " is " + group.state + " with " + counted(group.members.size(), "member") +
                  "; only an empty group can be reset; stop its members first",
              "see: jackdaw group describe " + word_for_shell(group.name)};
  why.code = error_code::non_empty_group;
  return why;
}

moved_offsets partitions_to_reset(net::client& client, const committed_offsets& current,
                                  const partition_selection& selection) {
  load_topics(client, selection);
  moved_offsets all;
  for (const auto& [topic, partitions] : selection) {
    for (const partition_id p : partitions ? *partitions : all_partitions(*loaded_topic(client, topic)))
      all[{topic, p}];
  }
  for (const auto& [tp, at] : current) {
    if (!selection.empty() && !all.contains(tp)) continue;
    all[tp].in.current = at.value() < 0 ? std::nullopt : std::optional(at);
  }
  return all;
}

checkpoint_moves moves_to_checkpoint(net::client& client, const std::string& group, std::int64_t at_ms,
                                     const committed_offsets& current, const partition_selection& selection) {
  protocol::fetch_checkpoint_offsets_request request;
  request.group_id = group;
  request.at_ms = at_ms;
  const auto response =
      need_jackdaw("a reset to a checkpoint", client.call<protocol::fetch_checkpoint_offsets_response>(request));
  const auto& body = response.body;
  if (body.error_code != error_code::none) throw refused(group_named(group), body.error_code, body.error_message);
  checkpoint_moves out{body.checkpoint_ms, {}, {}};
  std::set<std::string> replaced;
  for (const auto& entry : body.offsets) {
    const topic_partition tp{entry.topic, entry.partition_index};
    if (!is_selected(selection, tp)) continue;
    auto& in = out.moves[tp].in;
    if (entry.committed_offset != no_offset) {
      in.in_file = entry.committed_offset;
    } else if (replaced.insert(tp.first).second) {
      out.warnings.push_back(replaced_topic_text(tp.first));
    }
    if (const auto at = current.find(tp); at != current.end() && at->second.value() >= 0) in.current = at->second;
  }
  const bool has_target = std::ranges::any_of(out.moves, [](const auto& m) { return m.second.in.in_file.has_value(); });
  if (!replaced.empty() && (!selection.empty() || !has_target))
    throw failure(failure_kind::failed, out.warnings.front());
  if (out.moves.empty()) {
    throw failure{failure_kind::not_found, group_named(group) + " has no matching offsets in the checkpoint of " +
                                               format_time(body.checkpoint_ms)};
  }
  return out;
}

void plan_moves(net::client& client, const reset_target& target, const partition_selection& selection,
                moved_offsets& all) {
  partition_selection topics;
  for (const auto& [tp, m] : all) topics[tp.first];
  load_topics(client, topics);
  std::erase_if(topics, [&](const auto& topic) {
    const auto found = attempt([&] { return loaded_topic(client, topic.first); });
    if (found) return false;
    if (found.error().status != failure_kind::not_found || selection.contains(topic.first))
      throw failure(found.error());
    return true;  // what is committed for a deleted topic stays as it is
  });
  partitions_by_topic partitions;
  for (const auto& [tp, m] : all)
    if (topics.contains(tp.first)) partitions[tp.first].push_back(tp.second);
  auto starts = list_offsets(client, partitions, earliest_offset);
  auto ends = list_offsets(client, partitions, latest_offset);
  offsets_by_topic timed;
  if (target.to == reset_target::kind::time) timed = list_offsets(client, partitions, target.value);
  for (auto& [tp, m] : all) {
    const auto& [topic, id] = tp;
    if (!topics.contains(topic)) continue;
    m.in.log_start = starts[topic][id];
    m.in.log_end = ends[topic][id];
    const auto& times = timed[topic];
    if (const auto at = times.find(id); at != times.end() && at->second.value() >= 0) m.in.at_time = at->second;
    m.plan = plan_reset(target, m.in);
  }
}

committed_offsets planned_offsets(const moved_offsets& all) {
  committed_offsets to;
  for (const auto& [tp, m] : all)
    if (m.plan) to[tp] = m.plan->to;
  return to;
}

void move_offsets(coordinators& directory, const std::string& group, bool is_share, const moved_offsets& all) {
  const auto rejected = write_positions(directory, group, is_share, planned_offsets(all));
  if (!rejected.empty()) throw failure(rejected.front().cause);
}

std::vector<partition_failure> write_positions(coordinators& directory, const std::string& group, bool is_share,
                                               const committed_offsets& to) {
  if (is_share) return alter_share_offsets(directory, group, to);
  protocol::offset_commit_request request;
  request.group_id = group;
  for (const auto& [tp, at] : to) {
    if (request.topics.empty() || request.topics.back().name != tp.first) request.topics.emplace_back().name = tp.first;
    auto& p = request.topics.back().partitions.emplace_back();
    p.partition_index = tp.second;
    p.committed_offset = at;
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
  std::vector<partition_failure> rejected;
  for (const auto& t : answered.body.topics) {
    for (const auto& p : t.partitions) {
      if (p.error_code == error_code::none) continue;
      rejected.push_back({{std::string(t.name), p.partition_index}, commit_rejection(group, p.error_code)});
    }
  }
  return rejected;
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

std::size_t delete_positions(coordinators& directory, const group_description& group,
                             const partition_selection& selection) {
  const auto& name = group.name;
  if (group.type == "share") return delete_share_topics(directory, name, selection);
  std::set<topic_partition> partitions;
  for (const auto& [tp, at] : fetch_committed(directory, name))
    if (is_selected(selection, tp)) partitions.insert(tp);
  if (partitions.empty()) {
    throw failure{failure_kind::not_found, group_named(name) + " has no matching offsets",
                  "see: jackdaw group offsets " + word_for_shell(name)};
  }
  const auto rejected = attempt([&] { return delete_commits(directory, name, partitions); });
  if (!rejected) throw rejected.error().code == error_code::group_id_not_found ? no_such_group(name) : rejected.error();
  if (!rejected->empty()) throw failure(rejected->begin()->second);
  return partitions.size();
}

}  // namespace jackdaw::admin
