#include "jackdaw/base/url_secrets.hpp"

#include <algorithm>
#include <array>

#include "jackdaw/base/text.hpp"

namespace jackdaw {
namespace {

constexpr std::string_view url_secret_mask = "***";

bool is_secret_parameter(std::string_view name) {
  constexpr std::array words{"pass", "pwd", "secret", "token", "key", "sig", "auth", "credential"};
  const auto lower = to_lower(name);
  return std::ranges::any_of(words, [&lower](const char* word) { return lower.find(word) != std::string::npos; });
}

void hide_user_info(std::string& url) {
  const auto scheme_end = url.find("://");
  const auto authority = scheme_end == std::string::npos ? 0 : scheme_end + 3;
  const auto at = url.rfind('@');  // a mistyped password can contain '/' or '?'
  // After a host without a port, an '@' can only belong to the path.
  if (at == std::string::npos || at < authority || url.find('/', authority) < url.find_first_of(":@", authority))
    return;
  url.replace(authority, at - authority, url_secret_mask);
}

void hide_secret_parameters(std::string& url) {
  for (auto start = url.find('?'); start != std::string::npos; start = url.find('&', start + 1)) {
    const auto end = std::min(url.find('&', start + 1), url.size());
    const auto equals = url.find('=', start);
    if (equals < end && is_secret_parameter(std::string_view(url).substr(start, equals - start)))
      url.replace(equals + 1, end - equals - 1, url_secret_mask);
  }
}

}  // namespace

std::string hide_url_secrets(std::string url) {
  hide_user_info(url);
  hide_secret_parameters(url);
  return url;
}

std::string hide_url_secrets_in_setting(std::string_view key, std::string value) {
  const bool is_url = key.ends_with(".url") || value.find("://") != std::string::npos;
  return is_url ? hide_url_secrets(std::move(value)) : std::move(value);
}

}  // namespace jackdaw
