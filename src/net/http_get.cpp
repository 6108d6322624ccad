#include "jackdaw/net/http_get.hpp"

#include "jackdaw/disk/whole_file.hpp"
#include "jackdaw/net/url_text.hpp"

namespace jackdaw::net {

namespace {

constexpr int redirections_max = 5;

// Where a redirection leads. What was asked for by https is never fetched without it.
result<web_address> redirected(web_address from, const std::string& location) {
  const auto scheme_end = location.find("://");
  const bool has_scheme = scheme_end != std::string::npos && scheme_end == location.find_first_of(":/?#");
  if (!has_scheme && !location.starts_with("//")) {
    auto path = resolve_relative(from.path, location);
    if (!path) return fail(errc::invalid_argument, from.host + " redirects to an invalid URL");
    from.path = std::move(*path);
    return from;
  }
  const std::string own_scheme = from.is_secure ? "https:" : "http:";
  auto to = parse_web_address(has_scheme ? location : own_scheme + location);
  if (to) to->path = escape_invalid_bytes(to->path.substr(0, to->path.find('#')));
  if (to && from.is_secure && !to->is_secure)
    return fail(errc::invalid_argument, from.host + " redirects to a non-HTTPS URL");
  return to;
}

}  // namespace

result<std::string> http_get(const std::string& url, const http_get_options& options) {
  constexpr std::string_view local = "file://";
  if (url.starts_with(local)) return disk::whole_file(url.substr(local.size()));
  auto address = parse_web_address(url);
  if (!address) return fail(errc::invalid_argument, address.error().detail + "; file:// URLs are also supported");
  for (int redirections = 0; address; ++redirections) {
    const http_question question{.target = address->path, .headers = {{"Accept", "application/json, */*"}}};
    auto answer = http_client(*address, options).ask(question);
    if (!answer) return answer.error();
    if (answer->status == 200) return std::move(answer->body);
    const auto location = answer->header("Location");
    if (answer->status / 100 != 3 || location.empty() || redirections == redirections_max)
      return fail(errc::not_found, address->host + " returned HTTP status " + std::to_string(answer->status));
    address = redirected(std::move(*address), location);
  }
  return address.error();
}

}  // namespace jackdaw::net
