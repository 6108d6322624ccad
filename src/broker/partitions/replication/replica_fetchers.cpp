#include "replica_fetchers.hpp"

#include <algorithm>
#include <utility>

namespace jackdaw::broker {
namespace {

// From this size on, a response's bytes cost more than its messages.
constexpr std::size_t backlog_response_bytes = std::size_t{128} * 1024;
constexpr duration backlog_duration = std::chrono::seconds(10);

}  // namespace

replica_fetchers::replica_fetchers(shard_context& shard, partition_events& events,
                                   unique_function<void(const fetched_partition&)> on_fetched,
                                   unique_function<void()> on_moved)
    : shard_(shard),
      events_(events),
      on_fetched_(std::move(on_fetched)),
      on_moved_(std::move(on_moved)),
      placement_{shard.shard_count(), shard.dynamic.replica_fetchers} {}

shard_id replica_fetchers::host_of(broker_id leader) const {
  const auto found = backlog_until_.find(leader);
  return placement_.host_of(leader, shard_.id(), found != backlog_until_.end() && shard_.now.steady < found->second);
}

bool replica_fetchers::may_host(shard_id host, broker_id leader) const {
  return host == placement_.host_of(leader, shard_.id(), false) ||
         host == placement_.host_of(leader, shard_.id(), true);
}

replica_fetcher& replica_fetchers::fetcher_for(broker_id leader) {
  const auto to_owner = [this](shard_id owner, fetch_delivery delivery) { deliver(owner, std::move(delivery)); };
  return hosted_.try_emplace(leader, shard_, leader, to_owner).first->second;
}

void replica_fetchers::update(shard_id host, broker_id leader, const partition_key& key,
                              const std::optional<partition_fetch>& fetch) {
  if (is_closed_) return;
  if (host == shard_.id()) return fetcher_for(leader).update(host, key, fetch);
  reports_[host].updates.push_back({leader, key, fetch});
}

void replica_fetchers::on_report(shard_id owner, const owner_report& report) {
  if (is_closed_) return;
  for (const auto& [leader, bytes] : report.released) fetcher_for(leader).released(owner, bytes);
  for (const auto& u : report.updates) fetcher_for(u.leader).update(owner, u.key, u.fetch);
}

void replica_fetchers::deliver(shard_id owner, fetch_delivery delivery) {
  if (owner == shard_.id()) return on_delivery(owner, delivery);
  events_.post_to_fetchers(owner, [host = shard_.id(), lent = std::move(delivery)](replica_fetchers& there) mutable {
    there.on_delivery(host, std::exchange(lent, {}));
  });
}

void replica_fetchers::on_delivery(shard_id host, const fetch_delivery& delivery) {
  if (is_closed_) return;
  const auto size_max = static_cast<std::size_t>(shard_.config().replica_fetch_response_max_bytes);
  if (delivery.response->frame->size() >= std::min(backlog_response_bytes, size_max / 2))
    backlog_until_[delivery.leader] = shard_.now.steady + backlog_duration;
  for (const auto& partition : delivery.partitions) on_fetched_(partition);
  if (host != shard_.id()) reports_[host].released.emplace_back(delivery.leader, delivery.response->frame->size());
}

void replica_fetchers::set_stalled(std::set<shard_id> stalled) {
  placement_.stalled = std::move(stalled);
  on_moved_();
}

void replica_fetchers::end_of_batch() {
  if (is_closed_) return;
  if (placement_.configured != shard_.dynamic.replica_fetchers) {
    placement_.configured = shard_.dynamic.replica_fetchers;
    on_moved_();
  }
  for (auto& entry : reports_) {
    events_.post_to_fetchers(entry.first, [owner = shard_.id(), report = std::move(entry.second)](
                                              replica_fetchers& there) { there.on_report(owner, report); });
  }
  reports_.clear();
  for (auto at = hosted_.begin(); at != hosted_.end();) {
    at->second.send_if_due(placement_.fetchers_per_leader());
    if (!at->second.is_unused()) {
      ++at;
      continue;
    }
    // The fetcher has moved to another shard, which has its own connection.
    if (host_of(at->first) != shard_.id()) shard_.env.renew_connection(at->first, peer_lane::replication);
    at = hosted_.erase(at);
  }
}

void replica_fetchers::close() {
  is_closed_ = true;
  hosted_.clear();
}

std::optional<double> replica_fetchers::least_requests_per_second(time_point now) {
  std::optional<double> least;
  for (auto& [leader, fetcher] : hosted_) {
    const auto rate = fetcher.requests_per_second(now);
    least = std::min(least.value_or(rate), rate);
  }
  return least;
}

}  // namespace jackdaw::broker
