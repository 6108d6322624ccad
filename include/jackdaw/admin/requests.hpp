// What all admin operations share. They send requests through a net::client, whose transport carries the caller's
// identity, and block until the responses arrive.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "jackdaw/admin/failure.hpp"
#include "jackdaw/net/client.hpp"

namespace jackdaw::admin {

// The backoff between retries.
inline constexpr std::chrono::milliseconds retry_pause{100};

// The value for a request's timeout_ms field.
inline std::int32_t timeout_of(const net::client& client) {
  return static_cast<std::int32_t>(client.options().request_timeout.count());
}

// Milliseconds since the Unix epoch.
std::int64_t wall_clock_ms();

// Why a result is partial.
struct omission {
  broker_id node;  // -1 if no single node is the cause
  std::string reason;
};
using omissions = std::vector<omission>;

using frame_encoder = std::function<result<std::vector<std::byte>>(broker_id, std::int16_t version, correlation_id)>;
std::map<broker_id, result<net::raw_reply>> fan_out_frames(net::client& client, const std::vector<broker_id>& brokers,
                                                           protocol::api_key key, const frame_encoder& encode);

// Sends `make(broker, version)` to all brokers concurrently.
template <class Response, class Brokers, class Make>
std::map<broker_id, result<net::answer<Response>>> call_each(net::client& client, const Brokers& brokers,
                                                             const Make& make) {
  const auto encode = [&](broker_id to, std::int16_t version, correlation_id id) {
    return client.encode_frame(make(to, version), version, id);
  };
  const auto key = static_cast<protocol::api_key>(Response::api_key);
  std::map<broker_id, result<net::answer<Response>>> responses;
  for (auto& [broker, frame] : fan_out_frames(client, {brokers.begin(), brokers.end()}, key, encode))
    responses.emplace(broker, frame ? net::decode_answer<Response>(std::move(*frame)) : frame.error());
  return responses;
}

// The same for a partial result. A broker that does not respond is added to `omitted`
// instead of the result. The caller checks the error codes in the responses.
template <class Response, class Brokers, class Make>
std::map<broker_id, net::answer<Response>> fan_out(net::client& client, const Brokers& brokers, const Make& make,
                                                   omissions& omitted) {
  std::map<broker_id, net::answer<Response>> responses;
  for (auto& [broker, response] : call_each<Response>(client, brokers, make)) {
    if (response) {
      responses.emplace(broker, std::move(*response));
    } else {
      omitted.push_back({broker, response.error().detail});
    }
  }
  return responses;
}

}  // namespace jackdaw::admin
