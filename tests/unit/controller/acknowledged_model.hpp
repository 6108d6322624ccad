// The model of random_changes_test.cpp.
#pragma once

#include <set>

#include "jackdaw/metadata/records.hpp"

namespace jackdaw::controller {

inline std::set<broker_id> set_of(const metadata::broker_list& list) { return {list.begin(), list.end()}; }

// Of one partition: which replicas have every record that was acknowledged.
struct acknowledged {
  std::set<broker_id> full;
  std::set<broker_id> lost;  // came back from an unclean end and haven't joined the ISR since
  broker_id outlived{};      // its process led in the epoch that is, and ended unclean

  // The leader says that it has all that the leader has.
  void joined(broker_id id) {
    full.insert(id);
    lost.erase(id);
  }
  void follow(const metadata::partition_state& before, const metadata::partition_state& after, bool is_unclean,
              std::size_t min) {
    for (const broker_id id : after.isr) {
      if (!before.isr.contains(id)) lost.erase(id);
    }
    const auto in_sync = set_of(after.isr);
    if (is_unclean) {
      full = in_sync;
      lost = {};
    } else if (after.leader != broker_id{}) {
      // Below the minimum nothing is acknowledged: who had everything before has it still.
      if (in_sync.size() >= min) full.clear();
      full.insert(in_sync.begin(), in_sync.end());
    }
    // What a sole replica lost is lost.
    if (after.replicas.size() == 1) {
      full = set_of(after.replicas);
      lost = {};
    }
    std::erase_if(full, [&](broker_id id) { return lost.contains(id) || !after.replicas.contains(id); });
  }
};

}  // namespace jackdaw::controller
