// How a net::client's requests reach brokers: over the network, or through a node on behalf of a caller.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <utility>
#include <vector>

#include "jackdaw/base/buffer.hpp"
#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/result.hpp"
#include "jackdaw/base/unique_function.hpp"
#include "jackdaw/protocol/apis.hpp"

namespace jackdaw::net {

// A broker answers the requests of one connection one after the other: what may wait there for long (a fetch for
// records, a join for other members) goes by a connection of its own, where it holds up nothing else.
enum class client_lane { ordinary, fetches, group };

struct raw_reply {
  buffer frame;  // without its size
  std::int16_t version = 0;
};

// One request on its way. `done` is called exactly once, from poll() or send(); it may send, but neither poll nor
// call. It gets the reply; or errc::closed when the broker can't be reached or hung up, errc::unreachable when one side
// doesn't accept the other's certificate, errc::timed_out, errc::unsupported when there is no version that both speak.
struct raw_request {
  protocol::api_key key{};
  std::int16_t version_max = std::numeric_limits<std::int16_t>::max();
  // The whole frame, once the version is known.
  unique_function<result<std::vector<std::byte>>(std::int16_t version, correlation_id id)> encode;
  unique_function<void(result<raw_reply>)> done;
  bool has_reply = true;  // false: done when written, with an empty reply (Produce with acks=0)
  client_lane lane = client_lane::ordinary;
  std::chrono::milliseconds extra_time{0};  // that the answer may take beyond the client's request_timeout
};

// Used by one thread. Destroying it drops the callbacks of pending requests without calling them.
class client_transport {
 public:
  virtual ~client_transport() = default;

  // As the methods of client.
  virtual void send(raw_request request, broker_id to) = 0;
  virtual bool poll(std::chrono::milliseconds wait, int also_fd) = 0;
  virtual bool is_idle() const noexcept = 0;
  virtual bool has_expired() const noexcept { return false; }

  // How many brokers a call to any broker tries while connections fail.
  virtual std::size_t attempts_for_any_broker() const noexcept { return 1; }
  // `index` is a position in client_options::bootstrap.
  virtual void send_to_bootstrap_server(raw_request request, std::size_t /*index*/) {
    send(std::move(request), broker_id{});
  }
  // The position of a bootstrap server that has an established connection, or else of the first that had one.
  virtual std::optional<std::size_t> connected_bootstrap_server() const noexcept { return std::nullopt; }
  // Fails the pending requests, and closes their connections.
  virtual void abandon_requests() {}
};

}  // namespace jackdaw::net
