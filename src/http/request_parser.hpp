// One request out of the bytes of a connection, however they are cut, by Beast's parser.
#pragma once

#include <boost/beast/http/basic_parser.hpp>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "jackdaw/http/message.hpp"
#include "jackdaw/http/server.hpp"

namespace jackdaw::http {

// What the first line and the headers say, as they were sent.
struct request_head {
  std::string method;
  std::string target;
  int version = 11;     // 10: HTTP/1.0
  header_list headers;  // names in lower case
};

// What a request is refused for before anybody looks at what it wants.
struct parse_failure {
  int status = 400;
  std::string message;
};

// Parses one request; for the next there is another parser.
class request_parser final : private boost::beast::http::basic_parser<true> {
 public:
  explicit request_parser(const connection_limits& limits);

  enum class progress { needs_more, has_head, done, failed };
  // Goes on with what was received and takes off what it used. After the head it stops once, so that the body of a
  // request that nobody wants isn't asked for.
  progress parse(std::string& received);

  request_head& head() noexcept { return head_; }
  std::string& body() noexcept { return body_; }
  const parse_failure& failure() const noexcept { return failure_; }
  bool expects_body() const { return !is_done(); }  // once the head is there
  bool wants_to_stay() const { return keep_alive(); }

 private:
  using error_code = boost::system::error_code;
  using text_view = boost::beast::string_view;

  progress parse_elements(std::string_view& unread);
  // A head, a chunk, what there is of a body. Nothing: it got on.
  std::optional<progress> parse_element(std::string_view& unread);
  progress fail_with(const error_code& why);
  progress fail_with(int status, std::string message);

  void on_request_impl(boost::beast::http::verb, text_view method, text_view target, int version,
                       error_code& wrong) override;
  void on_response_impl(int, text_view, int, error_code&) override {}
  void on_field_impl(boost::beast::http::field, text_view name, text_view value, error_code& wrong) override;
  void on_header_impl(error_code& wrong) override { wrong = {}; }
  void on_body_init_impl(const boost::optional<std::uint64_t>&, error_code& wrong) override { wrong = {}; }
  std::size_t on_body_impl(text_view part, error_code& wrong) override;
  void on_chunk_header_impl(std::uint64_t, text_view, error_code& wrong) override { wrong = {}; }
  std::size_t on_chunk_body_impl(std::uint64_t, text_view part, error_code& wrong) override {
    return on_body_impl(part, wrong);
  }
  void on_finish_impl(error_code& wrong) override { wrong = {}; }

  const connection_limits& limits_;
  request_head head_;
  std::string body_;
  parse_failure failure_;
  std::size_t head_bytes_ = 0;
  bool has_reported_head_ = false;
};

}  // namespace jackdaw::http
