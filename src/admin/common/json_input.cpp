#include "jackdaw/admin/json_input.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/json/parser.hpp>

#include "jackdaw/base/utf8.hpp"

namespace jackdaw::admin {
namespace {

error json_error_at(std::string_view text, std::size_t position, std::string_view reason) {
  constexpr std::size_t excerpt_bytes = 20;
  const auto before = text.substr(0, position);
  const auto line = before.substr(before.rfind('\n') + 1);
  const auto column = std::ranges::count_if(line, [](unsigned char byte) { return (byte & 0xc0U) != 0x80; }) + 1;
  const auto rest = text.substr(before.size());
  std::string excerpt;
  append_escaped(excerpt, rest.substr(0, rest.find('\n')), quote_escaping::off, excerpt_bytes);
  return fail(errc::invalid_argument,
              fmt::format("malformed JSON at line {}, column {}: {}{}", std::ranges::count(before, '\n') + 1, column,
                          reason, excerpt.empty() ? "" : " near '" + excerpt + "'"));
}

}  // namespace

result<boost::json::value> parse_first_json_value(std::string_view text, second_json_object second) {
  boost::json::parser parser;
  boost::system::error_code status;
  const auto consumed = parser.write_some(text.data(), text.size(), status);
  if (status == boost::json::error::incomplete) return json_error_at(text, text.size(), "unexpected end of file");
  if (status) return json_error_at(text, consumed, status.message());
  const auto next = text.find('{', consumed);
  if (second == second_json_object::reject && next != std::string_view::npos)
    return json_error_at(text, next, "unexpected second object");
  return parser.release();
}

}  // namespace jackdaw::admin
