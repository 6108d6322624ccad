// For handlers that are tasks: the headers for calls to other shards and nodes, and decoding a request after a wait.
#pragma once

#include "context/calls.hpp"
#include "entry/own_requests.hpp"
#include "entry/request.hpp"
#include "entry/shard_calls.hpp"

namespace jackdaw::broker {

// Rights depend on the image, so a request that has waited is decoded and admitted again. False as request::decode().
template <class Request>
bool decode_again(request& r, Request& message) {
  message = {};
  return r.decode(message);
}

}  // namespace jackdaw::broker
