// Converts an image to the records of Kafka's metadata log. Pure and deterministic.
//
// Brokers are exported as fenced, with their Jackdaw epochs, so Kafka accepts Jackdaw's clean-shutdown markers. No
// partition has a leader. Kafka elects one whether or not the markers are present. Leader epochs increase by 1.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "jackdaw/base/initial_controllers.hpp"
#include "jackdaw/metadata/image.hpp"
#include "jackdaw/migration/findings.hpp"

namespace jackdaw::migration {

struct metadata_export_options {
  // Default: the cluster's level. If set, features that the Kafka release of this level lacks are lowered.
  std::optional<std::int16_t> metadata_version;
};

struct exported_metadata {
  std::int16_t metadata_version = 0;
  std::vector<std::vector<std::byte>> values;  // in log order; the keys are null
  findings found;
};

exported_metadata export_metadata(const metadata::image& image, const metadata_export_options& options);

// The level for a release ("4.1") or a number ("27").
result<std::int16_t> parse_metadata_version(std::string_view text);
// The Kafka release that introduced a level.
std::string_view kafka_release_of(std::int16_t metadata_version);

struct kafka_quorum {
  std::vector<initial_controller> voters;  // not empty
  std::string listener;                    // the first of controller.listener.names
  bool is_dynamic = false;                 // kraft.version is 1
};

// Passes the batches of a log that starts at offset 0 to `write`: the control records that begin an epoch, and then
// `values` in one metadata transaction. Returns the log end offset.
result<offset> write_metadata_batches(const exported_metadata& from, const kafka_quorum& quorum, leader_epoch epoch,
                                      timestamp_ms now, const std::function<result<void>(bytes_view)>& write);

// The snapshot from which the nodes of a dynamic quorum get their first voters.
inline constexpr std::string_view bootstrap_snapshot_name = "00000000000000000000-0000000000.checkpoint";
std::vector<std::byte> bootstrap_snapshot(const kafka_quorum& quorum, timestamp_ms now);

}  // namespace jackdaw::migration
