// Tells 0.4.0 from 0.5.0, which send the same quorum messages and no protocol number. Only their responses to two
// requests differ. This file decides when to send those and what a response proves; release_prober.hpp sends. Pure.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <string_view>
#include <utility>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/time.hpp"
#include "jackdaw/protocol/messages/api_versions.hpp"
#include "jackdaw/protocol/messages/describe_configs.hpp"
#include "release_check.hpp"

namespace jackdaw::broker {

static_assert(oldest_protocol_number == 0, "every supported release sends a number now: delete the probes");

// ApiVersions on the inter-broker listener, which a broker supports before it has registered. A controller listener
// advertises the same APIs in both releases, so it gets DescribeConfigs, which it holds until its node is ready.
enum class probe_kind : std::uint8_t { broker, controller };

// The keys of that DescribeConfigs request.
inline constexpr std::string_view config_of_all_releases = "node.id";
inline constexpr std::string_view config_since_0_5_0 = "jackdaw.writeback.pacing.enable";

probe_result probe_result_of(const protocol::api_versions_response& response);
probe_result probe_result_of(const protocol::describe_configs_response& response);

// The probes of each process that sent a message without a protocol number.
class release_probes {
 public:
  using process_id = std::pair<broker_id, uuid>;  // node ID and incarnation

  void add(const process_id& id) { processes_.try_emplace(id); }
  // Whether the caller must send a probe now, and then call end(). Never for a process that was not added.
  bool try_begin(const process_id& id, probe_kind kind, time_point now);
  void end(const process_id& id, probe_kind kind, probe_result outcome);
  // A conclusive result of either kind. Otherwise `pending` at the start of the first attempt of this kind.
  probe_result result_of(const process_id& id, probe_kind kind, time_point now) const;

 private:
  struct attempts {
    int count = 0;
    bool is_in_flight = false;
    time_point last_begun{};
  };
  struct process {
    probe_result outcome = probe_result::unknown;
    std::array<attempts, 2> by_kind{};
  };

  std::map<process_id, process> processes_;
};

}  // namespace jackdaw::broker
