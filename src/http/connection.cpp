#include "connection.hpp"

#include <cstring>
#include <string_view>
#include <utility>

#include "connection_table.hpp"
#include "jackdaw/net/ip_address.hpp"
#include "jackdaw/net/log.hpp"

namespace jackdaw::http {
namespace {

std::string text_of(const boost::asio::ip::tcp::endpoint& at) {
  sockaddr_storage storage{};
  std::memcpy(&storage, at.data(), at.size());
  return net::endpoint_text(storage);
}

}  // namespace

connection::connection(connection_table& table, std::uint64_t id, std::unique_ptr<transport> stream,
                       const listener_rules& rules)
    : table_(table), id_(id), stream_(std::move(stream)), rules_(rules), deadline_(stream_->socket().get_executor()) {}

void connection::start() {
  boost::system::error_code wrong;
  stream_->socket().set_option(boost::asio::ip::tcp::no_delay(true), wrong);
  const auto peer = stream_->socket().remote_endpoint(wrong);
  if (wrong) return close();
  peer_address_ = text_of(peer);
  set_deadline(table_.limits().header_time);
  stream_->greet([self = shared_from_this()](auto failure, auto) { self->on_greeted(failure); });
}

void connection::on_greeted(boost::system::error_code wrong) {
  if (phase_ == phase::closed) return;
  if (wrong) {
    if (auto subject = stream_->untrusted_subject())
      report_denial(std::move(*subject), "the client certificate is not trusted");
    return close();
  }
  certificate_subject_ = stream_->peer_subject();
  await_request(table_.limits().header_time);
}

void connection::report_denial(std::string untrusted_subject, std::string reason) const {
  if (rules_.on_denial) rules_.on_denial({peer_address_, std::move(untrusted_subject), std::move(reason)});
}

void connection::await_request(duration patience) {
  phase_ = phase::idle;
  ++request_number_;
  parser_.emplace(table_.limits());
  head_ = {};
  table_.wait_for_client(*this);
  set_deadline(patience);
  if (received_.empty()) return read_some();
  parse_request();
}

void connection::read_some() {
  stream_->read(boost::asio::buffer(room_),
                [self = shared_from_this()](auto wrong, auto count) { self->take_bytes(wrong, count); });
}

void connection::take_bytes(boost::system::error_code wrong, std::size_t count) {
  if (phase_ != phase::idle && phase_ != phase::reading) return;  // it was late, and is told so
  if (wrong) return close();
  received_.append(room_.data(), count);
  parse_request();
}

void connection::parse_request() {
  if (phase_ == phase::idle) {
    phase_ = phase::reading;
    table_.wait_for_client(*this);
    set_deadline(table_.limits().header_time);
  }
  const auto progress = parser_->parse(received_);
  if (!hold_body(parser_->body().size())) return;
  switch (progress) {
    case request_parser::progress::needs_more: return read_some();
    case request_parser::progress::has_head: return take_head();
    case request_parser::progress::done: return ask_handler();
    case request_parser::progress::failed:
      return send_answer(error_response(parser_->failure().status, parser_->failure().message), false);
  }
}

// False: it is refused.
bool connection::hold_body(std::size_t bytes) {
  if (bytes <= table_.limits().exempt_body_bytes) bytes = 0;
  if (table_.count_body(*this, bytes, std::exchange(body_bytes_, bytes))) return true;
  send_answer(
      error_response(table_.limits().busy_status, "Server busy: too much request data is in flight. Retry later"),
      false);
  return false;
}

void connection::let_go_of_body() { table_.forget_body(std::exchange(body_bytes_, 0)); }

void connection::take_head() {
  head_read_at_ = std::chrono::steady_clock::now();
  head_ = check_head(std::move(parser_->head()), rules_.browsers);
  const bool expects_body = parser_->expects_body();
  if (head_.answer && (head_.answer->status == 403 || head_.answer->status == 421))
    report_denial({}, "HTTP " + std::to_string(head_.answer->status));
  // After a refusal nobody knows what of the body still comes.
  if (head_.answer) return send_answer(std::move(*head_.answer), false);
  if (expects_body) set_deadline(table_.limits().body_time);
  if (expects_body && head_.awaits_continue && received_.empty()) return invite_body();
  parse_request();
}

void connection::invite_body() {
  static constexpr std::string_view invitation = "HTTP/1.1 100 Continue\r\n\r\n";
  phase_ = phase::inviting;
  stream_->write({boost::asio::buffer(invitation)}, [self = shared_from_this()](auto wrong, auto) {
    if (self->phase_ != phase::inviting) return;
    if (wrong) return self->close();
    self->phase_ = phase::reading;
    self->read_some();
  });
}

bool connection::unpack_body() {
  auto& body = head_.asked.body;
  if (!head_.has_packed_body || body.empty()) return true;
  auto unpacked = table_.packer().unpack(body, table_.limits().body_bytes_max);
  if (!unpacked) {
    const int status = unpacked.error().code == errc::too_large ? 413 : 400;
    send_answer(error_response(status, "Cannot decompress the request body: " + unpacked.error().detail),
                parser_->wants_to_stay());
    return false;
  }
  body = std::move(*unpacked);
  return hold_body(body.size());
}

void connection::ask_handler() {
  auto& asked = head_.asked;
  asked.body = std::move(parser_->body());
  if (!unpack_body()) return;
  asked.listener = rules_.name;
  asked.peer_address = peer_address_;
  asked.certificate_subject = certificate_subject_;
  auto trusted_by = stream_->verify_peer();
  if (!trusted_by) {
    report_denial(certificate_subject_, "the client certificate is no longer trusted");
    return send_answer(error_response(403, "Authentication failed: the client certificate is no longer trusted"),
                       false);
  }
  asked.certificate_trusted_by = std::move(*trusted_by);
  phase_ = phase::answering;
  table_.wait_for_handler(*this);
  deadline_.cancel();
  requested_at_ = std::chrono::steady_clock::now();
  const std::string what = asked.method + " " + asked.path;
  try {
    rules_.answer(std::move(asked), table_.responder_to({id_, request_number_}));
  } catch (const std::exception& unforeseen) {  // it dropped its responder, so the client hears of it, too
    net::log_of(net::log_component::http)
        .error("HTTP request failed (listener={} request={}): {}", rules_.name, what, unforeseen.what());
  }
}

void connection::take_answer(std::uint64_t request_number, response answer) {
  if (phase_ != phase::answering || request_number != request_number_) return;
  if (answer.held_for > duration::zero() && !table_.is_stopping()) return hold_answer(std::move(answer));
  send_answer(std::move(answer), parser_->wants_to_stay());
}

void connection::hold_answer(response answer) {
  deadline_.expires_at(requested_at_ + answer.held_for);
  answer.held_for = {};
  deadline_.async_wait([self = shared_from_this(), number = request_number_, answer = std::move(answer)](
                           boost::system::error_code) mutable { self->take_answer(number, std::move(answer)); });
}

void connection::send_answer(response answer, bool stays_open) {
  phase_ = phase::sending;
  table_.wait_for_client(*this);
  let_go_of_body();
  stays_open_ = stays_open && !table_.is_stopping();
  set_deadline(table_.limits().send_time);
  const auto now = std::chrono::system_clock::now();
  if (rules_.finish != nullptr) rules_.finish(answer);
  outgoing_lease_ = std::move(answer.lease);
  outgoing_ = write_answer(std::move(answer), head_.terms, stays_open_, now, table_.packer());
  if (!hold_outgoing()) {
    auto refusal = error_response(503, "Server busy: too much response data is waiting for other clients. Retry later");
    let_go_of_outgoing();
    if (rules_.finish != nullptr) rules_.finish(refusal);
    outgoing_ = write_answer(std::move(refusal), head_.terms, stays_open_, now, table_.packer());
  }
  stream_->write({boost::asio::buffer(outgoing_.head), boost::asio::buffer(outgoing_.body)},
                 [self = shared_from_this()](auto wrong, auto) { self->on_sent(wrong); });
}

// False: there is no room for the answer.
bool connection::hold_outgoing() {
  constexpr std::size_t small_bytes = 64 * 1024;  // the limit of connections bounds those
  if (outgoing_.body.size() <= small_bytes) return true;
  if (!table_.count_answer(outgoing_.body.size())) return false;
  answer_bytes_ = outgoing_.body.size();
  answered_at_ = std::chrono::steady_clock::now();
  return true;
}

void connection::let_go_of_outgoing() {
  std::string().swap(outgoing_.body);  // assigning a short text would keep the long one's memory
  outgoing_lease_.reset();
  table_.forget_answer(std::exchange(answer_bytes_, 0));
}

void connection::on_sent(boost::system::error_code wrong) {
  if (phase_ != phase::sending) return;
  if (wrong) return close();
  let_go_of_outgoing();
  if (stays_open_ && !table_.is_stopping()) return await_request(table_.limits().idle_time);
  end_politely();
}

// To close while the client still sends would reset the connection, and the answer might be lost with it (RFC 9112,
// 9.6): so it hears that this was all, and what it still sends is thrown away.
void connection::end_politely() {
  phase_ = phase::ending;
  received_ = {};
  parser_.reset();
  table_.wait_for_client(*this);
  set_deadline(table_.limits().farewell_time);
  stream_->say_goodbye([self = shared_from_this()](auto, auto) {
    if (self->phase_ != phase::ending) return;
    boost::system::error_code wrong;
    self->stream_->socket().shutdown(asio_socket::shutdown_send, wrong);
    self->wait_for_end();
  });
}

void connection::wait_for_end() {
  stream_->socket().async_read_some(boost::asio::buffer(room_), [self = shared_from_this()](auto wrong, auto) {
    if (self->phase_ != phase::ending) return;
    if (wrong) return self->close();
    self->wait_for_end();
  });
}

void connection::part() {
  if (phase_ != phase::answering && phase_ != phase::sending && phase_ != phase::ending) close();
}

void connection::close() {
  if (phase_ == phase::closed) return;
  const auto self = shared_from_this();  // the table lets go of it
  phase_ = phase::closed;
  let_go_of_body();
  table_.forget_answer(std::exchange(answer_bytes_, 0));
  deadline_.cancel();
  boost::system::error_code wrong;
  stream_->socket().close(wrong);
  table_.remove(*this);
}

void connection::set_deadline(duration patience) {
  deadline_.expires_after(patience);
  deadline_.async_wait([self = shared_from_this()](boost::system::error_code wrong) {
    // One that was due already when it was put off comes all the same.
    if (!wrong && self->deadline_.expiry() <= std::chrono::steady_clock::now()) self->on_deadline();
  });
}

void connection::on_deadline() {
  if (phase_ == phase::answering || phase_ == phase::closed) return;
  if (phase_ != phase::reading) return close();
  // The read that is under way would take the client's end from whoever waits for it then.
  boost::system::error_code wrong;
  stream_->socket().cancel(wrong);
  send_answer(error_response(408, "Timed out waiting for the request"), false);
}

}  // namespace jackdaw::http
