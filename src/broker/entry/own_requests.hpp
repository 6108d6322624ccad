// Requests that a broker makes by itself, or to answer a client's request: answered as if a client had sent them here,
// so that they find the active controller as clients' requests do.
#pragma once

#include <string>

#include "jackdaw/base/unique_function.hpp"
#include "jackdaw/protocol/frames.hpp"
#include "shard_state.hpp"

namespace jackdaw::broker {

// The caller in whose name a request is made: this broker, unless another one is given. What a broker does for a client
// needs the client's rights.
struct asker {
  caller_ptr from = this_broker();
  std::string client_id;
  std::string address;  // as in connection_info; empty: this broker's own

  static const caller_ptr& this_broker();
};
asker asker_of(const request& r);

// `done` gets the answer's frame, without its size, on this thread; nothing if the request can't be read. There is
// always an answer, in the end the error that says that there is no active controller.
void ask_here(shard_state& shard, const asker& in_name_of, std::int16_t version, const protocol::message_ref& message,
              unique_function<void(bytes_view frame)> done);

// The same with all that comes back: slices of files, or why there is no answer.
void ask_for_all(shard_state& shard, const asker& in_name_of, std::int16_t version,
                 const protocol::message_ref& message, reply_sink done);

// The same for an encoded request without its size. Its header is valid, and its API and version are supported.
void execute_request(shard_state& shard, const asker& in_name_of, bytes_view encoded, reply_sink done);
// Creates that request without dispatching it.
std::unique_ptr<request> make_request(shard_state& shard, const asker& in_name_of, bytes_view encoded, reply_sink done);

}  // namespace jackdaw::broker
