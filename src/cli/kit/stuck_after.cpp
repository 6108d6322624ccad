#include "stuck_after.hpp"

#include "failure.hpp"
#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/statistics.hpp"

namespace jackdaw::cli {

void declare_stuck_after(command verb, std::string& text) {
  verb.add_option("--stuck-after", text,
                  "A group is stuck if records wait this long at an unchanged committed offset (default: 2m)");
}

std::chrono::seconds parse_stuck_after(const std::string& text) {
  if (text.empty()) return statistics_query{}.stuck_after;
  const std::chrono::milliseconds time(need(parse_duration_ms(text)));
  if (time < std::chrono::seconds(1) || time > std::chrono::hours(24))
    throw usage("invalid value '" + text + "' for --stuck-after: expected a duration from 1s to 1d");
  return std::chrono::ceil<std::chrono::seconds>(time);
}

}  // namespace jackdaw::cli
