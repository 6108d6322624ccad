#include "target.hpp"

#include <boost/url/parse.hpp>

#include "jackdaw/net/url_text.hpp"

namespace jackdaw::http {
namespace {

bool read_path_and_query(std::string_view text, request_target& out) {
  // Boost.URL drops a leading "/./" from the segments. They must agree with the path, so a placeholder comes first.
  constexpr std::string_view placeholder = "/_";
  const std::string escaped = std::string(placeholder) + net::escape_invalid_bytes(text);
  const auto url = boost::urls::parse_origin_form(escaped);
  if (!url) return false;
  out.path = url->path().substr(placeholder.size());
  if (out.path.empty()) out.path = "/";
  const auto segments = url->segments();
  out.segments.assign(std::next(segments.begin()), segments.end());
  if (!out.segments.empty() && out.segments.back().empty()) out.segments.pop_back();  // "/a/b/" is "/a/b"
  boost::urls::encoding_opts form;
  form.space_as_plus = true;
  for (const auto& param : url->encoded_params()) {
    if (!param.key.empty() || param.has_value) out.query.emplace_back(param.key.decode(form), param.value.decode(form));
  }
  return true;
}

}  // namespace

std::optional<request_target> parse_target(std::string_view text) {
  request_target out;
  if (text == "*") {  // OPTIONS asks it of the whole server
    out.path = text;
    return out;
  }
  if (text.starts_with("http://") || text.starts_with("https://")) {
    text.remove_prefix(text.find("://") + 3);
    out.host = text.substr(0, text.find_first_of("/?"));
    text.remove_prefix(out.host.size());
    if (out.host.empty()) return std::nullopt;
  } else if (!text.starts_with('/')) {
    return std::nullopt;
  }
  if (!read_path_and_query(text, out)) return std::nullopt;
  return out;
}

}  // namespace jackdaw::http
