#include "jackdaw/http/message.hpp"

#include <algorithm>

#include "encoding.hpp"
#include "jackdaw/protocol/json_printer.hpp"
#include "text.hpp"

namespace jackdaw::http {

const std::string* request::header(std::string_view name) const noexcept {
  const auto found =
      std::find_if(headers.begin(), headers.end(), [name](const auto& entry) { return entry.first == name; });
  return found == headers.end() ? nullptr : &found->second;
}

response error_response(int status, std::string_view message) {
  protocol::json_printer out;
  out.begin_object();
  out.key("error_code");
  out.value(std::int32_t{status});
  out.key("message");
  out.value(message);
  out.end_object();
  return {.status = status, .body = out.text(), .error_message = std::string(message)};
}

bool takes_gzip(const request& asked) noexcept {
  const auto* accepted = asked.header("accept-encoding");
  return accepted != nullptr && accepts_gzip(*accepted);
}

std::string cookies_of(const request& asked) {
  std::string cookies;
  for (const auto& [name, value] : asked.headers) {
    if (name == "cookie") cookies.append(value).push_back(';');
  }
  return cookies;
}

std::string_view find_cookie(std::string_view cookies, std::string_view name) noexcept {
  while (!cookies.empty()) {
    auto cookie = trimmed(take_until(cookies, ';'));
    if (take_until(cookie, '=') == name) return cookie;
  }
  return {};
}

std::string gunzip(std::string_view compressed) { return *gzip().unpack(compressed, INT32_MAX); }

}  // namespace jackdaw::http
