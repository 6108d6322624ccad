// Requests to one web server, one at a time, over a connection that stays open between them.
#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <functional>
#include <optional>
#include "jackdaw/base/bytes.hpp"
#include "jackdaw/base/result.hpp"
#include "jackdaw/base/time.hpp"

namespace jackdaw::net {

class cancellation;
class http_connection;
class tls_context;

// What a URL says: https://user:password@host:port/path.
struct web_address {
  bool is_secure = false;
  std::string host;
  std::string port;
  std::string path = "/";  // with the query, if there is one
  std::string login = {};  // "user:password"; empty: none
  bool is_port_explicit = false;
};

std::string host_and_port(const web_address& server);
// The same without a default port (RFC 9112, 3.2).
std::string authority_of(const web_address& server);

// errc::invalid_argument unless `url` begins with http:// or https:// and names a host. Errors don't tell the password.
result<web_address> parse_web_address(std::string_view url);

// HTTPS_PROXY and NO_PROXY. The proxy tunnels connections with CONNECT.
struct proxy_settings {
  std::string url = {};
  std::string no_proxy = {};

  static proxy_settings of(const std::vector<std::pair<std::string, std::string>>& environment);
  static const proxy_settings& of_process();

  // Nothing for an invalid URL. Nothing for plain HTTP either, so requests to a metadata service are always direct.
  std::optional<web_address> address_for(const web_address& server) const;
  // Fails if the URL is invalid and would apply to `server`.
  result<void> check(const web_address& server) const;
};

struct http_client_options {
  duration patience = std::chrono::seconds(10);  // for each wait: to connect, to send, to receive
  std::size_t body_bytes_max = 1024 * 1024;      // a larger answer is an error
  std::shared_ptr<const tls_context> tls = {};   // for https; null: the authorities that the system trusts
  // If set, all waits of a request together are limited to `patience` plus its transfer time at this rate.
  std::size_t bytes_per_second_min = 0;
  std::shared_ptr<const cancellation> cancel = {};
  proxy_settings proxy = proxy_settings::of_process();
};

using http_headers = std::vector<std::pair<std::string, std::string>>;
// Fills all of `into` with the body's bytes at `position`.
using http_body_source = std::function<result<void>(mutable_bytes into, std::uint64_t position)>;
using http_body_sink = std::function<result<void>(bytes_view)>;

struct http_answer {
  int status = 0;
  std::string body;
  http_headers headers = {};

  // Empty if it is absent. The name is case-insensitive.
  std::string header(std::string_view name) const;
};

// An error from a callback aborts the request and is returned unchanged.
struct http_question {
  std::string method = "GET";
  std::string target = "/";  // path and query, encoded
  http_headers headers = {};
  std::string body = {};
  http_body_source source = {};  // streams `source_bytes` instead of `body`
  std::uint64_t source_bytes = 0;
  // Receives the response without its body. If it returns a sink, the body is streamed there without a size limit.
  std::function<result<http_body_sink>(const http_answer&)> choose_sink = {};
};

// Used by one thread at a time.
class http_client {
 public:
  // The address's path isn't used: each question has its own.
  http_client(web_address server, http_client_options options);
  ~http_client();
  http_client(http_client&&) noexcept;
  http_client& operator=(http_client&&) noexcept;

  // Waits: not on a shard. Whatever the status, it is an answer, and redirections aren't followed. errc::unreachable:
  // nobody answers, or not to the end; errc::corrupt: what comes isn't HTTP; errc::too_large.
  result<http_answer> ask(const http_question& question);

  const web_address& server() const noexcept { return server_; }

 private:
  result<void> connect();

  web_address server_;
  http_client_options options_;
  std::unique_ptr<http_connection> connection_;
};

}  // namespace jackdaw::net
