// Connections beyond the limits on a listener that nodes use. A node can't be recognized in the kernel's backlog, so
// these are accepted provisionally. Nodes continue; clients wait in order or are rejected, as on any other listener.
#include <algorithm>

#include "connection_acceptor.hpp"
#include "connection_table.hpp"
#include "shard_thread.hpp"

namespace jackdaw::net {
namespace {
// For TLS and SASL over a slow link.
constexpr duration identification_timeout = std::chrono::seconds(5);
}  // namespace

void connection_acceptor::accept_provisionally(accepted_socket socket, std::optional<rejection> why) {
  if (queued_.size() + rejected_.size() >= admission_.provisional_max()) {
    // The oldest has had the most time to identify itself.
    const bool is_queued = rejected_.empty() || (!queued_.empty() && queued_.begin()->first < rejected_.begin()->first);
    evict((is_queued ? queued_ : rejected_).begin()->first);
  }
  socket.slot = slot_state::provisional;
  const auto serial = socket.serial;
  provisional entry{.ip = socket.ip, .peer = socket.peer};
  if (!why && queued_.empty()) queue_.emplace(socket.listener, shard_.now().steady);
  entry.shard = hand_over(std::move(socket));
  if (why) return reject_unless_node(serial, std::move(entry), *why);
  queued_.emplace(serial, std::move(entry));
  admit_queued();
}

void connection_acceptor::admit_queued() {
  while (!queued_.empty() && may_accept(listener_use::clients, true)) {
    const auto serial = queued_.begin()->first;
    auto entry = take_provisional(queued_, serial);
    if (const auto why = count(entry.ip, listener_use::clients)) {
      reject_unless_node(serial, std::move(entry), *why);
    } else {
      set_slot(entry.shard, serial, slot_state::admitted);
    }
  }
}

void connection_acceptor::reject_unless_node(std::uint64_t serial, provisional entry, rejection why) {
  entry.why = why;
  entry.timer = shard_.timers().schedule(shard_.now().steady + why.delay, [this, serial] {
    auto& late = rejected_.at(serial);
    set_slot(late.shard, serial, slot_state::rejected);
    late.timer =
        shard_.timers().schedule(shard_.now().steady + identification_timeout, [this, serial] { evict(serial); });
  });
  rejected_.emplace(serial, std::move(entry));
}

void connection_acceptor::evict(std::uint64_t serial) {
  const auto entry = take_provisional(queued_.contains(serial) ? queued_ : rejected_, serial);
  if (entry.why) log_rejection(entry.ip, entry.peer, *entry.why);
  uncounted_.insert(serial);
  set_slot(entry.shard, serial, slot_state::evicted);
}

connection_acceptor::provisional connection_acceptor::take_provisional(provisionals& from, std::uint64_t serial) {
  auto entry = std::move(from.at(serial));
  from.erase(serial);
  shard_.timers().cancel(entry.timer);
  if (queue_ && queued_.empty()) {
    queue_waits_[queue_->first] += shard_.now().steady - queue_->second;
    queue_.reset();
  }
  return entry;
}

void connection_acceptor::set_slot(shard_id shard, std::uint64_t serial, slot_state slot) {
  shard_.run_at(shard, [&table = shard_.connections_of(shard), serial, slot] { table.set_slot(serial, slot); });
}

void connection_acceptor::on_node_identified(std::uint64_t serial, const ip_address& ip, listener_use use) {
  if (!uncounted_.insert(serial).second) return;
  if (auto& from = queued_.contains(serial) ? queued_ : rejected_; from.contains(serial)) {
    take_provisional(from, serial);
    return;
  }
  admission_.release(ip);
  admission_.refund_rates(ip, use == listener_use::clients, shard_.now().steady);
  if (std::exchange(is_full_, false)) accept_everywhere();
}

void connection_acceptor::release(std::uint64_t serial, const ip_address& ip) {
  if (uncounted_.erase(serial) != 0) return;
  auto& from = queued_.contains(serial) ? queued_ : rejected_;
  if (!from.contains(serial)) return admission_.release(ip);
  if (const auto entry = take_provisional(from, serial); entry.why) log_rejection(ip, entry.peer, *entry.why);
}

}  // namespace jackdaw::net
