#include "jackdaw/net/url_text.hpp"

#include <fmt/format.h>

#include <boost/url/parse.hpp>
#include <boost/url/rfc/pchars.hpp>
#include <boost/url/url.hpp>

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
  const auto base_text = "http://host" + escape_invalid_bytes(path_and_query);
  const auto reference_text = escape_invalid_bytes(reference.substr(0, reference.find('#')));
  const auto base = boost::urls::parse_uri(base_text);
  const auto relative = boost::urls::parse_relative_ref(reference_text);
  boost::urls::url resolved;
  if (!base || !relative || !boost::urls::resolve(*base, *relative, resolved)) return std::nullopt;
  return std::string(resolved.encoded_target());
}

}  // namespace jackdaw::net
