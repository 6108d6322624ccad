#include "jackdaw/base/uri.hpp"

#include <boost/url/encode.hpp>
#include <boost/url/rfc/unreserved_chars.hpp>

namespace jackdaw {

std::string uri_encode(std::string_view text, std::string_view kept) {
  auto plain = boost::urls::unreserved_chars;
  for (const char c : kept) plain = plain + c;
  return boost::urls::encode(text, plain);
}

}  // namespace jackdaw
