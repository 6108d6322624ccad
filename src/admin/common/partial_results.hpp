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
  const auto make = [&](broker_id to, std::int16_t) -> const Request& { return requests.at(to); };
  std::vector<net::answer<Response>> responses;
  for (auto& [broker, response] : call_each<Response>(client, brokers, make)) {
    if (response) {
      responses.push_back(std::move(*response));
    } else {
      omit_or_throw(omitted, broker, failure(response.error()));
    }
  }
  return responses;
}

}  // namespace jackdaw::admin
