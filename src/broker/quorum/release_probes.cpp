#include "release_probes.hpp"

#include <algorithm>
#include <chrono>

#include "jackdaw/protocol/apis.hpp"

namespace jackdaw::broker {
namespace {

// A firewall or an ACL can block a probe permanently, and the peer may log each attempt.
constexpr int probe_attempts_max = 3;
constexpr duration probe_interval = std::chrono::seconds(5);
// The longest that an unanswered probe delays a node of 0.5.0.
constexpr duration probe_wait_max = std::chrono::seconds(2);

}  // namespace

// Release 0.5.0 added version 1 of RestoreTopic.
probe_result probe_result_of(const protocol::api_versions_response& response) {
  if (response.error_code != protocol::error_code::none) return probe_result::unknown;
  for (const auto& api : response.api_keys) {
    if (api.api_key == std::to_underlying(protocol::api_key::restore_topic))
      return api.max_version == 0 ? probe_result::outdated : probe_result::supported;
  }
  return probe_result::unknown;
}

probe_result probe_result_of(const protocol::describe_configs_response& response) {
  if (response.results.size() != 1 || response.results.front().error_code != protocol::error_code::none)
    return probe_result::unknown;
  const auto has_config = [&response](std::string_view key) {
    return std::ranges::any_of(response.results.front().configs, [key](const auto& c) { return c.name == key; });
  };
  if (has_config(config_since_0_5_0)) return probe_result::supported;
  return has_config(config_of_all_releases) ? probe_result::outdated : probe_result::unknown;
}

bool release_probes::try_begin(const process_id& id, probe_kind kind, time_point now) {
  const auto found = processes_.find(id);
  if (found == processes_.end() || found->second.outcome != probe_result::unknown) return false;
  auto& made = found->second.by_kind.at(std::to_underlying(kind));
  if (made.is_in_flight || made.count == probe_attempts_max) return false;
  if (made.count != 0 && now < made.last_begun + probe_interval) return false;
  made = {made.count + 1, true, now};
  return true;
}

void release_probes::end(const process_id& id, probe_kind kind, probe_result outcome) {
  auto& probed = processes_.at(id);
  probed.by_kind.at(std::to_underlying(kind)).is_in_flight = false;
  if (probed.outcome == probe_result::unknown) probed.outcome = outcome;
}

probe_result release_probes::result_of(const process_id& id, probe_kind kind, time_point now) const {
  const auto found = processes_.find(id);
  if (found == processes_.end()) return probe_result::unknown;
  if (found->second.outcome != probe_result::unknown) return found->second.outcome;
  const auto& made = found->second.by_kind.at(std::to_underlying(kind));
  if (!made.is_in_flight || made.count != 1 || now >= made.last_begun + probe_wait_max) return probe_result::unknown;
  // Behind a firewall, each restart of the node would wait in vain.
  const bool was_unanswered = std::ranges::any_of(processes_, [&](const auto& entry) {
    const auto& [other, probed] = entry;
    return other.first == id.first && other != id && probed.outcome == probe_result::unknown &&
           probed.by_kind.at(std::to_underlying(kind)).count != 0;
  });
  return was_unanswered ? probe_result::unknown : probe_result::pending;
}

}  // namespace jackdaw::broker
