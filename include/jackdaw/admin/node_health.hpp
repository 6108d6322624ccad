// What is wrong with brokers themselves, in words, with the way out. The alerts in config/monitoring say it in the same
// words, which a test compares.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "jackdaw/admin/finding.hpp"
#include "jackdaw/base/disk_problem.hpp"
#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/time.hpp"

namespace jackdaw::admin {

struct node_problem {
  const char* name;  // "broker_down": for scripts
  finding found;
  bool is_hint = false;  // goes to standard error only: scripts expect no findings from a healthy cluster
  broker_id broker{};    // of a disk or certificate
};

// From this share of its size on a disk is nearly full.
inline constexpr double disk_share_warning = 0.8;

// `is_partial`: other brokers have an active controller.
node_problem no_active_controller(const std::set<broker_id>& brokers, bool is_partial);
node_problem broker_down(broker_id broker);
// `broker` is unset if no single broker is the cause.
node_problem not_checked(broker_id broker, const std::string& reason);
// Nothing if it has caught up with the metadata log recently.
std::optional<node_problem> voter_behind(broker_id voter, std::optional<std::int64_t> caught_up_ms_ago);
node_problem broker_metadata_stale(broker_id broker);
// `pauses`: in the last 5 minutes. Nothing for one or two, which a VM migration or snapshot can cause.
std::optional<node_problem> broker_pausing(broker_id broker, std::int32_t pauses, std::int64_t longest_ms);
node_problem directory_failed(broker_id broker, const std::string& directory);
node_problem disk_slow_or_saturated(broker_id node, const disk_problem& disk, std::string_view role = "broker");
node_problem remote_store_unverified(broker_id broker);
node_problem uploads_failing(broker_id broker, std::int32_t partitions, const std::string& example);
node_problem remote_objects_corrupt(broker_id broker, std::int32_t count, const std::string& example);
node_problem remote_root_not_owned(const std::string& root);
node_problem remote_checkpoint_stale(const std::string& cause);
node_problem remote_root_disputed(const std::string& key, bool is_owner);
node_problem remote_deletions_postponed();
node_problem remote_root_undecided(const std::string& root);
// Cordoned and empty brokers. `replicas` has the replica count of every live broker.
std::vector<node_problem> placement_problems(const std::map<broker_id, std::size_t>& replicas,
                                             const std::set<broker_id>& cordoned);
// Nothing if there is room, or if the sizes, in bytes, aren't known (-1).
std::optional<node_problem> disk_nearly_full(broker_id broker, const std::string& directory, std::int64_t total_bytes,
                                             std::int64_t usable_bytes);
// Nothing if it is good for more than a month.
std::optional<node_problem> certificate_ends(broker_id broker, const std::string& listener, timestamp_ms until,
                                             timestamp_ms now);

// What brokers' files say of one setting for groups and transactions. Nothing if they agree.
std::optional<node_problem> settings_differ(const std::string& key, const std::map<broker_id, std::string>& by_broker);

}  // namespace jackdaw::admin
