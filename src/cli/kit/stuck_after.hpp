// The option --stuck-after of the commands that report stuck groups.
#pragma once

#include <chrono>
#include <string>

#include "command_line.hpp"

namespace jackdaw::cli {

void declare_stuck_after(command verb, std::string& text);
// An empty text selects the console's default.
std::chrono::seconds parse_stuck_after(const std::string& text);

}  // namespace jackdaw::cli
