// The client half of the protocol, for the CLI and the console: one thread, no callbacks between calls of poll().
// It speaks to any Kafka-compatible cluster.
#pragma once

#include <chrono>
#include <cstdint>
#include <limits>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/base/buffer.hpp"
#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/result.hpp"
#include "jackdaw/base/unique_function.hpp"
#include "jackdaw/net/client_metadata.hpp"
#include "jackdaw/net/client_options.hpp"
#include "jackdaw/net/client_transport.hpp"
#include "jackdaw/protocol/frames.hpp"

namespace jackdaw::net {

// A decoded reply and the bytes that its views point into.
template <class Response>
struct answer {
  buffer frame;
  std::int16_t version = 0;
  Response body;
};

template <class Response>
result<answer<Response>> decode_answer(raw_reply reply) {
  result<answer<Response>> decoded(std::in_place);
  const auto id =
      protocol::decode_response(reply.frame.view(), reply.version, protocol::response_target::of(decoded->body));
  if (id) {
    decoded->frame = std::move(reply.frame);
    decoded->version = reply.version;
  } else {
    decoded = id.error();
  }
  return decoded;
}

class client {
 public:
  // Whichever broker can be reached: of the bootstrap list at first, then of those that the cluster named.
  static constexpr broker_id any_broker{-1};
  using clock = std::chrono::steady_clock;

  // Connects over the network. Only programs that link jackdaw_net_client have this constructor.
  explicit client(client_options options);
  client(client_options options, std::unique_ptr<client_transport> transport);
  client(const client&) = delete;
  client& operator=(const client&) = delete;
  ~client();

  const client_options& options() const noexcept { return options_; }
  // For later requests.
  void set_request_timeout(std::chrono::milliseconds timeout) noexcept { options_.request_timeout = timeout; }
  // Requests for any broker go to this one, until its connection fails.
  void prefer_broker(broker_id id) noexcept { preferred_ = id; }
  // Gets the brokers from whichever bootstrap server responds first, so that a stalled one causes little delay. Returns
  // the time that this server took, including the handshake. Only for an idle client.
  result<clock::duration> race_bootstrap_servers();
  // The bootstrap server to which the client is or was connected, or else the first one.
  const endpoint& bootstrap_server() const {
    return options_.bootstrap.at(transport_->connected_bootstrap_server().value_or(0));
  }

  // Sends `request` and waits for the answer. Errors as in raw_request; the answer's own error codes are the caller's.
  template <class Response, class Request>
  result<answer<Response>> call(const Request& request, broker_id to = any_broker,
                                std::int16_t version_max = std::numeric_limits<std::int16_t>::max()) {
    static_assert(Request::api_key == Response::api_key);
    auto reply = wait_for(protocol::message_ref::of(request), to, version_max);
    if (!reply) return reply.error();
    return decode_answer<Response>(std::move(*reply));
  }

  // The same for a request that differs from version to version: `make(version)` gives it. Its views must outlive the
  // call.
  template <class Response, class Make>
  result<answer<Response>> call_as(const Make& make, broker_id to = any_broker,
                                   std::int16_t version_max = std::numeric_limits<std::int16_t>::max()) {
    raw_request raw;
    raw.key = static_cast<protocol::api_key>(Response::api_key);
    raw.version_max = version_max;
    raw.encode = [&make, this](std::int16_t version, correlation_id id) {
      return encode_frame(make(version), version, id);
    };
    auto reply = wait_for(std::move(raw), to);
    if (!reply) return reply.error();
    return decode_answer<Response>(std::move(*reply));
  }

  // For requests that don't wait: `request.done` is called by a later poll().
  void send(raw_request request, broker_id to);
  template <class Request>
  result<std::vector<std::byte>> encode_frame(const Request& request, std::int16_t version, correlation_id id) const {
    return encode_frame(protocol::message_ref::of(request), version, id);
  }

  // Writes what is queued, reads what came, calls back, and returns: at once when something happened, else after
  // `wait` or when `also_fd` has input. True when `also_fd` has input.
  bool poll(std::chrono::milliseconds wait, int also_fd = -1);
  // Requests without their answer yet, and bytes not yet given to the kernel.
  bool is_idle() const noexcept;
  // The transport's deadline has passed: every request fails and poll() no longer waits, so retry loops must stop.
  bool has_expired() const noexcept { return transport_->has_expired(); }

  const cluster_metadata& metadata() const noexcept { return metadata_; }
  // Fetches metadata of these topics; of all when `topics` is nothing. `may_create`: a broker with
  // auto.create.topics.enable makes the missing topics.
  result<void> refresh_metadata(const std::optional<std::vector<std::string>>& topics, bool may_create = false);
  // The same without waiting; does nothing while one is under way or was sent within the last 100 ms. Topics that
  // were ever asked for are asked for again.
  void refresh_metadata_later();
  // Known, and with a leader for each partition: waits up to `patience` for a topic that was just made.
  result<const topic_metadata*> topic(std::string_view name, std::chrono::milliseconds patience);

 private:
  result<std::vector<std::byte>> encode_frame(const protocol::message_ref& request, std::int16_t version,
                                              correlation_id id) const;
  result<raw_reply> wait_for(const protocol::message_ref& request, broker_id to, std::int16_t version_max);
  result<raw_reply> wait_for(raw_request request, broker_id to);
  result<raw_reply> wait_once(raw_request& request, broker_id to);

  client_options options_;
  cluster_metadata metadata_;
  std::unique_ptr<client_transport> transport_;
  std::set<std::string> watched_topics_;
  broker_id preferred_ = any_broker;
  bool refreshing_ = false;
  clock::time_point refreshed_{};
};

}  // namespace jackdaw::net
