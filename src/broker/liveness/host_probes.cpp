#include "host_probes.hpp"

#include <algorithm>

#include "jackdaw/base/backoff.hpp"

namespace jackdaw::broker {
namespace {

constexpr duration local_probe_timeout = std::chrono::milliseconds(200);
constexpr duration round_trip_max = std::chrono::seconds(2);
// The first sample may include a DNS lookup.
constexpr int round_trip_samples = 2;
// The retries outlast the DNS caches, which may not have a new address yet.
constexpr duration calibration_backoff_max = std::chrono::minutes(1);

}  // namespace

host_probes::host host_probes::find(broker_id id) const {
  const auto found = hosts_.find(id);
  return found == hosts_.end() ? host{} : found->second;
}

duration host_probes::longest_round_trip(const std::set<broker_id>& among) const {
  duration longest{};
  for (const broker_id id : among) longest = std::max(longest, round_trip(id));
  return longest;
}

task<host_state> host_probes::probe_within(peer_address at, duration timeout) {
  co_return co_await wait_for<host_state>(
      [&](resumer<host_state> done) { shard_.env.probe_host(at, timeout, std::move(done)); });
}

task<host_state> host_probes::probe(peer_address at) {
  const auto timeout = local_probe_timeout + 2 * round_trip(at.id);
  co_return co_await probe_within(at, timeout);
}

task<> host_probes::measure(peer_address at, bool is_connected) {
  auto& h = hosts_[at.id];
  const auto number = ++h.measurements;
  if (is_connected) h.when_running = host_state::accepts;
  auto shortest = round_trip_max;
  backoff retries(std::chrono::seconds(1), calibration_backoff_max);
  auto delay = retries.next();
  int samples = 0;
  while (samples < round_trip_samples && delay < calibration_backoff_max && h.measurements == number) {
    const auto started = shard_.now.steady;
    const auto state = co_await probe_within(at, round_trip_max);
    if (h.measurements != number) co_return;
    if (samples == 0 && !is_connected) h.when_running = state;
    if (state == host_state::accepts) {
      ++samples;
      h.round_trip = shortest = std::min(shortest, shard_.now.steady - started);
      continue;
    }
    co_await pause(shard_, delay);
    delay = retries.next();
  }
}

}  // namespace jackdaw::broker
