// --delete and --delete-offsets of the tools for groups.
#include <fmt/format.h>

#include "group_tools.hpp"
#include "jackdaw/admin/group_changes.hpp"
#include "jackdaw/admin/offsets.hpp"

namespace jackdaw::cli::group_tools {
namespace {

// DeleteGroups takes groups of any kind, and Kafka's tool for consumer groups passes them all on.
void delete_if_of_kind(coordinators& directory, const std::string& name, const group_kind& kind) {
  if (kind.name == "consumer") return delete_group(directory, name);
  const auto group = describe_group_or_none(directory, name);
  if (group.state == "Dead" || !kind.has_type(group.type)) {
    throw failure{exit_status::not_found, fmt::format("Group '{}' {}is not a {} group.", name,
                                                      kind.name == "streams" ? "does not exist or " : "", kind.name)};
  }
  if (!group.is_inactive())
    throw failure{exit_status::failed, fmt::format("{} group '{}' is not EMPTY.", kind.title, name)};
  delete_group(directory, name);
}

// A topic that can't be asked about goes into `unknown`.
std::set<topic_partition> partitions_of(net::client& client, const partition_selection& selection,
                                        std::map<std::string, failure>& unknown) {
  std::set<topic_partition> out;
  for (const auto& [topic, named] : selection) {
    auto partitions = attempt([&] { return named ? *named : all_partitions(*find_topic(client, topic)); });
    if (partitions) {
      for (const partition_id p : *partitions) out.emplace(topic, p);
      continue;
    }
    if (partitions.error().status == exit_status::unreachable) throw failure(partitions.error());
    const bool is_missing = partitions.error().status == exit_status::not_found;
    unknown[topic] = is_missing ? refused(topic, protocol::error_code::unknown_topic_or_partition) : partitions.error();
  }
  return out;
}

}  // namespace

std::vector<std::string> delete_groups(context& ctx, const given_flags& given, const group_kind& kind) {
  coordinators directory(connect(ctx, given));
  std::vector<std::string> deleted;
  std::string refusals;
  for (const auto& name : named_groups(ctx, given, kind)) {
    const auto done = attempt([&] { delete_if_of_kind(directory, name, kind); });
    if (done) {
      deleted.push_back(name);
    } else {
      refusals += fmt::format("* Group '{}' could not be deleted due to: {}\n", name, sentence_of(done.error()));
    }
  }
  const auto names = fmt::format("'{}'", fmt::join(deleted, "', '"));
  if (refusals.empty()) {
    context::print(fmt::format("Deletion of requested {} groups ({}) was successful.\n", kind.name, names));
    return deleted;
  }
  print_error(fmt::format("Deletion of some {} groups failed:", kind.name));
  context::print(refusals);
  if (!deleted.empty())
    context::print(fmt::format("\nThese {} groups were deleted successfully: {}{}\n", kind.name, names,
                               kind.name == "streams" ? "." : ""));
  return deleted;
}

void delete_committed(context& ctx, const given_flags& given, const group_kind& kind) {
  const auto name = given.value("--group");
  const auto selection = selected_topics(given, kind);
  coordinators directory(connect(ctx, given));
  std::map<std::string, failure> unknown;
  auto partitions = partitions_of(directory.client(), selection, unknown);
  if (kind.name == "streams") {
    const auto group = described_or_dead(directory, name, kind);
    if (given.has(kind.all_topics_flag)) {
      for (const auto& [tp, at] : input_offsets(fetch_committed(directory, name), group)) partitions.insert(tp);
    }
  }
  auto refusals = attempt([&] { return delete_commits(directory, name, partitions); });
  if (!refusals) {
    print_error(sentence_of(refusals.error()));
  } else if (!refusals->empty()) {
    print_error("Encountered some partition-level error, see the follow-up details.");
  } else {
    context::print(fmt::format("Request succeeded for deleting offsets from group {}.\n", name));
  }
  padded_rows rows({{"TOPIC"}, {"PARTITION", 10}, {"STATUS"}});
  for (const auto& tp : partitions) {
    std::string status = refusals ? "Successful" : "Error: " + sentence_of(refusals.error());
    if (refusals && refusals->contains(tp)) status = "Error: " + sentence_of(refusals->at(tp));
    rows.add({tp.first, std::to_string(tp.second.value()), status});
  }
  for (const auto& [topic, why] : unknown) rows.add({topic, "-", "Error: " + sentence_of(why)});
  context::print('\n' + rows.with_spaces());
}

}  // namespace jackdaw::cli::group_tools
