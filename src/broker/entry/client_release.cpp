#include "client_release.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <optional>

#include "jackdaw/protocol/software_name.hpp"

namespace jackdaw::broker {
namespace {

// By the rank of the healthy broker. The first delay lets the other brokers apply the same change. The brokers take
// turns, because a client with no other connection would send its Metadata request to the omitted broker.
constexpr std::array<duration, 2> release_delays{std::chrono::milliseconds(50), std::chrono::milliseconds(1200)};

// librdkafka keeps an omitted group coordinator in a cache for this long. It then waits between AddOffsetsToTxn and
// TxnOffsetCommit until the transaction expires, or until a connection closes more than a second later.
constexpr duration coordinator_cache_lifetime = std::chrono::minutes(15);
constexpr duration stuck_transaction_after = std::chrono::milliseconds(1500);

std::optional<duration> release_delay(const metadata::image& image, broker_id self) {
  std::size_t rank = 0;
  for (const auto& [id, b] : image.brokers()) {
    if (b->fenced || b->shutting_down || b->is_excluded()) continue;
    if (id == self) return release_delays.at(rank);
    if (++rank == release_delays.size()) break;
  }
  return std::nullopt;
}

// A closed connection can lose acks=0 records, or make a consumer look for its coordinator on the omitted broker.
// Clients that predate KIP-511 gain nothing.
bool may_close(const connection& c) {
  return !c.is_for_controller && !c.must_stay_open && !c.has_group_heartbeats &&
         c.software_name != "unknown" && c.software_name != protocol::own_software_name;
}

}  // namespace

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
  omitted_at_ = shard_.now.steady;
  for (auto& [id, c] : connections_) {
    if (c.added_offsets_at) watch_transaction(c);
  }
  if (const auto delay = release_delay(*change.after, shard_.node_id())) tasks_.spawn(close_connections(*delay));
}

// A later connection has already received the new metadata.
task<> client_release::close_connections(duration delay) {
  const auto omitted_at = omitted_at_;
  co_await pause(shard_, delay);
  std::vector<connection_id> ids;
  for (const auto& [id, c] : connections_) {
    if (c.opened <= omitted_at && may_close(c)) ids.push_back(id);
  }
  std::ranges::sort(ids);
  if (!ids.empty()) shard_.env.close_when_idle(std::move(ids));
}

void client_release::watch_transaction(connection& c) {
  c.added_offsets_at = shard_.now.steady;
  if (shard_.now.steady - coordinator_cache_lifetime > omitted_at_ || !may_close(c)) return;
  transactions_.insert(c.info.id);
  if (!transaction_check_.is_set())
    transaction_check_.set(shard_.now.steady + stuck_transaction_after, [this] { wake_transactions(); });
}

void client_release::wake_transactions() {
  std::vector<connection_id> stuck;
  auto next = time_point::max();
  std::erase_if(transactions_, [&](connection_id id) {
    const auto found = connections_.find(id);
    if (found == connections_.end() || !found->second.added_offsets_at) return true;
    const auto due = *found->second.added_offsets_at + stuck_transaction_after;
    if (due <= shard_.now.steady) stuck.push_back(id);
    if (due > shard_.now.steady) next = std::min(next, due);
    return due <= shard_.now.steady;
  });
  if (!transactions_.empty()) transaction_check_.set(next, [this] { wake_transactions(); });
  if (!stuck.empty()) shard_.env.close_when_idle(std::move(stuck));
}

}  // namespace jackdaw::broker
