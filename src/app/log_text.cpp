#include "log_text.hpp"

#include <fmt/format.h>

#include "jackdaw/base/utf8.hpp"

namespace jackdaw::app {

void append_message(std::string& out, std::string_view message, log_format format) {
  const auto quotes = format == log_format::json ? quote_escaping::on : quote_escaping::off;
  const auto omitted = message.size() - append_escaped(out, message, quotes, log_message_bytes_max);
  if (omitted != 0) out += fmt::format("... ({} of {} bytes omitted)", omitted, message.size());
}

void append_json_string(std::string& out, std::string_view text) {
  out += '"';
  append_message(out, text, log_format::json);
  out += '"';
}

std::string event_as_json(const events::event& e) {
  std::string out;
  append_json_string(out, to_string(e));
  out += R"(,"event":)";
  append_json_string(out, info_of(e.type).name);
  for (const auto& f : e.fields) {
    out += ',';
    append_json_string(out, f.key);
    out += ':';
    if (const auto* text = std::get_if<std::string>(&f.value)) {
      append_json_string(out, *text);
    } else {
      out += std::to_string(std::get<std::int64_t>(f.value));
    }
  }
  return out;
}

}  // namespace jackdaw::app
