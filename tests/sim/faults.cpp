#include <algorithm>
#include <vector>

#include "fault.hpp"

namespace jackdaw::sim {

namespace {

std::vector<fault_kind> all_faults() {
  std::vector<fault_kind> out;
  for (const auto part : {process_faults(), network_faults(), disk_faults(), directory_faults(), lost_disk_faults(),
                          last_copy_faults(), membership_faults(), infrastructure_faults(), quorum_faults(),
                          store_faults(), metadata_disk_faults(), segment_faults(), copy_faults(), slow_disk_faults()})
    out.insert(out.end(), part.begin(), part.end());
  return out;
}

}  // namespace

const fault_kind* find_fault(std::string_view name) {
  static const auto all = all_faults();
  const auto found = std::find_if(all.begin(), all.end(), [name](const auto& k) { return k.name == name; });
  return found == all.end() ? nullptr : &*found;
}

std::span<const line_kind> fault_kinds() {
  static const std::vector<line_kind> kinds = [] {
    const auto all = all_faults();
    return std::vector<line_kind>(all.begin(), all.end());
  }();
  return kinds;
}

}  // namespace jackdaw::sim
