#include "infrastructure.hpp"

#include <fmt/format.h>

#include "scenario.hpp"
#include "trace.hpp"

namespace jackdaw::sim {
namespace {

constexpr int site_count = 3;

// Timeouts fail at the limits of a range, which a uniform choice never hits.
std::int64_t draw_with_limits(span_of range, random_source& random) {
  if (random.one_in(2)) return range.draw(random);
  return random.one_in(2) ? range.low : range.high;
}

}  // namespace

duration infrastructure::latency(int from, int to) const {
  const auto a = machines.find(from);
  const auto b = machines.find(to);
  return a == machines.end() || b == machines.end() || a->second.site == b->second.site ? duration{} : round_trip / 2;
}

duration infrastructure::fsync_time(int node) const { return machines.empty() ? duration{} : machines.at(node).fsync; }

infrastructure draw_infrastructure(const option_values& options, int nodes, random_source random) {
  infrastructure out;
  out.round_trip = duration(draw_with_limits(options.range("round_trip"), random));
  out.handshake_round_trips = static_cast<int>(draw_with_limits(options.range("handshake"), random));
  if (options.happens("firewall", random))
    out.firewall = random.one_in(2) ? firewall_policy::drop : firewall_policy::reject;
  const span_of fsync{options.range("fsync").low, draw_with_limits(options.range("fsync"), random)};
  const bool are_sites_even = random.one_in(2);
  const bool are_disks_equal = random.one_in(2);
  for (int node = 1; node <= nodes; ++node) {
    auto& machine = out.machines[node];
    machine.site = are_sites_even ? node % site_count : static_cast<int>(random.below(site_count));
    machine.fsync = duration(are_disks_equal ? fsync.high : draw_with_limits(fsync, random));
  }
  out.extra_client_timeout = 10 * (out.round_trip + duration(fsync.high));
  return out;
}

std::string to_string(const infrastructure& conditions) {
  constexpr const char* policies[] = {"accept", "drop", "reject"};
  auto text =
      fmt::format("round trip {} s, handshake of {} round trips, firewall {}", in_seconds(conditions.round_trip),
                  conditions.handshake_round_trips, policies[static_cast<int>(conditions.firewall)]);
  for (const auto& [node, machine] : conditions.machines)
    text += fmt::format("; node {}: site {}, fsync {} s", node, machine.site, in_seconds(machine.fsync));
  return text;
}

}  // namespace jackdaw::sim
