#include "jackdaw/migration/findings.hpp"

#include <algorithm>

namespace jackdaw::migration {

bool has_blockers(const findings& all) noexcept {
  return std::ranges::any_of(all, [](const finding& f) { return f.level == severity::blocker; });
}

std::string describe_finding(const finding& f) {
  if (f.fix.empty()) return f.message;
  return f.message + (f.message.ends_with('.') ? " Fix: " : ". Fix: ") + f.fix;
}

}  // namespace jackdaw::migration
