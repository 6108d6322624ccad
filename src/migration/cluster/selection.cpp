#include "selection.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <tuple>

#include "name_list.hpp"

namespace jackdaw::migration {
namespace {

constexpr const char* missing_node_advice =
    "On each missing node, stop Kafka, run `jackdaw storage import-kafka --config FILE --execute` and start jackdawd. "
    "If a node's data is permanently lost, list it in jackdaw.import.kafka.skip.nodes on all controllers";

// Returns how many of them still have the disk with which they voted.
std::size_t update_present_voters(std::vector<initial_controller>& voters, const member_map& present,
                                  bool has_kafka_run) {
  std::size_t intact = 0;
  for (auto& v : voters) {
    const auto found = present.find(v.id);
    if (found == present.end() || !found->second->inventory.is_controller) continue;
    const auto& member = *found->second;
    const bool has_log = !has_kafka_run || member.inventory.metadata.end.end_offset > offset{0};
    if (has_log && (v.directory.is_zero() || v.directory == member.inventory.metadata_directory)) ++intact;
    v.directory = member.inventory.metadata_directory;
    v.at = member.controller_address;
  }
  return intact;
}

}  // namespace

const part_info* part_at(const node_inventory& inventory, std::int32_t index) {
  if (index < 0 || index > std::ssize(inventory.state)) return nullptr;
  return index == 0 ? &inventory.metadata : &inventory.state[static_cast<std::size_t>(index) - 1];
}

import_roster make_roster(const member_map& present, const import_session_options& options) {
  const import_member* best = &options.self;
  for (const auto& [id, member] : present) {
    if (member->inventory.metadata.end > best->inventory.metadata.end) best = member;
  }
  import_roster roster;
  roster.metadata_source = best->inventory.node;
  roster.voters = best->voters.empty() ? options.static_voters : best->voters;
  std::ranges::sort(roster.voters, {}, &initial_controller::id);
  const auto intact =
      update_present_voters(roster.voters, present, best->inventory.metadata.end.end_offset > offset{0});

  std::set<broker_id> required(best->replica_hosts.begin(), best->replica_hosts.end());
  for (const auto& v : roster.voters) required.insert(v.id);
  for (const auto id : options.skipped) required.erase(id);
  roster.required.assign(required.begin(), required.end());
  const auto is_required = [&required](const initial_controller& v) { return required.contains(v.id); };
  if (const auto first = std::ranges::find_if(roster.voters, is_required); first != roster.voters.end())
    roster.coordinator = first->id;
  const auto remaining = static_cast<std::size_t>(std::ranges::count_if(roster.voters, is_required));

  auto missing = roster.required;
  std::erase_if(missing, [&present](broker_id id) { return present.contains(id); });
  if (!missing.empty()) {
    roster.obstacle = {"no report from " + describe_nodes(missing), missing_node_advice};
  } else if (roster.voters.empty()) {
    roster.obstacle = {"Kafka's voters are unknown",
                       "Start the voters. For a static quorum, set controller.quorum.voters as it was for Kafka"};
  } else if (const auto usable = std::min(intact, remaining); usable <= roster.voters.size() / 2) {
    roster.obstacle = {fmt::format("only {} of {} voters have their metadata log", usable, roster.voters.size()),
                       "A minority can lack committed metadata. Start a majority of the voters on their original "
                       "disks, and remove them from jackdaw.import.kafka.skip.nodes"};
  }
  return roster;
}

state_selection select_state(const std::vector<internal_partition>& partitions, const member_map& present,
                             broker_id self) {
  std::map<std::pair<uuid, partition_id>, std::vector<std::pair<part_source, log_end>>> copies;
  for (const auto& [id, member] : present) {
    std::int32_t index = 0;
    for (const auto& part : member->inventory.state)
      copies[{part.topic_id, part.partition}].emplace_back(part_source{id, ++index}, part.end);
  }
  state_selection selection;
  for (const auto& p : partitions) {
    const auto is_eligible = [&p](broker_id id) { return std::ranges::find(p.eligible, id) != p.eligible.end(); };
    const auto& found = copies[{p.topic_id, p.partition}];
    const auto best = std::ranges::max_element(found, {}, [&](const auto& copy) {
      return std::tuple(is_eligible(copy.first.node), copy.second, copy.first.node == self);
    });
    if (best != found.end() && is_eligible(best->first.node)) {
      selection.sources.push_back(best->first);
    } else {
      selection.unavailable.push_back(fmt::format("{}-{}", p.topic, p.partition.value()));
    }
  }
  return selection;
}

std::string describe_nodes(const std::vector<broker_id>& ids) {
  std::string text;
  for (const auto id : ids) text += (text.empty() ? "" : ", ") + std::to_string(id.value());
  return (ids.size() == 1 ? "node " : "nodes ") + text;
}

std::string describe_logs(const std::vector<std::string>& names) { return list_names(names, 5); }

}  // namespace jackdaw::migration
