#include "metadata/finding_groups.hpp"

namespace jackdaw::migration::kraft {

findings finding_groups::summary() const {
  constexpr std::size_t listed_max = 20;
  findings out;
  for (const auto& [what, resources] : groups_) {
    std::string message(what.message);
    std::size_t listed = 0;
    for (const auto& resource : resources) {
      message.append(listed == 0 ? ": " : ", ").append(resource);
      if (++listed == listed_max) break;
    }
    if (listed < resources.size()) message += " and " + std::to_string(resources.size() - listed) + " more";
    out.push_back({what.level, std::string(what.code), std::move(message), std::string(what.fix)});
  }
  return out;
}

}  // namespace jackdaw::migration::kraft
