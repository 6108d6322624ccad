// A client's requests to one broker: chooses their versions, and enforces the timeouts. It never reconnects.
#pragma once

#include <boost/asio/ip/tcp.hpp>
#include <deque>
#include <memory>
#include <vector>

#include "loop.hpp"
#include "outbound_connection.hpp"

namespace jackdaw::net {

class client_link final : public std::enable_shared_from_this<client_link>, outbound_connection::user {
 public:
  using clock = client::clock;

  client_link(client_loop& loop, endpoint at, client_lane lane, const client_options& options, clock::time_point now)
      : loop_(loop), at_(std::move(at)), lane_(lane), options_(options), deadline_(now + options.connect_timeout) {}
  // Resolves the host name and starts to connect; once, before anything else.
  void start();

  const endpoint& at() const noexcept { return at_; }
  client_lane lane() const noexcept { return lane_; }
  bool is_failed() const noexcept { return state_ == state::failed; }
  bool is_ready() const noexcept { return state_ == state::ready; }
  bool is_idle() const noexcept { return queued_.empty() && waiting_.empty() && !requests_.has_frames(); }

  // Encodes and queues; nothing is written before flush().
  void send(raw_request request, clock::time_point now);
  void flush();
  // Fails if a deadline has passed.
  void on_time(clock::time_point now);
  clock::time_point next_deadline() const noexcept;
  void postpone_deadlines(clock::duration delay) noexcept;
  void abandon() { fail_with(closed("the request was abandoned")); }

 private:
  enum class state { connecting, handshake, ready, failed };
  struct pending_request {
    raw_request request;
    clock::time_point deadline;
    std::int16_t version = 0;
  };

  void on_progress() override;
  std::shared_ptr<sasl_login> make_login() override;
  void on_connected() override;
  void on_writable() override { flush(); }
  void on_more_to_read() override { resume_later(); }
  void on_failure(const connection_failure& failure) override;
  void on_sasl_failure(const login_refusal& refusal) override;

  void connect_to_next(std::string last_failure);
  void resume_later();
  void start_request(pending_request next);
  void finish_oldest(buffer response);
  void finish_one_way_requests();
  error closed(const std::string& why) const { return fail(errc::closed, to_string(at_) + ": " + why); }
  // Every outstanding request fails with `why`.
  void fail_with(error why);

  client_loop& loop_;
  endpoint at_;
  client_lane lane_;
  const client_options& options_;
  state state_ = state::connecting;
  error failure_;
  clock::time_point deadline_;  // for connecting, then for the handshake
  std::deque<boost::asio::ip::tcp::endpoint> untried_;
  request_queue requests_;
  std::vector<std::unique_ptr<outbound_connection>> attempts_;  // all but the last one are closed
  std::shared_ptr<sasl_login> login_;                           // during the authentication
  std::deque<pending_request> queued_;                          // until the versions are known
  std::deque<pending_request> waiting_;                         // encoded
};

}  // namespace jackdaw::net
