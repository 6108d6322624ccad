// Step 3 of startup: what each data directory is, and whether the node uses it. Pure. The same table is in
// docs/development/formats/log.md, and tests/unit/storage/startup_table.txt has its outcomes.
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "jackdaw/base/random.hpp"
#include "survey.hpp"

namespace jackdaw::storage {

struct directory_plan {
  std::optional<error> offline_reason{};  // the node starts without the directory
  uuid new_id{};                          // for a directory that has none
};

struct startup_plan {
  std::string cluster_id{};
  std::size_t metadata_index = 0;
  uuid metadata_id{};
  std::vector<directory_plan> directories{};  // in the order of the survey
  directory_list list{};                      // without the directories that are used for the first time
};

// An error ends the startup, and says how to continue.
result<startup_plan> decide_startup(std::span<const directory_facts> all, const broker_config& config,
                                    random_source& random);

}  // namespace jackdaw::storage
