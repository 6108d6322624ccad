// kafka-share-groups
#include <fmt/format.h>

#include "group_tools.hpp"
#include "jackdaw/admin/share_groups.hpp"

namespace jackdaw::cli::kafka_share_groups {
namespace {

using namespace group_tools;

void list(context& ctx, const given_flags& given) { list_with_states(ctx, given, share_kind); }

void print_offsets(coordinators& directory, const group_description& group, bool is_verbose) {
  const auto progress = fetch_share_progress(directory, group.name);
  if (progress.empty())
    return context::print(fmt::format("\nShare group '{}' has no offset information.\n", group.name));
  padded_rows rows(
      {{"GROUP"}, {"TOPIC"}, {"PARTITION", 10}, {"LEADER-EPOCH", 13, is_verbose}, {"START-OFFSET", 13}, {"LAG"}});
  for (const auto& [tp, p] : progress) {
    rows.add({group.name, tp.first, std::to_string(tp.second.value()), or_dash(p.epoch.value()),
              or_dash(p.start.value()), or_dash(p.lag)});
  }
  context::print('\n' + rows.with_spaces());
}

void print_members(const group_description& group, bool is_verbose) {
  warn_of_state(group, share_kind);
  if (group.members.empty()) return;
  padded_rows rows({{"GROUP"},
                    {"CONSUMER-ID"},
                    {"HOST"},
                    {"CLIENT-ID"},
                    {"#PARTITIONS", 12},
                    {"MEMBER-EPOCH", 13, is_verbose},
                    {"ASSIGNMENT"}});
  for (const auto& m : group.members) {
    rows.add({group.name, m.id, host_text(m), or_dash(m.client_id), std::to_string(partition_count(m.assigned)),
              or_dash(m.epoch), assignment_text(m.assigned)});
  }
  context::print('\n' + rows.with_spaces());
}

void print_state(const net::client& client, const group_description& group, bool is_verbose) {
  warn_of_state(group, share_kind);
  padded_rows rows({{"GROUP"},
                    {"COORDINATOR (ID)", 25},
                    {"STATE"},
                    {"GROUP-EPOCH", 12, is_verbose},
                    {"ASSIGNMENT-EPOCH", 17, is_verbose},
                    {"#MEMBERS"}});
  rows.add({group.name, coordinator_text(client, group, "  "), group.state, or_dash(group.epoch),
            or_dash(group.target_epoch), std::to_string(group.members.size())});
  context::print('\n' + rows.with_spaces());
}

void describe(context& ctx, const given_flags& given) {
  const auto view = chosen_view(given, "--offsets --members --state");
  const bool is_verbose = given.has("--verbose");
  coordinators directory(connect(ctx, given));
  for (const auto& group : described_groups(ctx, given, directory, share_kind)) {
    if (view == "--offsets") print_offsets(directory, group, is_verbose);
    if (view == "--members") print_members(group, is_verbose);
    if (view == "--state") print_state(directory.client(), group, is_verbose);
  }
}

void remove(context& ctx, const given_flags& given) { delete_groups(ctx, given, share_kind); }

void reset(context& ctx, const given_flags& given) {
  if (given.has("--topic") && (given.has("--all-topics") || given.has("--from-file")))
    throw misuse("--topic cannot be used with --all-topics or --from-file");
  reset_offsets(ctx, given, share_kind);
}

void remove_offsets(context& ctx, const given_flags& given) {
  const auto name = given.value("--group");
  std::vector<std::string> topics;
  for (const auto& [topic, partitions] : selected_topics(given, share_kind)) {
    if (partitions) throw misuse("share group offsets can only be deleted for a whole topic; use --topic " + topic);
    topics.push_back(topic);
  }
  coordinators directory(connect(ctx, given));
  const auto refusals = attempt([&] { return delete_share_offsets(directory, name, topics); });
  if (!refusals) print_error(sentence_of(refusals.error()));
  padded_rows rows({{"TOPIC"}, {"STATUS"}});
  for (const auto& topic : topics) {
    std::string status = refusals ? "Successful" : "Error: " + sentence_of(refusals.error());
    if (refusals && refusals->contains(topic)) status = "Error: " + sentence_of(refusals->at(topic));
    rows.add({topic, status});
  }
  context::print('\n' + rows.with_spaces());
}

}  // namespace

tool declare() {
  return {.summary = "Manage share groups and their start offsets",
          .flags = common_flags(
              {{"--topic", "TOPIC", "Topic whose offsets to reset (orders or orders:0,1) or delete (repeatable)"},
               {"--all-topics", "", "With --reset-offsets: all topics for which the group has offsets"}}),
          .actions = {{"--list", "List groups", "group list", list, "--bootstrap-server"},
                      {"--describe", "Show offsets and lag, members, or state", "group offsets", describe,
                       "--bootstrap-server --group|--all-groups"},
                      {"--delete", "Delete groups that have no members", "group delete", remove,
                       "--bootstrap-server --group|--all-groups",
                       "--topic --all-topics --dry-run --state --members --offsets"},
                      {"--reset-offsets", "Reset the offsets of empty groups", "group reset", reset,
                       "--bootstrap-server --group|--all-groups --execute|--dry-run", "--state --members --offsets"},
                      {"--delete-offsets", "Delete a group's offsets for selected topics", "group delete --topic",
                       remove_offsets, "--bootstrap-server --group --topic",
                       "--all-groups --all-topics --dry-run --state --members --offsets"}},
          .report = [](const failure& why) { return report(why, share_kind); }};
}

}  // namespace jackdaw::cli::kafka_share_groups
