// What time will do to a partition's log, told in words.
#pragma once

#include <string>
#include <string_view>

#include "jackdaw/protocol/json_printer.hpp"
#include "jackdaw/protocol/messages/log_outlook.hpp"

namespace jackdaw::admin {

// "3 d 4 h", "7 min 5 s", "870 ms": at most two units.
std::string format_long_duration(std::int64_t ms);
// Several lines: how large the log is, what is deleted when, what is compacted when, and what holds either back.
std::string tell(std::string_view partition, const protocol::log_outlook& o);
void print(protocol::json_printer& out, const protocol::log_outlook& o);

}  // namespace jackdaw::admin
