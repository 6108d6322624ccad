// For reads that return a partial result if the caller passes a list of omissions, and otherwise fail.
#pragma once

#include "jackdaw/admin/requests.hpp"

namespace jackdaw::admin {

inline void omit_or_throw(omissions* omitted, broker_id node, const failure& cause) {
  constexpr std::size_t listed_max = 20;  // every partition can fail
  if (omitted == nullptr) throw failure(cause);
  if (omitted->size() < listed_max) omitted->push_back({node, std::string(cause.reason())});
}

// Sends each broker its request, concurrently.
template <class Response, class Request>
std::vector<net::answer<Response>> send_to_each(net::client& client, const std::map<broker_id, Request>& requests,
                                                omissions* omitted) {
  std::vector<broker_id> brokers;
  for (const auto& [broker, request] : requests) brokers.push_back(broker);
  const auto encode = [&](broker_id to, std::int16_t version, correlation_id id) {
    return client.encode_frame(requests.at(to), version, id);
  };
  std::vector<net::answer<Response>> responses;
  for (auto& [broker, frame] :
       fan_out_frames(client, brokers, static_cast<protocol::api_key>(Response::api_key), encode)) {
    if (frame) {
      responses.push_back(need(net::decode_answer<Response>(std::move(*frame))));
    } else {
      omit_or_throw(omitted, broker, failure(frame.error()));
    }
  }
  return responses;
}

}  // namespace jackdaw::admin
