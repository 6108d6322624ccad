// What goes wrong. Each kind strikes again and again, heals what it did after a while, and all of it at the end.
#pragma once

#include <memory>
#include <string_view>

#include "facts.hpp"
#include "jackdaw/base/bytes.hpp"
#include "scenario.hpp"

namespace jackdaw::sim {

class sim_node;
class world;

class fault {
 public:
  virtual ~fault() = default;
  // Once. False: there was nothing that it could do now.
  virtual bool strike(world& w, random_source& random) = 0;
  // What it did is over.
  virtual void heal(world&) {}
  // False while the cluster still has to undo something that only the cluster can.
  virtual bool is_undone(world&) { return true; }
  // Reverts, in a copy of a node's log, exactly the bits that this fault has flipped there and that await their repair.
  virtual void revert_injected_bits(const sim_node&, mutable_bytes) const {}
  // Until is_undone(), so never at the final check.
  virtual bool has_removed_segments(const sim_node&, log_number) const { return false; }
};

// Every line has these, too: how often it strikes, and with which odds a run has it at all.
inline constexpr option_rule fault_every{"every", option_type::wait, "1s-5s"};
inline constexpr option_rule fault_odds{"odds", option_type::percent, "100%"};

struct fault_kind : line_kind {
  std::unique_ptr<fault> (*make)(const option_values& options);
};

// Null: none of that name.
const fault_kind* find_fault(std::string_view name);

// A process that died comes back after `wait`, unless it has, or faults are over.
void start_later(world& w, sim_node& n, duration wait);

// Each is in a file of its own, faults_of_*.cpp.
std::span<const fault_kind> process_faults();
std::span<const fault_kind> network_faults();
std::span<const fault_kind> infrastructure_faults();
std::span<const fault_kind> quorum_faults();
std::span<const fault_kind> disk_faults();
std::span<const fault_kind> slow_disk_faults();
std::span<const fault_kind> segment_faults();
std::span<const fault_kind> copy_faults();
std::span<const fault_kind> metadata_disk_faults();
std::span<const fault_kind> directory_faults();
std::span<const fault_kind> lost_disk_faults();
std::span<const fault_kind> last_copy_faults();
std::span<const fault_kind> membership_faults();
std::span<const fault_kind> store_faults();  // in sim_store.cpp

}  // namespace jackdaw::sim
