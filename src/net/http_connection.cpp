#include "http_connection.hpp"

#include <boost/beast/http/read.hpp>
#include <boost/beast/http/write.hpp>

#include "jackdaw/base/base64.hpp"
#include "jackdaw/base/buffer.hpp"

namespace jackdaw::net {
namespace {

namespace beast_http = boost::beast::http;

// Few system calls, while the bytes still fit in the processor's cache.
constexpr std::uint64_t http_block_bytes = 256 * 1024;

std::string basic_authorization(const std::string& login) { return "Basic " + to_base64(login); }

beast_http::request<beast_http::string_body> written(const http_question& question, const web_address& server) {
  beast_http::request<beast_http::string_body> out;
  out.method_string(question.method);
  out.target(question.target);
  // Some identity providers build their issuer from this header, and it must equal the URL that the user has
  // configured.
  const bool names_port = server.is_port_explicit || question.method == "CONNECT";
  out.set(beast_http::field::host, names_port ? host_and_port(server) : authority_of(server));
  out.set(beast_http::field::user_agent, "jackdaw");
  if (!server.login.empty() && question.method != "CONNECT")
    out.set(beast_http::field::authorization, basic_authorization(server.login));
  for (const auto& [name, value] : question.headers) out.set(name, value);
  out.body() = question.body;
  out.prepare_payload();
  if (question.source) out.content_length(question.source_bytes);
  return out;
}

}  // namespace

result<void> http_connection::establish(const std::optional<web_address>& proxy,
                                        const std::shared_ptr<const tls_context>& tls) {
  if (proxy) {
    http_question request{.method = "CONNECT", .target = host_and_port(server_)};
    if (!proxy->login.empty()) request.headers.emplace_back("Proxy-Authorization", basic_authorization(proxy->login));
    const auto response = exchange(request, 0);
    if (!response || response->status / 100 != 2) {
      return fail(errc::unreachable, "proxy " + host_and_port(*proxy) + " did not connect to " +
                                         (response ? request.target + ": HTTP " + std::to_string(response->status)
                                                   : response.error().detail) +
                                         "; to connect directly, add the host to NO_PROXY");
    }
  }
  boost::system::error_code problem;
  if (server_.is_secure) stream_.start_tls(tls, server_.host, problem);
  return problem ? failed(problem) : result<void>();
}

bool http_connection::try_reuse(const wait_budget& budget) {
  stream_.set_budget(budget);
  return stays_open_ && unread_.size() == 0 && !stream_.is_over();
}

result<bool> http_connection::send(const http_question& request) {
  boost::system::error_code problem;
  const auto message = written(request, server_);
  beast_http::write(stream_, message, problem);
  buffer block(std::min(request.source_bytes, http_block_bytes));
  for (std::uint64_t position = 0; position < request.source_bytes && !problem; position += block.size()) {
    block.resize(std::min(request.source_bytes - position, http_block_bytes));
    if (auto filled = request.source(block.span(), position); !filled) return filled.error();
    boost::asio::const_buffer rest(block.data(), block.size());
    while (rest.size() != 0 && !problem) rest += stream_.write_some(rest, problem);
  }
  if (problem == boost::asio::error::timed_out) return failed(problem);
  return !problem;
}

result<http_answer> http_connection::exchange(const http_question& request, std::size_t body_bytes_max) {
  stays_open_ = false;
  const auto is_sent = send(request);
  if (!is_sent) return is_sent.error();
  response_parser parser;
  parser.body_limit(UINT64_MAX);
  parser.skip(request.method == "HEAD" || request.method == "CONNECT");
  boost::system::error_code problem;
  beast_http::read_header(stream_, unread_, parser, problem);
  if (problem) return failed(problem);
  http_answer response{static_cast<int>(parser.get().result_int()), {}};
  // A server can reject a request early, but it cannot have executed it.
  if (!*is_sent && response.status < 300)
    return fail(errc::unreachable, host_and_port(server_) + ": the server responded before the request was complete");
  for (const auto& field : parser.get()) response.headers.emplace_back(field.name_string(), field.value());

  auto sink = request.choose_sink ? request.choose_sink(response) : http_body_sink();
  if (!sink) return sink.error();
  if (!*sink) {
    *sink = [&](bytes_view part) -> result<void> {
      response.body += as_text(part);
      if (response.body.size() <= body_bytes_max) return {};
      return fail(errc::too_large,
                  server_.host + ": the response exceeds " + std::to_string(body_bytes_max) + " bytes");
    };
  }
  if (!parser.is_done()) {
    const auto size = parser.content_length();
    if (auto read = size ? read_sized_body(*size, *sink) : read_unsized_body(parser, *sink); !read) return read.error();
  }
  stays_open_ = *is_sent && response.status >= 200 && parser.keep_alive();
  return response;
}

// Bypasses the parser, which would copy every byte and read at most 64 KiB at a time.
result<void> http_connection::read_sized_body(std::uint64_t size, const http_body_sink& sink) {
  buffer block(std::min(size, http_block_bytes));
  boost::system::error_code problem;
  while (size != 0 && !problem) {
    const boost::asio::mutable_buffer space(block.data(), std::min(size, http_block_bytes));
    std::size_t filled = boost::asio::buffer_copy(space, unread_.data());
    unread_.consume(filled);
    while (filled < space.size() && !problem) filled += stream_.read_some(space + filled, problem);
    if (filled == 0) break;
    if (auto taken = sink(block.view().first(filled)); !taken) return taken;
    size -= filled;
  }
  if (problem == boost::asio::error::eof) problem = beast_http::error::partial_message;
  return problem ? failed(problem) : result<void>();
}

result<void> http_connection::read_unsized_body(response_parser& parser, const http_body_sink& sink) {
  unread_.reserve(64 * 1024);
  parser.eager(true);
  for (auto& part = parser.get().body(); !parser.is_done(); part.clear()) {
    boost::system::error_code problem;
    beast_http::read_some(stream_, unread_, parser, problem);
    if (problem) return failed(problem);
    if (part.empty()) continue;
    if (auto taken = sink(as_bytes(part)); !taken) return taken;
  }
  return {};
}

error http_connection::failed(const boost::system::error_code& cause) const {
  const std::string prefix = server_.host + ':' + server_.port + ": ";
  if (!stream_.reason().empty()) return fail(errc::unreachable, prefix + stream_.reason());
  if (cause == beast_http::error::end_of_stream || cause == beast_http::error::partial_message)
    return fail(errc::unreachable, prefix + "the response is truncated");
  const bool is_no_http = cause.category() == beast_http::make_error_code(beast_http::error::bad_version).category();
  return is_no_http ? fail(errc::corrupt, prefix + "invalid HTTP response (" + cause.message() + ")")
                    : fail(errc::unreachable, prefix + cause.message());
}

}  // namespace jackdaw::net
