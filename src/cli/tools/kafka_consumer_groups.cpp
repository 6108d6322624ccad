// kafka-consumer-groups
#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>

#include "group_tools.hpp"

namespace jackdaw::cli::kafka_consumer_groups {
namespace {

using namespace group_tools;

void list(context& ctx, const given_flags& given) {
  const auto groups = listed(ctx, given, consumer_kind);
  std::size_t widest = 15;
  for (const auto& g : groups) widest = std::max(widest, g.name.size());
  padded_rows rows({{"GROUP", widest + 10}, {"TYPE", 20, given.has("--type")}, {"STATE", 20, given.has("--state")}});
  std::string names;
  for (const auto& g : groups) {
    rows.add({g.name, capitalized(g.type), g.state});
    names += g.name + '\n';
  }
  context::print(given.has("--type") || given.has("--state") ? rows.with_spaces() : names);
}

struct partition_with_owner {
  topic_partition partition;
  const group_member_description* member;  // empty fields if the partition is not assigned
};

// First the members' partitions, the member with the most on top; then those that only have an offset.
std::vector<partition_with_owner> partitions_of(const group_description& group, const commits_with_epochs& commits) {
  static const group_member_description no_member;
  std::vector<const group_member_description*> members;
  for (const auto& m : group.members) members.push_back(&m);
  std::ranges::stable_sort(members, std::greater(), [](const auto* m) { return partition_count(m->assigned); });
  std::vector<partition_with_owner> out;
  std::set<topic_partition> assigned;
  for (const auto* m : members) {
    for (const auto& [topic, ids] : m->assigned) {
      for (const partition_id p : ids) out.push_back({*assigned.emplace(topic, p).first, m});
    }
  }
  for (const auto& [tp, commit] : commits)
    if (!assigned.contains(tp)) out.push_back({tp, &no_member});
  return out;
}

struct group_progress {
  std::map<std::string, commits_with_epochs> commits;
  committed_offsets ends;
};

// Commits are read first, so that no lag is negative.
group_progress read_progress(coordinators& directory, const std::vector<group_description>& groups) {
  std::vector<std::string> names;
  names.reserve(groups.size());
  for (const auto& group : groups) names.push_back(group.name);
  group_progress out;
  if (auto fetched = attempt([&] { return fetch_commits_with_epochs(directory, names); }))
    out.commits = std::move(*fetched);
  std::set<topic_partition> partitions;
  for (const auto& group : groups) {
    // A separate request follows a coordinator that has moved, or reports the error.
    if (!out.commits.contains(group.name)) out.commits[group.name] = fetch_commits_with_epochs(directory, group.name);
    for (const auto& [tp, m] : partitions_of(group, out.commits[group.name])) partitions.insert(tp);
  }
  out.ends = log_ends(directory.client(), partitions);
  return out;
}

padded_rows offset_rows(const group_progress& progress, const group_description& group, bool is_verbose) {
  const auto& commits = progress.commits.at(group.name);
  padded_rows rows({{"GROUP"},
                    {"TOPIC"},
                    {"PARTITION", 10},
                    {"LEADER-EPOCH", 15, is_verbose},
                    {"CURRENT-OFFSET"},
                    {"LOG-END-OFFSET"},
                    {"LAG"},
                    {"CONSUMER-ID"},
                    {"HOST"},
                    {"CLIENT-ID"}});
  for (const auto& [tp, m] : partitions_of(group, commits)) {
    const auto commit = commits.contains(tp) ? commits.at(tp) : commit_with_epoch{no_offset, leader_epoch{-1}};
    const auto at = commit.at.value();
    const auto end = offset_in(progress.ends, tp);
    rows.add({group.name, tp.first, std::to_string(tp.second.value()), or_dash(commit.epoch.value()), or_dash(at),
              or_dash(end), at < 0 || end < 0 ? "-" : std::to_string(end - at), or_dash(m->id), host_text(*m),
              or_dash(m->client_id)});
  }
  return rows;
}

padded_rows member_rows(const group_description& group, bool is_verbose) {
  const auto& all = group.members;
  const bool has_static = std::ranges::any_of(all, [](const auto& m) { return !m.instance_id.empty(); });
  const auto classic = std::ranges::count(all, true, &group_member_description::is_classic);
  const bool is_migrating = classic != 0 && classic != std::ssize(all);
  padded_rows rows({{"GROUP"},
                    {"CONSUMER-ID"},
                    {"GROUP-INSTANCE-ID", 17, has_static},
                    {"HOST"},
                    {"CLIENT-ID"},
                    {"#PARTITIONS"},
                    {"CURRENT-EPOCH", 15, is_verbose},
                    {"CURRENT-ASSIGNMENT", 20, is_verbose},
                    {"TARGET-EPOCH", 15, is_verbose},
                    {"TARGET-ASSIGNMENT", 20, is_verbose},
                    {"UPGRADED", 15, is_verbose && is_migrating}});
  for (const auto& m : all) {
    rows.add({group.name, m.id, m.instance_id, host_text(m), or_dash(m.client_id),
              std::to_string(partition_count(m.assigned)), or_dash(m.epoch), assignment_text(m.assigned),
              or_dash(group.target_epoch), assignment_text(m.target), m.is_classic ? "false" : "true"});
  }
  return rows;
}

padded_rows state_rows(const net::client& client, const group_description& group, bool is_verbose) {
  padded_rows rows({{"GROUP"},
                    {"COORDINATOR (ID)", 25},
                    {"ASSIGNMENT-STRATEGY", 20},
                    {"STATE", 20},
                    {"GROUP-EPOCH", 15, is_verbose},
                    {"TARGET-ASSIGNMENT-EPOCH", 25, is_verbose},
                    {"#MEMBERS"}});
  rows.add({group.name, coordinator_text(client, group, "  "), or_dash(group.assignor), group.state,
            or_dash(group.epoch), or_dash(group.target_epoch), std::to_string(group.members.size())});
  return rows;
}

void describe(context& ctx, const given_flags& given) {
  const auto view = chosen_view(given, "--offsets --members --state");
  const bool is_verbose = given.has("--verbose");
  coordinators directory(connect(ctx, given));
  const auto groups = described_groups(ctx, given, directory, consumer_kind);
  const auto progress = view == "--offsets" ? read_progress(directory, groups) : group_progress();
  for (const auto& group : groups) {
    const auto rows = view == "--members" ? member_rows(group, is_verbose)
                      : view == "--state" ? state_rows(directory.client(), group, is_verbose)
                                          : offset_rows(progress, group, is_verbose);
    warn_of_state(group, consumer_kind);
    context::print('\n' + rows.with_spaces());
  }
}

void remove(context& ctx, const given_flags& given) { delete_groups(ctx, given, consumer_kind); }

void reset(context& ctx, const given_flags& given) { reset_offsets(ctx, given, consumer_kind); }

void remove_offsets(context& ctx, const given_flags& given) { delete_committed(ctx, given, consumer_kind); }

void validate_regex(context&, const given_flags& given) {
  const auto text = given.value("--validate-regex");
  const RE2 pattern(text, RE2::Quiet);
  context::print(fmt::format("The regular expression `{}` is {}.\n", text,
                             pattern.ok() ? "valid" : "invalid: " + pattern.error()));
}

}  // namespace

tool declare() {
  return {.summary = "Manage consumer groups and their offsets",
          .flags = common_flags(
              {{"--topic", "TOPIC", "Topic whose offsets to reset or delete: orders or orders:0,1 (repeatable)"},
               {"--all-topics", "", "With --reset-offsets: all topics for which the group has offsets"},
               {"--type", "[TYPES]", "With --list: add a column or filter by type (classic, consumer)"},
               {"--shift-by", "COUNT", "Shift offsets by this amount; negative values rewind"},
               {"--by-duration", "DURATION", "Reset to this long ago: PT5M, P1DT2H"},
               {"--validate-regex", "PATTERN", "Check that a subscription pattern is valid"}}),
          .actions = {{"--list", "List groups", "group list", list, "--bootstrap-server"},
                      {"--describe", "Show offsets and lag, members, or state", "group offsets", describe,
                       "--bootstrap-server --group|--all-groups"},
                      {"--delete", "Delete groups that have no members", "group delete", remove,
                       "--bootstrap-server --group|--all-groups",
                       "--topic --all-topics --dry-run --state --type --members --offsets"},
                      {"--reset-offsets", "Reset the offsets of empty groups", "group reset", reset,
                       "--bootstrap-server --group|--all-groups", "--state --type --members --offsets"},
                      {"--delete-offsets", "Delete a group's offsets for selected topics", "group delete --topic",
                       remove_offsets, "--bootstrap-server --group --topic",
                       "--all-groups --all-topics --dry-run --state --type --members --offsets"},
                      {"--validate-regex", "", "", validate_regex}},
          .retired = {{"--new-consumer", "omit it"}},
          .report = [](const failure& why) { return report(why, consumer_kind); }};
}

}  // namespace jackdaw::cli::kafka_consumer_groups
