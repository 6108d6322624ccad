// Why partitions aren't as they should be, in words, with the way out.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "jackdaw/admin/broker_ids.hpp"
#include "jackdaw/admin/finding.hpp"
#include "jackdaw/admin/sick_brokers.hpp"
#include "jackdaw/base/ids.hpp"

namespace jackdaw::admin {

struct partition_state {
  std::string topic;
  partition_id id;
  broker_id leader;  // -1: none
  std::vector<broker_id> replicas;
  std::vector<broker_id> in_sync;
  std::vector<broker_id> offline;                // by the broker's own word: it is down, or the directory failed
  std::vector<broker_id> eligible{};             // not in sync, but with all that was acknowledged (KIP-966)
  std::vector<broker_id> last_known_eligible{};  // the last that were, when nobody is any more
  std::vector<broker_id> adding{};               // being copied to by a reassignment
  std::int32_t min_in_sync = 1;                  // min.insync.replicas
  std::optional<finding> corruption{};           // of the leader, without an intact copy
  std::string obstacle{};                        // why the leader does not serve it yet
};

struct partition_finding : finding {
  enum class kind {
    offline,
    below_min_in_sync,
    at_min_in_sync,    // a replica is missing, and no other may
    under_replicated,  // a replica is missing
    none_to_spare,     // all are in sync, and none may be missing
    not_preferred
  };
  kind is;
  std::map<std::string, std::vector<partition_id>> partitions;  // by topic
};

// "without leader", "under-replicated": for people. "offline", "under_replicated": for scripts.
const char* words_for(partition_finding::kind kind) noexcept;
const char* name_of(partition_finding::kind kind) noexcept;

// The worst first; partitions with the same reason together. `up` are the brokers that serve.
std::vector<partition_finding> explain(const std::vector<partition_state>& partitions, const std::set<broker_id>& up,
                                       const sick_brokers& sick = {});

// What would be wrong if this broker stopped now: partitions without anybody who could lead, or below
// min.insync.replicas. Those that it still leads are the caller's.
std::vector<partition_finding> if_stopped(const std::vector<partition_state>& partitions, broker_id stopped);

// "orders:0-3,7 payments:0": as the verbs take them.
std::string format_partitions(const std::map<std::string, std::vector<partition_id>>& partitions);

}  // namespace jackdaw::admin
