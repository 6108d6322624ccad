#include "jackdaw/net/url_text.hpp"

#include <fmt/format.h>

#include <boost/algorithm/string/replace.hpp>
#include <boost/url/parse.hpp>
#include <boost/url/rfc/pchars.hpp>
#include <boost/url/url.hpp>

#include "jackdaw/base/url_secrets.hpp"

namespace jackdaw::net {

std::string escape_invalid_bytes(std::string_view path_and_query) {
  constexpr auto valid = boost::urls::pchars + "/?%";
  std::string escaped;
  for (const char c : path_and_query) {
    if (valid(c)) {
      escaped += c;
    } else {
      escaped += fmt::format("%{:02X}", static_cast<unsigned char>(c));
    }
  }
  return escaped;
}

std::optional<std::string> percent_decode(std::string_view text) {
  const auto encoded = boost::urls::make_pct_string_view(text);
  if (!encoded) return std::nullopt;
  return encoded->decode({});
}

std::optional<std::string> resolve_relative(std::string_view path_and_query, std::string_view reference) {
  // Boost 1.81 would decode reserved characters such as %2F, so the escapes are themselves escaped meanwhile.
  const auto protect = [](std::string_view text) {
    return boost::algorithm::replace_all_copy(escape_invalid_bytes(text), "%", "%25");
  };
  const auto base_text = "http://host" + protect(path_and_query);
  auto reference_text = protect(reference.substr(0, reference.find('#')));
  // A colon in the first segment would be read as the end of a scheme.
  if (reference_text.find(':') < reference_text.find_first_of("/?")) reference_text.insert(0, "./");
  const auto base = boost::urls::parse_uri(base_text);
  const auto relative = boost::urls::parse_relative_ref(reference_text);
  boost::urls::url resolved;
  if (!base || !relative || !boost::urls::resolve(*base, *relative, resolved)) return std::nullopt;
  return percent_decode(std::string(resolved.encoded_target()));
}

std::string redact_user_info(std::string url) { return hide_url_secrets(std::move(url)); }

}  // namespace jackdaw::net
