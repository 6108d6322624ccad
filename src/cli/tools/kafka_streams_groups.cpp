// kafka-streams-groups
#include <fmt/format.h>

#include <algorithm>

#include "group_tools.hpp"
#include "jackdaw/admin/offsets.hpp"
#include "jackdaw/admin/streams_groups.hpp"
#include "jackdaw/admin/topic_requests.hpp"
#include "jackdaw/base/streams_topics.hpp"

namespace jackdaw::cli::kafka_streams_groups {
namespace {

using namespace group_tools;

void list(context& ctx, const given_flags& given) { list_with_states(ctx, given, streams_kind); }

void print_offsets(coordinators& directory, const group_description& group, bool is_verbose) {
  const auto commits = fetch_commits_with_epochs(directory, group.name);
  std::set<topic_partition> partitions;
  for (const auto& m : group.members) {
    for (const auto& [topic, ids] : m.assigned) {
      for (const partition_id p : ids) partitions.emplace(topic, p);
    }
  }
  const auto ends = log_ends(directory.client(), partitions);
  partitions_by_topic uncommitted;
  for (const auto& [tp, end] : ends)
    if (end.value() >= 0 && !commits.contains(tp)) uncommitted[tp.first].push_back(tp.second);
  auto starts = list_offsets(directory.client(), uncommitted, earliest_offset);
  padded_rows rows({{"GROUP"},
                    {"TOPIC"},
                    {"PARTITION", 10},
                    {"CURRENT-OFFSET", 15, is_verbose},
                    {"LEADER-EPOCH", 15, is_verbose},
                    {"LOG-END-OFFSET", 15, is_verbose},
                    {"OFFSET-LAG"}});
  for (const auto& tp : partitions) {
    const auto commit = commits.contains(tp) ? commits.at(tp) : commit_with_epoch{no_offset, leader_epoch{-1}};
    const auto end = offset_in(ends, tp);
    // Without a commit the whole log is left to read.
    const auto from = commit.at != no_offset || end < 0 ? commit.at : starts[tp.first][tp.second];
    rows.add({group.name, tp.first, std::to_string(tp.second.value()), or_dash(commit.at.value()),
              or_dash(commit.epoch.value()), or_dash(end), end < 0 ? "-" : std::to_string(end - from.value())});
  }
  context::print(rows.with_spaces());
}

// "ACTIVE: 0:[0,1]; 1:[2]; STANDBY: 0:[2]; "
std::string tasks_text(const streams_tasks& tasks, std::string_view prefix) {
  std::string out;
  const auto add = [&](std::string_view role, const net::assigned_partitions& all) {
    if (!all.empty()) out += fmt::format("{}{}: ", prefix, role);
    for (const auto& [subtopology, ids] : all) {
      std::vector<std::int32_t> numbers;
      for (const partition_id p : ids) numbers.push_back(p.value());
      out += fmt::format("{}:[{}]; ", subtopology, fmt::join(numbers, ","));
    }
  };
  add("ACTIVE", tasks.active);
  add("STANDBY", tasks.standby);
  add("WARMUP", tasks.warmup);
  return out;
}

void print_members(const group_description& group, bool is_verbose) {
  padded_rows rows({{"GROUP"},
                    {"TARGET-ASSIGNMENT-EPOCH", 25, is_verbose},
                    {"TOPOLOGY-EPOCH", 14, is_verbose},
                    {"MEMBER"},
                    {"MEMBER-PROTOCOL", 15, is_verbose},
                    {"MEMBER-EPOCH", 15, is_verbose},
                    {"PROCESS"},
                    {"CLIENT-ID"},
                    {"ASSIGNMENTS"}});
  for (const auto& m : group.members) {
    rows.add({group.name, or_dash(group.target_epoch), or_dash(group.topology_epoch), m.id,
              m.is_classic ? "classic" : "streams", or_dash(m.epoch), m.process_id, or_dash(m.client_id),
              tasks_text(m.tasks, "") + (is_verbose ? tasks_text(m.target_tasks, "TARGET-") : "")});
  }
  context::print(rows.with_spaces());
}

void print_state(const net::client& client, const group_description& group, bool is_verbose) {
  padded_rows rows({{"GROUP"},
                    {"COORDINATOR (ID)", 25},
                    {"ASSIGNOR"},
                    {"STATE", 25},
                    {"GROUP-EPOCH", 15, is_verbose},
                    {"TARGET-ASSIGNMENT-EPOCH", 25, is_verbose},
                    {"#MEMBERS"}});
  rows.add({group.name, coordinator_text(client, group, " "), or_dash(group.assignor), group.state,
            or_dash(group.epoch), or_dash(group.target_epoch), std::to_string(group.members.size())});
  context::print(rows.with_spaces());
}

std::string node_text(const topology_node& node, const std::vector<topology_node>& all) {
  using kind = topology_node::kind;
  std::vector<std::string_view> predecessors;
  for (const auto& other : all)
    if (std::ranges::count(other.successors, node.name) != 0) predecessors.push_back(other.name);
  const auto before = fmt::format("      <-- {}\n", fmt::join(predecessors, ", "));
  const auto behind =
      fmt::format("      --> {}{}\n", fmt::join(node.successors, ", "), node.successors.empty() ? "none" : "");
  const auto topics = fmt::format("{}", fmt::join(node.topics, ", "));
  if (node.type == kind::source) return fmt::format("    Source: {} (topics: [{}])\n{}", node.name, topics, behind);
  if (node.type == kind::sink) return fmt::format("    Sink: {} (topic: {})\n{}", node.name, topics, before);
  return fmt::format("    Processor: {} (stores: [{}])\n{}{}", node.name, fmt::join(node.stores, ", "), behind, before);
}

// In the form of Topology#describe(), which programs that draw topologies read.
void print_topology(coordinators& directory, const std::string& name) {
  const auto topology = describe_topology(directory, name);
  if (!topology) {
    print_error(fmt::format("No topology description is stored for streams group '{}'.", name));
    throw tool_exit(1);
  }
  std::string text = "Topologies:\n";
  for (std::size_t i = 0; i < topology->size(); ++i) {
    const auto& part = (*topology)[i];
    text += fmt::format("{}  Sub-topology: {}\n", i == 0 ? " " : "",
                        part.id.empty() ? fmt::format("{} for global store (will not generate tasks)", i) : part.id);
    for (const auto& node : part.nodes) text += node_text(node, part.nodes);
    text += '\n';
  }
  context::print(text);
}

void describe(context& ctx, const given_flags& given) {
  const auto view = chosen_view(given, "--offsets --members --state --topology");
  const bool is_verbose = given.has("--verbose");
  coordinators directory(connect(ctx, given));
  for (const auto& group : described_groups(ctx, given, directory, streams_kind)) {
    if (view == "--state" && group.state == "Empty") {
      print_error(fmt::format("Streams group '{}' has no active members.", group.name));
    } else {
      warn_of_state(group, streams_kind);
    }
    if (group.members.empty() && (view == "--offsets" || view == "--members")) continue;
    if (view == "--offsets") print_offsets(directory, group, is_verbose);
    if (view == "--members") print_members(group, is_verbose);
    if (view == "--state") print_state(directory.client(), group, is_verbose);
    if (view == "--topology") print_topology(directory, group.name);
  }
}

// A topology may name any topic its changelog; only those with the names that Streams makes up are deleted.
bool has_made_up_name(std::string_view topic, const std::string& group) {
  return topic.starts_with(group + '-') && is_streams_internal_topic(topic);
}

// By group, the internal topics that the flags ask to delete. They can't be asked for once the group is gone.
std::map<std::string, std::vector<std::string>> doomed_topics(context& ctx, const given_flags& given) {
  std::map<std::string, std::vector<std::string>> out;
  const auto named = given.values("--delete-internal-topic");
  const bool is_all = given.has("--delete-all-internal-topics");
  if (named.empty() && !is_all) return out;
  if (given.has("--dry-run")) throw misuse("deleting internal topics requires --execute");
  coordinators directory(connect(ctx, given));
  std::set<std::string> unknown(named.begin(), named.end());
  for (const auto& name : named_groups(ctx, given, streams_kind)) {
    for (const auto& topic : describe_group_or_none(directory, name).internal_topics) {
      if (has_made_up_name(topic, name)) {
        if (unknown.erase(topic) != 0 || is_all) out[name].push_back(topic);
      } else if (is_all) {
        print_error(fmt::format(
            "The internal topic '{}' is not inferred as internal and thus will not be deleted with the group '{}'.",
            topic, name));
      }
    }
  }
  if (!unknown.empty()) throw misuse("'" + *unknown.begin() + "' is not an internal topic of the group");
  return out;
}

// Returns the groups whose internal topics were all deleted.
std::set<std::string> delete_internal_topics(context& ctx,
                                             const std::map<std::string, std::vector<std::string>>& doomed,
                                             const std::vector<std::string>& groups) {
  std::set<std::string> succeeded;
  for (const auto& name : groups) {
    if (!doomed.contains(name)) continue;
    succeeded.insert(name);
    const auto answered = delete_topics(ctx.client(), doomed.at(name));
    for (const auto& t : answered.body.responses) {
      if (t.error_code == protocol::error_code::none ||
          t.error_code == protocol::error_code::unknown_topic_or_partition)
        continue;
      print_error(
          refused(fmt::format("cannot delete internal topic '{}'", t.name.value_or("")), t.error_code, t.error_message)
              .text);
      succeeded.erase(name);
    }
  }
  return succeeded;
}

void remove(context& ctx, const given_flags& given) {
  const auto doomed = doomed_topics(ctx, given);
  const auto groups = delete_internal_topics(ctx, doomed, delete_groups(ctx, given, streams_kind));
  if (groups.empty()) return;
  context::print(fmt::format("Deletion of associated internal topics of the streams groups ('{}') was successful.\n",
                             fmt::join(groups, "', '")));
}

void reset(context& ctx, const given_flags& given) {
  const auto doomed = doomed_topics(ctx, given);
  delete_internal_topics(ctx, doomed, reset_offsets(ctx, given, streams_kind));
}

void remove_offsets(context& ctx, const given_flags& given) { delete_committed(ctx, given, streams_kind); }

}  // namespace

tool declare() {
  return {
      .summary = "Manage streams groups and their offsets",
      .flags = common_flags(
          {{"--input-topic", "TOPIC", "Topic whose offsets to reset or delete: orders or orders:0,1 (repeatable)"},
           {"--all-input-topics", "", "The topology's source topics that have committed offsets"},
           {"--topology", "", "With --describe: show sources, processors and sinks"},
           {"--shift-by", "COUNT", "Shift offsets by this amount; negative values rewind"},
           {"--by-duration", "DURATION", "Reset to this long ago: PT5M, P1DT2H"},
           {"--delete-internal-topic", "TOPIC", "After a reset with --execute: delete this internal topic"},
           {"--delete-all-internal-topics", "", "After --delete or a reset: delete changelog and repartition topics"}}),
      .actions = {{"--list", "List groups", "group list", list, "--bootstrap-server"},
                  {"--describe", "Show lag, members, state, or topology", "group offsets", describe,
                   "--bootstrap-server --group|--all-groups"},
                  {"--delete", "Delete groups that have no members", "group delete", remove,
                   "--bootstrap-server --group|--all-groups",
                   "--input-topic --all-input-topics --delete-internal-topic --dry-run --state --members --offsets "
                   "--topology"},
                  {"--reset-offsets", "Reset the offsets of empty groups", "group reset", reset,
                   "--bootstrap-server --group|--all-groups --execute|--dry-run",
                   "--state --members --offsets --topology"},
                  {"--delete-offsets", "Delete a group's offsets for selected topics", "group delete --topic",
                   remove_offsets, "--bootstrap-server --group --input-topic|--all-input-topics",
                   "--all-groups --delete-internal-topic --delete-all-internal-topics --dry-run --state --members "
                   "--offsets --topology"}},
      .report = [](const failure& why) { return report(why, streams_kind); }};
}

}  // namespace jackdaw::cli::kafka_streams_groups
