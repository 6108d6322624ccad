// Requests that a dedicated controller sends to a broker, inside quorum messages on the broker's own connection.
#pragma once

#include <map>

#include "context/shard_context.hpp"

namespace jackdaw::broker {

class quorum;

// Shard 0's thread only.
class reverse_calls {
 public:
  using call_id = strong<struct reverse_call_tag, std::int64_t>;
  // Gets the response without its size, or no bytes if there is none. The request may have been executed even then.
  using response_function = unique_function<void(bytes_view response)>;

  // Both outlive this object.
  reverse_calls(shard_context& control_shard, quorum& q);

  // `request` is a frame without its size. `done` runs once, later.
  void call(broker_id to, bytes_view request, response_function done);
  void on_response(broker_id from, call_id id, bytes_view response);
  // The connection is lost or was replaced.
  void fail_calls_to(broker_id id);

 private:
  struct pending_call {
    response_function done;
    timer_queue::handle timeout;
  };

  shard_context& shard_;
  quorum& quorum_;
  std::int64_t last_id_;
  std::map<broker_id, std::map<call_id, pending_call>> pending_;
};

}  // namespace jackdaw::broker
