// What a shard's thread feeds: broker::shard in the server, something smaller in a test.
#pragma once

#include <memory>

#include <string_view>
#include "jackdaw/base/buffer.hpp"
#include "jackdaw/base/time.hpp"
#include "jackdaw/base/unique_function.hpp"
#include "jackdaw/broker/reply.hpp"
#include "jackdaw/broker/shard.hpp"

namespace jackdaw::broker {
struct refused_login;
}  // namespace jackdaw::broker

namespace jackdaw::net {

// The functions of broker::shard, with its promises; all are called one at a time, on the shard's thread or on the one
// that does a batch in its place.
class request_handler {
 public:
  virtual ~request_handler() = default;

  virtual void open_connection(broker::connection_info info, now_t now) = 0;
  virtual void close_connection(broker::connection_id id, now_t now) = 0;
  // A connection ended before open_connection because the client's certificate was refused.
  virtual void login_refused(const broker::refused_login&, now_t) {}
  virtual void handle(broker::connection_id id, std::shared_ptr<buffer> frame, broker::reply_sink sink, now_t now) = 0;
  // Whether the connection's principal is authorized to send inter-node requests.
  virtual bool may_act_as_node(broker::connection_id) const { return false; }
  // Whether other nodes may have to connect to this one.
  virtual bool has_peers() const { return false; }
  // An answer that did not leave with the batch in which it was given; for statistics.
  virtual void left_late(const broker::late_answer&) {}
  // Calls what environment::post or run_on_worker was given, with the shard that it waits for.
  virtual void run(unique_function<void(broker::shard&)>& message) = 0;
  virtual void set_now(now_t now) = 0;
  virtual void on_wake(now_t now) = 0;
  virtual void end_of_batch(now_t now) = 0;
  // Of the shard whose messages go by the quorum's lane: shard 0.
  virtual void on_peer_up(broker_id id, now_t now) = 0;
  virtual void on_peer_down(broker_id id, now_t now) = 0;
  virtual void on_peer_silent(broker_id id, now_t now) = 0;
  virtual void on_peer_frame(const broker::peer_address& /*link*/, std::shared_ptr<buffer> /*frame*/, now_t) {}

  // Whether another shard is blocked and should get no new connections.
  virtual bool is_stalled(shard_id) const { return false; }

  // The cluster that peers must belong to. Valid as long as the handler; empty if peers are not verified.
  virtual std::string_view cluster_id() const { return {}; }
};

}  // namespace jackdaw::net
