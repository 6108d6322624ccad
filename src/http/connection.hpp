// One client's connection: reads a request, has it answered, and begins anew. What is sent ahead waits in the buffer,
// so answers leave in the order of their requests.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "answer_inbox.hpp"
#include "answer_text.hpp"
#include "asio_types.hpp"
#include "head_check.hpp"
#include "jackdaw/net/idle_list.hpp"
#include "request_parser.hpp"
#include "transport.hpp"

namespace jackdaw::http {

class connection_table;

// What connections know of the listener that they came to.
struct listener_rules {
  std::string name;
  handler answer;
  browser_rules browsers;
  std::shared_ptr<const net::tls_context> tls;
  void (*finish)(response&) = nullptr;
  std::vector<truststore> truststores = {};
  std::function<void(const denial&)> on_denial = {};
};

// greeting -> idle -> reading (-> inviting -> reading) -> answering -> sending -> idle
//                     reading -> sending: a refusal      sending -> ending -> closed: the last answer
// From anywhere to closed, when the client is gone, late or gives way. Lives on the server's thread. What is under way
// in Asio shares it, since it ends after the connection is closed.
class connection : public std::enable_shared_from_this<connection>, public net::idle_hook {
 public:
  // Table and rules outlive it.
  connection(connection_table& table, std::uint64_t id, std::unique_ptr<transport> stream, const listener_rules& rules);

  void start();
  // A handler's; of no use when the connection has gone on to something else.
  void take_answer(std::uint64_t request_number, response answer);
  // The server stops: closes unless somebody waits for an answer, and then after it.
  void part();
  void close();

  std::uint64_t id() const noexcept { return id_; }
  bool is_uploading_since(std::chrono::steady_clock::time_point when) const noexcept {
    return phase_ == phase::reading && body_bytes_ != 0 && head_read_at_ <= when;
  }
  // Whether its client hasn't taken a large answer that was there by this time.
  bool holds_answer_since(std::chrono::steady_clock::time_point when) const noexcept {
    return answer_bytes_ != 0 && answered_at_ <= when;
  }

 private:
  enum class phase : std::uint8_t { greeting, idle, reading, inviting, answering, sending, ending, closed };

  void on_greeted(boost::system::error_code wrong);
  void await_request(duration patience);
  void read_some();
  void take_bytes(boost::system::error_code wrong, std::size_t count);
  void parse_request();
  bool hold_body(std::size_t bytes);
  void let_go_of_body();
  void take_head();
  void report_denial(std::string untrusted_subject, std::string reason) const;
  void invite_body();
  bool unpack_body();
  void ask_handler();
  void hold_answer(response answer);
  void send_answer(response answer, bool stays_open);
  bool hold_outgoing();
  void let_go_of_outgoing();
  void on_sent(boost::system::error_code wrong);
  void end_politely();
  void wait_for_end();
  void set_deadline(duration patience);
  void on_deadline();

  connection_table& table_;
  const std::uint64_t id_;
  const std::unique_ptr<transport> stream_;
  const listener_rules& rules_;
  asio_timer deadline_;
  std::string peer_address_;
  std::string certificate_subject_;

  phase phase_ = phase::greeting;
  std::array<char, 16 * 1024> room_;  // for one read
  std::string received_;              // and not parsed yet

  // Of the request that is being read or answered.
  std::uint64_t request_number_ = 0;
  std::optional<request_parser> parser_;
  std::size_t body_bytes_ = 0;  // that the table counts
  checked_head head_;
  std::chrono::steady_clock::time_point head_read_at_;
  std::chrono::steady_clock::time_point requested_at_;
  answer_text outgoing_;
  std::shared_ptr<void> outgoing_lease_;
  std::size_t answer_bytes_ = 0;  // that the table counts
  std::chrono::steady_clock::time_point answered_at_;
  bool stays_open_ = false;
};

}  // namespace jackdaw::http
