#include "peer_router.hpp"

#include <utility>

#include "jackdaw/base/endian.hpp"
#include "shard_ownership.hpp"

namespace jackdaw::broker {
namespace {

constexpr std::uint32_t lane_connections_max = 2;

void set_relay_client_id(std::vector<std::byte>& frame) {
  constexpr std::ptrdiff_t length_at = 12;  // after the size, API key, version and correlation ID
  constexpr std::ptrdiff_t text_at = length_at + 2;
  if (load_be<std::int16_t>(frame.data() + length_at) > 0) return;
  const auto text = as_bytes(relay_client_id);
  frame.insert(frame.begin() + text_at, text.begin(), text.end());
  store_be(frame.data() + length_at, static_cast<std::int16_t>(text.size()));
  store_be(frame.data(), static_cast<std::int32_t>(frame.size() - sizeof(std::int32_t)));
}

}  // namespace

peer_router::peer_router(shard_id self, std::uint32_t shards, environment& env, environment& control_env)
    : self_(self),
      env_(env),
      control_env_(control_env),
      is_direct_(self == control_shard_id || shards <= lane_connections_max) {}

void peer_router::call(const peer_address& to, peer_lane lane, std::vector<std::byte> frame,
                       environment::answer_function done) {
  if (lane == peer_lane::relay) set_relay_client_id(frame);
  const bool is_shared = lane == peer_lane::forward || lane == peer_lane::relay;
  if (is_direct_ || !is_shared) return env_.call_peer(to, lane, std::move(frame), std::move(done));
  const auto id = ++last_id_;
  pending_.emplace_hint(pending_.end(), id, std::move(done));
  env_.post(control_shard_id, [this, id, to, lane, request = std::move(frame)](shard&) mutable {
    control_env_.call_peer(to, lane, std::move(request), [this, id](result<std::shared_ptr<buffer>> received) {
      control_env_.post(
          self_, [this, id, response = std::move(received)](shard&) mutable { complete(id, std::move(response)); });
    });
  });
}

void peer_router::complete(std::uint64_t id, result<std::shared_ptr<buffer>> response) {
  if (auto found = pending_.extract(id)) found.mapped()(std::move(response));
}

void peer_router::close() {
  is_direct_ = true;
  for (auto& [id, done] : std::exchange(pending_, {})) done(fail(errc::closed, "this node is shutting down"));
}

void peer_router::abandon() { const auto dropped = std::exchange(pending_, {}); }

}  // namespace jackdaw::broker
