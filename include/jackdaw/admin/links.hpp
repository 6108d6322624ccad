// Manages cluster links. The client talks only to the destination cluster, whose brokers contact the source.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "jackdaw/admin/requests.hpp"
#include "jackdaw/link/completeness.hpp"
#include "jackdaw/link/requests.hpp"
#include "jackdaw/link/settings.hpp"
#include "jackdaw/metadata/link_records.hpp"

namespace jackdaw::admin {

struct mirror_partition {
  partition_id index;
  broker_id leader;  // -1: none
  // Each is -1 if unknown.
  offset high_watermark;
  offset log_end;
  offset last_stable;
  offset source_high_watermark;
  std::int64_t lag_ms = -1;
  std::int64_t idle_ms = -1;  // for how long the source's high watermark has not moved
  std::string error;

  // -1 if unknown.
  std::int64_t lag_records() const noexcept;
};

struct mirror_description {
  std::string topic;
  std::string link;  // may have been deleted
  std::string source_cluster_id;
  metadata::mirror_state state = metadata::mirror_state::mirroring;
  std::string detail;  // why it stopped
  std::int32_t partition_count = 0;
  // The sum and the maximum over the partitions with a known lag; -1 if there is none.
  std::int64_t lag_records = -1;
  std::int64_t lag_ms = -1;
  std::int32_t unknown_partitions = 0;
  std::string fetch_error;                                 // of one partition
  std::vector<mirror_partition> partitions;                // only with detail_level::partitions
  std::map<partition_id, metadata::mirror_skips> skips{};  // of the partitions that have skipped offsets
};

struct skipped_topic {
  std::string topic;
  std::string reason;
};

struct link_description {
  std::string name;
  std::string source_cluster_id;
  bool is_paused = false;
  std::map<std::string, std::optional<std::string>, std::less<>> settings;  // a secret has no value
  std::int64_t sync_age_ms = -1;  // -1: no synchronization since the link coordinator started
  std::string sync_error;
  std::vector<skipped_topic> skipped_topics;
  link::completeness_report report{};

  // Empty if the setting is absent or secret.
  std::string setting(std::string_view key) const;
};

// Links and mirrors are sorted by name.
struct link_listing {
  broker_id coordinator;
  std::vector<broker_id> unreachable_brokers;  // the lag of their partitions is unknown
  std::vector<link_description> links;
  std::vector<mirror_description> mirrors;
};

// All links and mirrors, or those of `name`. Throws `not_found` for an unknown name. If the cluster does not support
// links, the failure's code is UNSUPPORTED_VERSION.
link_listing describe_links(net::client& client, const std::optional<std::string>& name, link::detail_level detail);

struct mirror_totals {
  std::int64_t mirroring = 0;  // topics
  std::int64_t stopped = 0;
  std::int64_t promoted = 0;
  // Over the topics that are not promoted; -1 if no lag is known.
  std::int64_t lag_records = -1;
  std::int64_t lag_ms = -1;
};
mirror_totals total_mirrors(const link_listing& listing, std::string_view link_name);

// One sentence on what happened at the source. Empty unless the state is a stopped one.
std::string_view stop_cause(metadata::mirror_state state) noexcept;
// The operator's choices, each with its command. Empty unless the mirror is stopped.
std::vector<std::string> stop_remedies(const mirror_description& mirror);

struct link_request {
  std::string name;
  link::action action = link::action::sync;
  bool validate_only = false;
  std::vector<link::setting_change> settings{};  // for create and alter
  std::optional<std::string> topics{};           // for promote, failover and failback; nothing: all
  std::chrono::milliseconds quiet_period{2000};  // for promote
  std::int32_t skipped_checks = 0;               // for promote: bits of link::promotion_check
};

struct link_topic_result {
  std::string topic;
  link::topic_outcome outcome = link::topic_outcome::ready;
  std::string message;
  std::int32_t partitions = 0;
  std::int64_t lag_records = -1;  // -1: unknown. For a failback, the number of local offsets to quarantine.
  std::int64_t lag_ms = -1;
  std::int32_t open_transactions = 0;  // partitions that have one
};

struct link_result {
  std::string source_cluster_id;
  std::vector<link_topic_result> topics;  // sorted by name
  std::vector<std::string> warnings;
  link::completeness_report report{};  // for create, alter, sync, promote and failover

  std::size_t count(link::topic_outcome outcome) const noexcept;
};

// Makes one attempt: the caller repeats a promotion or failback whose topics are `waiting`. Follows the link
// coordinator, and retries for up to the request timeout while it changes or restarts.
link_result alter_link(net::client& client, const link_request& request);

// Whether a later request may succeed. The failed one may have taken effect.
bool is_transient_link_failure(const failure& why) noexcept;

// As in JSON: "ready", "waiting", "rejected", "done".
std::string_view outcome_name(link::topic_outcome outcome) noexcept;

}  // namespace jackdaw::admin
