// Interrupts an offline operation at each of its writes.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "support/sim_disk.hpp"

namespace jackdaw::testing {

using file_tree = std::map<std::string, std::string>;  // contents by path

// Omits lock files.
file_tree read_tree(log::disk& d, const std::string& root);
void write_tree(log::disk& d, const file_tree& files);
// The files that a server sees: no temporary file, and none in a migration directory.
file_tree live_files(file_tree files);

struct fault_scenario {
  std::function<void(log::disk&)> prepare;  // its writes are made durable
  std::function<result<void>(log::disk&)> run;
  std::function<void(log::disk&)> after_fault;
  std::function<void(log::disk&)> after_rerun;  // after a complete run and another power failure
};

// At each write: a kill, a power failure, a kill followed by a power failure during the rerun, and a full disk, whose
// error must ask for disk space. Returns the number of writes.
int sweep_faults(const fault_scenario& scenario);

}  // namespace jackdaw::testing
