#include "jackdaw/migration/findings.hpp"

#include <algorithm>

namespace jackdaw::migration {

bool has_blockers(const findings& all) noexcept {
  return std::ranges::any_of(all, [](const finding& f) { return f.level == severity::blocker; });
}

}  // namespace jackdaw::migration
