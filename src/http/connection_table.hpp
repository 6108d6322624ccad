// All connections of a server: how many there may be, which one gives way, and when the last is gone. On the server's
// thread.
#pragma once

#include <cstdint>
#include <memory>
#include <unordered_map>

#include "answer_inbox.hpp"
#include "connection.hpp"
#include "encoding.hpp"
#include "jackdaw/http/server.hpp"
#include "jackdaw/net/idle_list.hpp"
#include "rare_event.hpp"

namespace jackdaw::http {

class connection_table {
 public:
  connection_table(asio_context& context, const connection_limits& limits);
  ~connection_table();

  // `rules` outlive the connection.
  void adopt(asio_socket socket, const listener_rules& rules);
  // Closes all that nobody waits for; `stopped` is called once there are none.
  void stop(unique_function<void()> stopped);
  void close_all();

  // For connections. One that waits for its client may have to give way to a new one; one whose client waits doesn't.
  void wait_for_client(connection& one);
  void wait_for_handler(connection& one) noexcept { wait_for_clients_.remove(one); }
  void remove(connection& one);
  responder responder_to(request_id what) { return answer_inbox::responder_to(inbox_, what); }
  const connection_limits& limits() const noexcept { return limits_; }
  bool is_stopping() const noexcept { return is_stopping_; }
  gzip& packer() noexcept { return packer_; }
  // What a request's body takes now, and took before; false: it and all others are too much together.
  bool count_body(const connection& sender, std::size_t bytes, std::size_t before);
  void forget_body(std::size_t bytes) noexcept { body_bytes_ -= bytes; }
  // Whether an answer of this size may be sent now; if so it counts until forget_answer().
  bool count_answer(std::size_t bytes);
  void forget_answer(std::size_t bytes) noexcept { answer_bytes_ -= bytes; }

 private:
  bool make_room();
  template <class Action>
  void for_all(Action action);

  const connection_limits limits_;
  std::unordered_map<std::uint64_t, std::shared_ptr<connection>> connections_;
  std::uint64_t last_id_ = 0;
  std::size_t body_bytes_ = 0;
  std::size_t answer_bytes_ = 0;
  net::idle_list wait_for_clients_{duration::zero()};
  rare_event refusal_;
  gzip packer_;
  bool is_stopping_ = false;
  unique_function<void()> stopped_;
  std::shared_ptr<answer_inbox> inbox_;
};

}  // namespace jackdaw::http
