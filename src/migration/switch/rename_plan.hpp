// The renames of a switch in one data directory, and their journal.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/log/disk.hpp"

namespace jackdaw::migration::switching {

// Relative to the data directory, so that it can be mounted at another path.
struct planned_rename {
  std::string live;    // where a server sees the file
  std::string parked;  // in the migration directory
};

// Swapping the two lists reverses the plan.
struct rename_plan {
  std::string directory;
  std::int64_t directory_count = 0;  // of the whole switch
  std::vector<planned_rename> retired{};
  std::vector<planned_rename> installed{};

  std::string path(const std::string& name) const { return directory + '/' + name; }
};

std::string encode_journal(const rename_plan& plan);
result<rename_plan> decode_journal(const std::string& directory, std::string_view text);

// Durable and idempotent. It relies on a rename being atomic across directories, as on all journaling file systems.
result<void> apply_plans(log::disk& d, const std::vector<rename_plan>& plans);

}  // namespace jackdaw::migration::switching
