// What an import, an export or a check of a running Kafka cluster cannot carry over.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace jackdaw::migration {

enum class severity : std::uint8_t {
  warning,  // the migration proceeds without it
  blocker,  // the migration is rejected
};

struct finding {
  severity level = severity::warning;
  std::string code;  // a stable identifier for scripts, such as "remote_segments"
  std::string message;
  std::string fix;
};

using findings = std::vector<finding>;

bool has_blockers(const findings& all) noexcept;
// The message and the fix, as one line for the server log.
std::string describe_finding(const finding& f);

}  // namespace jackdaw::migration
