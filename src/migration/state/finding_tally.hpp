// Merges the findings of many groups or transactional IDs into one per code.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <string_view>

#include "jackdaw/migration/findings.hpp"

namespace jackdaw::migration {

class finding_tally {
 public:
  void add(std::string_view name, const findings& found);
  findings summary() const;

 private:
  struct entry {
    finding first;
    std::string names{};
    std::string last_name{};
    std::size_t count = 0;
  };
  std::map<std::string, entry> by_code_;
};

}  // namespace jackdaw::migration
