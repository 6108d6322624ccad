// Makes messages safe for one line of the log, whatever texts of clients are in them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include "jackdaw/events/event.hpp"

namespace jackdaw::app {

enum class log_format : std::uint8_t { text, json };

// Longer messages are cut, and say so: client ids, user names and tokens may have any length.
inline constexpr std::size_t log_message_bytes_max = 8192;

// Appends `message` so that it stays on one line and moves no terminal's cursor: control characters and Unicode's line
// ends as \u000a, bytes that are no UTF-8 as U+FFFD. For JSON, quotes and backslashes are escaped, too.
void append_message(std::string& out, std::string_view message, log_format format);

// The same in quotes.
void append_json_string(std::string& out, std::string_view text);
// The value of a JSON line's "message", followed by the event's type and fields as further members.
std::string event_as_json(const events::event& e);

}  // namespace jackdaw::app
