#include "request_parser.hpp"

#include <boost/asio/buffer.hpp>
#include <boost/beast/http/error.hpp>
#include <limits>

#include "text.hpp"

namespace jackdaw::http {
namespace {

// The end of a chunked body, "0\r\n\r\n": as long as one is awaited, at least so much is still to come.
constexpr std::size_t last_chunk_bytes = 5;

}  // namespace

request_parser::request_parser(const connection_limits& limits) : limits_(limits) {
  header_limit(static_cast<std::uint32_t>(
      std::min<std::size_t>(limits.header_bytes_max, std::numeric_limits<std::uint32_t>::max())));
  body_limit(limits.body_bytes_max);
}

request_parser::progress request_parser::parse(std::string& received) {
  std::string_view unread(received);
  const auto stopped = parse_elements(unread);
  received.erase(0, received.size() - unread.size());
  return stopped;
}

request_parser::progress request_parser::parse_elements(std::string_view& unread) {
  while (true) {
    if (is_header_done() && !has_reported_head_) {
      has_reported_head_ = true;
      return progress::has_head;
    }
    if (is_done()) return progress::done;
    // Beast's parser asserts that it is given all of the last chunk, unless it saw a part before.
    const std::size_t needed = is_header_done() && chunked() ? last_chunk_bytes : 1;
    if (unread.size() < needed) return progress::needs_more;
    if (const auto stopped = parse_element(unread)) return *stopped;
  }
}

std::optional<request_parser::progress> request_parser::parse_element(std::string_view& unread) {
  error_code wrong;
  const bool was_in_head = !is_header_done();
  const auto used = put(boost::asio::const_buffer(unread.data(), unread.size()), wrong);
  unread.remove_prefix(used);
  if (was_in_head) head_bytes_ += used;
  const bool needs_more = wrong == boost::beast::http::error::need_more;
  // Beast's own limit begins anew with each call. Sizes of chunks and trailers have the same here.
  const auto unfinished = (was_in_head ? head_bytes_ : 0) + (needs_more ? unread.size() : 0);
  if (unfinished > limits_.header_bytes_max) return fail_with(boost::beast::http::error::header_limit);
  if (needs_more) return progress::needs_more;
  if (wrong) return fail_with(wrong);
  return std::nullopt;
}

request_parser::progress request_parser::fail_with(const error_code& why) {
  using boost::beast::http::error;
  if (why == error::header_limit)
    return fail_with(431, "Request headers exceed the limit of " + std::to_string(limits_.header_bytes_max) + " bytes");
  if (why == error::body_limit)
    return fail_with(413, "Request body exceeds the limit of " + std::to_string(limits_.body_bytes_max) + " bytes");
  if (why == error::bad_version) return fail_with(505, "Unsupported HTTP version: use HTTP/1.0 or HTTP/1.1");
  return fail_with(400, "Malformed HTTP request: " + why.message());
}

request_parser::progress request_parser::fail_with(int status, std::string message) {
  failure_ = {status, std::move(message)};
  return progress::failed;
}

void request_parser::on_request_impl(boost::beast::http::verb, text_view method, text_view target, int version,
                                     error_code& wrong) {
  wrong = {};
  head_.method.assign(method.data(), method.size());
  head_.target.assign(target.data(), target.size());
  head_.version = version;
}

void request_parser::on_field_impl(boost::beast::http::field, text_view name, text_view value, error_code& wrong) {
  wrong = {};
  if (has_reported_head_) return;  // a trailer after a chunked body: nobody checked it
  std::string key(name.data(), name.size());
  for (char& c : key) c = to_lower(c);
  head_.headers.emplace_back(std::move(key), std::string(value.data(), value.size()));
}

std::size_t request_parser::on_body_impl(text_view part, error_code& wrong) {
  wrong = {};
  body_.append(part.data(), part.size());
  return part.size();
}

}  // namespace jackdaw::http
