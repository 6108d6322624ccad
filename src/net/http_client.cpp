#include "jackdaw/net/http_client.hpp"

#include <openssl/evp.h>

#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/read.hpp>
#include <boost/beast/http/string_body.hpp>
#include <boost/beast/http/write.hpp>
#include <charconv>
#include <optional>

#include "jackdaw/net/tls.hpp"
#include "web_stream.hpp"

namespace jackdaw::net {
namespace {

namespace beast_http = boost::beast::http;

// Nothing: there is a '%' without two digits behind it.
std::optional<std::string> without_escapes(std::string_view text) {
  std::string plain;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] != '%') {
      plain += text[i];
      continue;
    }
    const std::string_view digits = text.substr(i + 1, 2);
    unsigned char byte = 0;
    const auto read = std::from_chars(digits.data(), digits.data() + digits.size(), byte, 16);
    if (digits.size() != 2 || read.ptr != digits.data() + 2) return std::nullopt;
    plain += static_cast<char>(byte);
    i += 2;
  }
  return plain;
}

std::string basic_authorization(const std::string& login) {
  std::string text(4 * ((login.size() + 2) / 3) + 1, '\0');  // and OpenSSL's own end of it
  const int size =
      EVP_EncodeBlock(reinterpret_cast<unsigned char*>(text.data()),
                      reinterpret_cast<const unsigned char*>(login.data()), static_cast<int>(login.size()));
  text.resize(static_cast<std::size_t>(size));
  return "Basic " + text;
}

std::string host_header(const web_address& server) {
  const bool is_ipv6 = server.host.find(':') != std::string::npos;
  return (is_ipv6 ? '[' + server.host + ']' : server.host) + ':' + server.port;
}

beast_http::request<beast_http::string_body> written(const http_question& question, const web_address& server) {
  beast_http::request<beast_http::string_body> out;
  out.method_string(question.method);
  out.target(question.target);
  out.set(beast_http::field::host, host_header(server));
  out.set(beast_http::field::user_agent, "jackdaw");
  if (!server.login.empty()) out.set(beast_http::field::authorization, basic_authorization(server.login));
  for (const auto& [name, value] : question.headers) out.set(name, value);
  out.body() = question.body;
  out.prepare_payload();
  return out;
}

}  // namespace

result<web_address> parse_web_address(std::string_view url) {
  web_address out;
  out.is_secure = url.starts_with("https://");
  if (!out.is_secure && !url.starts_with("http://"))
    return fail(errc::invalid_argument, "the URL must start with http:// or https://");
  url.remove_prefix(url.find("://") + 3);
  const auto path = std::min(url.find_first_of("/?"), url.size());
  if (path != url.size()) out.path = (url[path] == '?' ? "/" : "") + std::string(url.substr(path));
  std::string_view place = url.substr(0, path);
  if (const auto at = place.rfind('@'); at != std::string_view::npos) {
    auto login = without_escapes(place.substr(0, at));
    if (!login) return fail(errc::invalid_argument, "a % in the URL's user name or password must be encoded as %25");
    out.login = std::move(*login);
    place.remove_prefix(at + 1);
  }
  const auto colon = place.rfind(':');
  const bool has_port = colon != std::string_view::npos && place.find(']', colon) == std::string_view::npos;
  out.host = place.substr(0, has_port ? colon : place.size());
  out.port = has_port ? std::string(place.substr(colon + 1)) : out.is_secure ? "443" : "80";
  if (out.host.size() > 1 && out.host.front() == '[') out.host = out.host.substr(1, out.host.size() - 2);
  if (out.host.empty()) return fail(errc::invalid_argument, "the URL has no host");
  return out;
}

class http_client::connection {
 public:
  explicit connection(std::unique_ptr<web_stream> stream) noexcept : stream_(std::move(stream)) {}

  // Whether another question may follow on it.
  bool is_open() const noexcept { return stays_open_ && !stream_->is_over(); }

  result<http_answer> exchange(const http_question& question, const web_address& server, std::size_t body_bytes_max) {
    stays_open_ = false;
    boost::system::error_code wrong;
    const auto request = written(question, server);
    beast_http::write(*stream_, request, wrong);
    if (wrong) return failed(server, wrong);
    beast_http::response_parser<beast_http::string_body> parser;
    parser.body_limit(body_bytes_max);
    parser.skip(question.method == "HEAD");
    beast_http::read(*stream_, unread_, parser, wrong);
    if (wrong == beast_http::error::body_limit)
      return fail(errc::too_large, server.host + ": the response exceeds " + std::to_string(body_bytes_max) + " bytes");
    if (wrong) return failed(server, wrong);
    stays_open_ = parser.keep_alive();
    return http_answer{static_cast<int>(parser.get().result_int()), std::move(parser.get().body()),
                       std::string(parser.get()[beast_http::field::location])};
  }

 private:
  error failed(const web_address& server, const boost::system::error_code& wrong) const {
    const std::string prefix = server.host + ':' + server.port + ": ";
    if (!stream_->reason().empty()) return fail(errc::unreachable, prefix + stream_->reason());
    if (wrong == beast_http::error::end_of_stream || wrong == beast_http::error::partial_message)
      return fail(errc::unreachable, prefix + "the response is truncated");
    const bool is_no_http = wrong.category() == beast_http::make_error_code(beast_http::error::bad_version).category();
    return is_no_http ? fail(errc::corrupt, prefix + "invalid HTTP response (" + wrong.message() + ")")
                      : fail(errc::unreachable, prefix + wrong.message());
  }

  std::unique_ptr<web_stream> stream_;
  boost::beast::flat_buffer unread_;
  bool stays_open_ = true;
};

http_client::http_client(web_address server, http_client_options options)
    : server_(std::move(server)), options_(std::move(options)) {}
http_client::~http_client() = default;
http_client::http_client(http_client&&) noexcept = default;
http_client& http_client::operator=(http_client&&) noexcept = default;

result<http_answer> http_client::ask(const http_question& question) {
  if (server_.is_secure && !options_.tls) {
    auto trusting = tls_context::for_client({});
    if (!trusting) return trusting.error();
    options_.tls = std::move(*trusting);
  }
  if (!connection_ || !connection_->is_open()) {
    auto stream =
        web_stream::connect(server_.host, server_.port, server_.is_secure ? options_.tls : nullptr, options_.patience);
    if (!stream) return stream.error();
    connection_ = std::make_unique<connection>(std::move(*stream));
  }
  return connection_->exchange(question, server_, options_.body_bytes_max);
}

}  // namespace jackdaw::net
