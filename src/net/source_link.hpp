// One connection to a broker of a cluster link's source. Everything that the source sends is untrusted.
#pragma once

#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "jackdaw/base/timer_queue.hpp"
#include "jackdaw/broker/source_connection.hpp"
#include "peer_connection.hpp"
#include "source_setup.hpp"

namespace jackdaw::net {

class peer_links;

// peer_connection does TCP, TLS and framing. SASL is done here, because its steps run on a worker.
// Pending work shares the ownership, so the user holds a source_handle.
class source_link final : public std::enable_shared_from_this<source_link>, peer_connection::user {
 public:
  using answer_function = broker::environment::answer_function;

  source_link(broker::source_address to, source_setup* setup) : to_(std::move(to)), setup_(setup) {}

  void start(peer_links& table);
  // The table is closing. Pending calls fail with its last notifications, and later calls are dropped.
  void detach();
  // The user is gone: closes the connection and drops the callbacks.
  void abandon();

  // As broker::source_connection.
  void call(std::vector<std::byte> frame, answer_function done);
  bool is_usable() const;
  std::uint64_t received_bytes() const { return connection_ ? connection_->received_bytes() : received_at_close_; }

 private:
  enum class stage : std::uint8_t { preparing, resolving, connecting, tls_handshake, authenticating, up, closed };
  struct pending_call {
    std::int32_t correlation_id = 0;
    std::vector<std::byte> frame;  // until it moves to output_
    answer_function done;
  };

  void on_reached() override;
  void on_connected() override;
  void on_partial_response(std::int32_t size) override;
  void on_answer(std::shared_ptr<buffer> frame) override;
  void on_writable() override { write(); }
  void on_more_to_read() override;
  void on_end(int error, const std::string& why) override;

  void resolve_host(const prepared_security& prepared);
  void connect_to_next(std::string last_failure);
  void arm_timeout(duration timeout);
  void on_timeout();
  void send_sasl_request();
  void on_sasl_response(std::shared_ptr<buffer> frame);
  void after_sasl_step(const std::optional<login_refusal>& refusal);
  void become_up();
  void write();
  bool admit_response(std::size_t size);
  void disconnect();
  void close(const error& why);
  void fail_calls_later();

  broker::source_address to_;
  source_setup* setup_;
  peer_links* table_ = nullptr;  // null once detached or abandoned
  stage stage_ = stage::preparing;
  timer_queue::handle timer_{};
  error failure_;  // once closed

  peer_security transport_;  // only TLS
  std::string token_;
  std::deque<ip_address> untried_;
  std::unique_ptr<peer_connection> connection_;
  std::shared_ptr<sasl_login> login_;  // shared with the worker during a step
  bool awaits_sasl_response_ = false;
  time_point usable_until_ = time_point::max();

  std::deque<pending_call> calls_;
  std::size_t calls_sent_ = 0;  // the first ones of calls_
  std::int32_t last_correlation_id_ = 0;
  std::vector<std::byte> output_;
  std::size_t output_written_ = 0;
  budget_lease lease_;  // for the response that is arriving
  std::uint64_t responses_ = 0;
  std::uint64_t received_at_close_ = 0;
};

class source_handle final : public broker::source_connection {
 public:
  explicit source_handle(std::shared_ptr<source_link> link) noexcept : link_(std::move(link)) {}
  source_handle(const source_handle&) = delete;
  source_handle& operator=(const source_handle&) = delete;
  ~source_handle() override { link_->abandon(); }

  void call(std::vector<std::byte> frame, broker::environment::answer_function done) override {
    link_->call(std::move(frame), std::move(done));
  }
  bool is_usable() const override { return link_->is_usable(); }
  std::uint64_t received_bytes() const override { return link_->received_bytes(); }

 private:
  std::shared_ptr<source_link> link_;
};

}  // namespace jackdaw::net
