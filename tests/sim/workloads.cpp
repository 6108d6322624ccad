#include <algorithm>
#include <array>

#include "workload.hpp"
#include "workload_healing.hpp"

namespace jackdaw::sim {
namespace {

std::array<const workload_kind*, 26> workloads() {
  return {&produce_workload,   &transact_workload,       &consume_workload,
          &commit_workload,    &admin_workload,          &group_workload,
          &reassign_workload,  &elect_workload,          &configure_workload,
          &roll_workload,      &voters_workload,         &share_workload,
          &consumers_workload, &streams_workload,        &recreate_workload,
          &rights_workload,    &schemas_workload,        &move_workload,
          &limits_workload,    &delete_records_workload, &mirrored_offsets_workload,
          &destroy_workload,   &move_root_workload,      &admin_order_workload,
          &healing_workload,   &kafkajs_workload};
}

}  // namespace

const workload_kind* find_workload(std::string_view name) {
  const auto all = workloads();
  const auto found = std::find_if(all.begin(), all.end(), [&](const auto* k) { return k->name == name; });
  return found == all.end() ? nullptr : *found;
}

std::span<const line_kind> workload_kinds() {
  static const std::vector<line_kind> kinds = [] {
    std::vector<line_kind> out;
    for (const auto* k : workloads()) out.push_back(*k);
    return out;
  }();
  return kinds;
}

}  // namespace jackdaw::sim
