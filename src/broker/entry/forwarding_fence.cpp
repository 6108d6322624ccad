// The broker's part in fencing outdated requests (controller/request_fence.hpp): it stamps each request, and rechecks
// those that the active controller rejects.
#include <algorithm>
#include <chrono>
#include <utility>
#include <vector>

#include "forwarding.hpp"
#include "kafkajs.hpp"
#include "request_checks.hpp"

namespace jackdaw::broker {
namespace {

// A client that has given up has closed its socket, and the close arrives within a round trip of the request.
constexpr duration close_delay_max = std::chrono::milliseconds(100);
// Later requests that are still in flight after this long were probably executed.
constexpr duration recheck_wait_max = std::chrono::seconds(1);

}  // namespace

request_stamp forwarding::stamp_of(number n, const request& r, const api_entry& entry) const {
  const auto now = shard_.now.steady;
  const auto& process = shard_.server().incarnation;
  const auto here = mix_hash(mix_hash(process.high, process.low), shard_.id());
  auto* c = r.client();
  if (c == nullptr || !r.came_directly()) return {mix_hash(here, ~n), 0, now, now};
  // Reads and classic heartbeats must not hide the silence before a change.
  const bool is_fenced = entry.is_fenced();
  // Other reads have no sequence, and may overtake a change that is being rechecked.
  const bool is_ordered = is_fenced || entry.key == protocol::api_key::offset_fetch;
  const auto arrived = is_fenced ? shard_.held.arrival_time(now) : now;
  return {mix_hash(here, r.connection()),
          is_ordered ? ++c->last_sequence : 0,
          arrived,
          is_fenced ? std::min(arrived, c->send_times.on_request(now)) : now,
          false,
          is_never_retried(r)};
}

bool forwarding::awaits_recheck(const connection& c) const {
  return !rechecking_.empty() && std::ranges::any_of(c.forwarded, [this](number k) { return rechecking_.contains(k); });
}

// The request was not executed. It may merely look like a late one, so it gets a second attempt if the client turns out
// to be waiting still. Later requests of the connection wait with it, and share its timer.
void forwarding::on_outdated(number n, passed p) {
  if (p.stamp.is_rechecked || has_stopped_ || p.r->client() == nullptr) return refuse(n, std::move(p));
  p.stamp.is_rechecked = true;
  if (!awaits_recheck(*p.r->client()))
    p.timer = shard_.timers.schedule(shard_.now.steady + close_delay_max, [this, n] { recheck(n); });
  rechecking_.emplace(n, std::move(p));
}

// Takes all rejected requests of the connection at once, to keep their order.
void forwarding::recheck(number n) {
  auto& first = rechecking_.at(n);
  const auto* c = first.r->client();
  auto numbers = c->forwarded;
  std::erase_if(numbers, [this](number k) { return !rechecking_.contains(k); });
  std::ranges::sort(numbers, std::greater<>());
  auto next_sequence = c->last_sequence;
  // The controller also rejects the later requests that were in flight.
  const bool are_all_back = rechecking_.at(numbers.back()).stamp.sequence + numbers.size() > next_sequence;
  if (!are_all_back && shard_.now.steady < first.stamp.arrived + recheck_wait_max) {
    first.timer = shard_.timers.schedule(shard_.now.steady + close_delay_max / 4, [this, n] { recheck(n); });
    return;
  }
  // A connection at its request limit is not read, so its close would go unnoticed. Only commits queue up like that.
  const bool may_be_closed = first.entry->key == protocol::api_key::offset_commit &&
                             std::ssize(numbers) > std::max(1, shard_.config().connection_requests_max / 2);
  std::vector<std::pair<number, passed>> failed;
  for (const auto k : numbers) {
    auto p = std::move(rechecking_.extract(k).mapped());
    if (may_be_closed || p.stamp.sequence != next_sequence) {
      failed.emplace_back(k, std::move(p));
      continue;
    }
    --next_sequence;
    enqueue(k, std::move(p));
  }
  for (auto& [k, p] : failed) {
    if (may_be_closed) {
      forget(k, *p.r);
      p.r->close_connection("too many offset commits that may be outdated");
    } else if (p.entry->key == protocol::api_key::offset_fetch) {
      enqueue(k, std::move(p));  // it only waited for the changes before it
    } else {
      refuse(k, std::move(p));
    }
  }
  if (shard_.controller.is_known()) route_waiting();
}

}  // namespace jackdaw::broker
