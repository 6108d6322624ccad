// One connection of an http_client: writes requests and reads responses.
#pragma once

#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>
#include <string>

#include "jackdaw/net/http_client.hpp"
#include "web_stream.hpp"

namespace jackdaw::net {

class http_connection {
 public:
  http_connection(unique_fd socket, web_address server, const wait_budget& budget)
      : server_(std::move(server)), stream_(std::move(socket), budget) {}

  // Opens the proxy's tunnel and starts TLS, as far as the server needs them.
  result<void> establish(const std::optional<web_address>& proxy, const std::shared_ptr<const tls_context>& tls);
  // False if the connection cannot take another request.
  bool try_reuse(const wait_budget& budget);
  result<http_answer> exchange(const http_question& request, std::size_t body_bytes_max);

 private:
  using response_parser = boost::beast::http::response_parser<boost::beast::http::string_body>;

  // False if the server responded or disconnected before it had the whole request.
  result<bool> send(const http_question& request);
  result<void> read_sized_body(std::uint64_t size, const http_body_sink& sink);
  result<void> read_unsized_body(response_parser& parser, const http_body_sink& sink);
  error failed(const boost::system::error_code& cause) const;

  web_address server_;
  web_stream stream_;
  boost::beast::flat_buffer unread_;
  bool stays_open_ = false;
};

}  // namespace jackdaw::net
