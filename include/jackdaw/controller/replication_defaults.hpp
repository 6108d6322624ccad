// The replication factor and min.insync.replicas where no user has set them. See "Replication defaults" in
// docs/development/replication.md.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/base/replica_counts.hpp"
#include "jackdaw/metadata/image.hpp"

namespace jackdaw::controller {

// The controller stores its own state as configs of this type. Logger levels are never stored, so no request reads or
// changes these configs, and earlier releases keep them in their snapshots.
inline constexpr auto controller_state_resource = metadata::config_resource::broker_logger;

// ---- min.insync.replicas

// Adds the value in this broker's configuration file, or its absence, to the settings that the broker registers.
void register_static_min_isr(const broker_config& config, config_map& registered);

// Whether the broker, or every registered broker, applies the default of resolve_min_isr().
bool supports_default_min_isr(const metadata::broker_registered& broker);
bool all_support_default_min_isr(const metadata::image& image);

// A topic's min.insync.replicas, or unset_min_isr. The controller and the leaders must both use this function.
std::int32_t min_isr_setting(const metadata::image& image, const config_layers& layers);

// The value to report instead of the 1 in `layers`, if the default for this replication factor is higher.
std::optional<std::string> raised_min_isr(const metadata::image& image, const config_layers& layers,
                                          std::size_t replication_factor);

// Whether min_isr_setting() can differ between the images although their broker and topic configs are the same.
bool changes_default_min_isr(const metadata::image& before, const metadata::image& after);

// The ISR size that acks=all needs. `setting` is from min_isr_setting().
inline std::size_t required_isr(const metadata::partition_state& state, std::int32_t setting) noexcept {
  return state.effective_min_isr(resolve_min_isr(setting, state.replication_factor()));
}

// Stores the cluster-wide value that eligible leader replicas require, from `config` or else as a placeholder.
void store_cluster_min_isr(const broker_config& config, std::vector<metadata::record>& out);

// Records that a user has set the cluster-wide value, unless that is already known.
void mark_min_isr_explicit(const metadata::image& image, std::vector<metadata::record>& out);

// Decides whether a user chose the value that an earlier release or Kafka stored, and replaces a placeholder with a
// value from a node's configuration file. O(brokers) if nothing changes.
std::vector<metadata::record> reconcile_min_isr(const metadata::image& image, const broker_config& config);

// ---- replication factor

// default.replication.factor of this node, or else the highest value that a registered broker sets.
std::optional<std::int16_t> configured_replication_factor(const metadata::image& image, const broker_config& config);

// The configured value, or else the number of brokers that are not cordoned, from 1 to 3. Fenced brokers count.
std::int16_t default_replication_factor(const metadata::image& image, const broker_config& config);

// A new cluster is forming until it has three brokers, or until none has joined for a while.
void begin_cluster_formation(const broker_config& config, std::vector<metadata::record>& out);

// For a new topic with the default replication factor: if the cluster is forming, the topic gets more replicas later.
void mark_provisional_replicas(const metadata::image& image, const broker_config& config, const uuid& topic,
                               std::vector<metadata::record>& out);

// Adds replicas on new brokers to the marked topics, and ends the formation. One call changes a limited number of
// partitions, so it must be repeated until it returns no records. O(brokers) if nothing changes.
std::vector<metadata::record> continue_cluster_formation(const metadata::image& image, const broker_config& config,
                                                         bool has_timed_out);

}  // namespace jackdaw::controller
