// The broker's part in fencing outdated requests (quorum/request_fence.hpp): it stamps each request, and rechecks those
// that the active controller rejects.
#include <algorithm>
#include <chrono>
#include <utility>
#include <vector>

#include "forwarding.hpp"
#include "request_checks.hpp"

namespace jackdaw::broker {
namespace {

// A client that has given up has closed its socket, and the close arrives within a round trip of the request.
constexpr duration close_delay_max = std::chrono::milliseconds(100);

}  // namespace

request_stamp forwarding::stamp_of(number n, const request& r, const api_entry& entry) const {
  const auto now = shard_.now.steady;
  const auto& process = shard_.server().incarnation;
  const auto here = mix_hash(mix_hash(process.high, process.low), shard_.id());
  auto* c = r.client();
  if (c == nullptr || !r.came_directly()) return {mix_hash(here, ~n), 0, now, now};
  // Reads and classic heartbeats must not hide the silence before a change.
  const bool is_fenced = !entry.is_repeatable || entry.key == protocol::api_key::share_group_heartbeat;
  return {mix_hash(here, r.connection()), ++c->last_sequence, now, is_fenced ? c->send_times.on_request(now) : now};
}

// The request was not executed. It may merely look like a late one, so it gets a second attempt if the client turns out
// to be waiting still.
void forwarding::on_outdated(number n, passed p) {
  if (p.stamp.is_rechecked || has_stopped_ || p.r->client() == nullptr) return refuse(n, std::move(p));
  p.stamp.is_rechecked = true;
  p.timer = shard_.timers.schedule(shard_.now.steady + close_delay_max, [this, n] { recheck(n); });
  rechecking_.emplace(n, std::move(p));
}

// Takes all rejected requests of the connection at once, to keep their order.
void forwarding::recheck(number n) {
  const auto* c = rechecking_.at(n).r->client();
  auto numbers = c->forwarded;
  std::ranges::sort(numbers, std::greater<>());
  auto next_sequence = c->last_sequence;
  std::vector<std::pair<number, passed>> overtaken;
  for (const auto k : numbers) {
    auto found = rechecking_.extract(k);
    if (!found) continue;
    auto& p = found.mapped();
    shard_.timers.cancel(p.timer);
    if (p.stamp.sequence != next_sequence) {
      overtaken.emplace_back(k, std::move(p));
      continue;
    }
    --next_sequence;
    enqueue(k, std::move(p));
  }
  for (auto& [k, p] : overtaken) refuse(k, std::move(p));
  if (is_controller_known()) route_waiting();
}

}  // namespace jackdaw::broker
