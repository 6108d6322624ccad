// Finds out whether a host is there at all, by connections that are given up as soon as they are answered. A refusal is
// an answer, too, and the kernel of a process that stands still accepts connections: only a host that is off or out of
// reach says nothing. Lives on one shard's thread.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "jackdaw/base/timer_queue.hpp"
#include "jackdaw/base/unique_function.hpp"
#include "jackdaw/broker/environment.hpp"
#include "jackdaw/net/ip_address.hpp"
#include "outbound_connection.hpp"

namespace jackdaw::net {

class peer_links;

class peer_knock final : outbound_connection::user {
 public:
  using done_function = unique_function<void(broker::host_state)>;

  peer_knock(peer_links& table, std::uint16_t port, duration timeout, done_function done)
      : table_(table), port_(port), timeout_(timeout), done_(std::move(done)) {}
  peer_knock(const peer_knock&) = delete;
  peer_knock& operator=(const peer_knock&) = delete;
  ~peer_knock() { give_up(); }

  // Where the host is, or why nobody knows. The table forgets the knock when it is over, and `done` runs in the next
  // batch.
  void begin(const result<std::vector<ip_address>>& at);

 private:
  void on_connected() override { end(broker::host_state::accepts); }
  void on_failure(const connection_failure& failure) override { on_error(failure.error); }

  void on_error(int error);
  void try_once();
  void wait(duration how_long);
  void end(broker::host_state state);
  void give_up() noexcept;

  peer_links& table_;
  std::uint16_t port_;
  duration timeout_;
  done_function done_;
  std::vector<ip_address> addresses_;
  request_queue no_requests_;
  std::vector<std::unique_ptr<outbound_connection>> tries_;
  int tries_left_ = 0;
  std::size_t failures_ = 0;  // since the last try
  bool was_refused_ = false;
  timer_queue::handle timer_{};
};

}  // namespace jackdaw::net
