#include "client_release.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <optional>

namespace jackdaw::broker {
namespace {

// By the rank of the healthy broker. The first delay lets the other brokers apply the same change. The brokers take
// turns, because a client with no other connection would send its Metadata request to the omitted broker.
constexpr std::array<duration, 2> release_delays{std::chrono::milliseconds(50), std::chrono::milliseconds(1200)};

std::optional<duration> release_delay(const metadata::image& image, broker_id self) {
  std::size_t rank = 0;
  for (const auto& [id, b] : image.brokers()) {
    if (b->fenced || b->shutting_down || b->is_excluded()) continue;
    if (id == self) return release_delays.at(rank);
    if (++rank == release_delays.size()) break;
  }
  return std::nullopt;
}

// Includes the clients that are built on it.
bool is_librdkafka(const connection& c) {
  const auto names_it = [](const std::string& text) { return text.find("rdkafka") != std::string::npos; };
  return names_it(c.software_name) || names_it(c.software_version) || c.software_name.starts_with("confluent-kafka-");
}

// A refresh does not reliably release other clients, and can stall their healthy partitions too. librdkafka bootstraps
// again when it has lost all connections, and a transaction then hangs, so only the first broker closes those.
bool may_close(const connection& c, duration delay) {
  if (c.has_transactions && delay != release_delays.front()) return false;
  const bool is_released = is_librdkafka(c) || c.software_name == "kgo";
  return is_released && !c.must_stay_open;
}

}  // namespace

// A consumer must drop the broker instead, or it keeps waiting for a coordinator there.
bool needs_placeholder_address(const connection& c) {
  const bool has_fetched = !c.sessions.empty() || c.unlisted_session != 0;
  return is_librdkafka(c) && !has_fetched;
}

bool survives_reconnect(protocol::api_key key) noexcept {
  using enum protocol::api_key;
  switch (key) {
    case produce:
    case fetch:
    case list_offsets:
    case metadata:
    case offset_for_leader_epoch:
    case find_coordinator:
    case init_producer_id:
    case add_partitions_to_txn:
    case add_offsets_to_txn:
    case txn_offset_commit:
    case end_txn:
    case api_versions:
    case sasl_handshake:
    case sasl_authenticate:
    case get_telemetry_subscriptions:
    case push_telemetry: return true;
    default: return false;
  }
}

void client_release::apply(const metadata::delta& change) {
  if (!shard_.is_in_service) return;
  bool has_omission = false;
  for (const broker_id id : change.brokers) {
    const auto* before = change.before->find_broker(id);
    const auto* after = change.after->find_broker(id);
    if (id == shard_.node_id() || before == nullptr || after == nullptr) continue;
    if (before->is_omitted() || !after->is_omitted()) continue;
    has_omission = true;
    // Requests that this broker has forwarded or relayed wait there too.
    for (const auto lane : {peer_lane::forward, peer_lane::relay}) shard_.env.renew_connection(id, lane);
  }
  if (!has_omission) return;
  if (const auto delay = release_delay(*change.after, shard_.node_id())) tasks_.spawn(close_connections(*delay));
}

// A client that has connected or requested metadata since the omission already knows of it.
task<> client_release::close_connections(duration delay) {
  const auto omitted_at = shard_.now.steady;
  co_await pause(shard_, delay);
  std::vector<connection_id> ids;
  for (const auto& [id, c] : connections_) {
    if (std::max(c.opened, c.metadata_requested) <= omitted_at && may_close(c, delay)) ids.push_back(id);
  }
  std::ranges::sort(ids);
  if (!ids.empty()) shard_.env.close_when_idle(std::move(ids));
}

}  // namespace jackdaw::broker
