// Collects one finding per problem, however many resources have it.
#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>

#include "jackdaw/migration/findings.hpp"

namespace jackdaw::migration::kraft {

struct problem {
  severity level;
  std::string_view code;
  std::string_view message;  // followed by a colon and the resources
  std::string_view fix;
  auto operator<=>(const problem&) const = default;
};

class finding_groups {
 public:
  void add(const problem& what, std::string resource) { groups_[what].insert(std::move(resource)); }
  findings summary() const;

 private:
  std::map<problem, std::set<std::string>> groups_;
};

}  // namespace jackdaw::migration::kraft
