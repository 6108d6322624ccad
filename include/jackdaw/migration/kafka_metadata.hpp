// Reads Kafka's metadata log, and converts it to the first metadata of a Jackdaw cluster.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "jackdaw/base/initial_controllers.hpp"
#include "jackdaw/log/disk.hpp"
#include "jackdaw/metadata/image.hpp"
#include "jackdaw/migration/findings.hpp"
#include "jackdaw/migration/inventory.hpp"

namespace jackdaw::migration {

// One node's copy of the metadata, including records that may not be committed.
struct kafka_metadata {
  log_end end;
  std::int16_t kraft_version = 0;
  std::vector<initial_controller> voters;  // empty for a static quorum
  // Brokers are fenced and keep Kafka's epochs. Partitions have the leaders and ISRs that Kafka left.
  metadata::image_ptr image = metadata::image::empty();
  findings found;  // with a blocker, the image can be incomplete
};

// `directory` is the path of __cluster_metadata-0. Of a voter's endpoints, the one for `controller_listener` is
// preferred. Changes no file.
result<kafka_metadata> read_kafka_metadata(log::disk& disk, const std::string& directory, const std::string& cluster_id,
                                           std::string_view controller_listener = {});
// The `end` that read_kafka_metadata returns, without a replay.
result<log_end> find_metadata_end(log::disk& disk, const std::string& directory);

std::vector<std::byte> encode_metadata_part(const kafka_metadata& from);
result<kafka_metadata> decode_metadata_part(bytes_view part);

// The replicas that had every committed record when they last ran: the ISR and the ELR, or else the last known ELR.
// The leader is first.
std::vector<broker_id> eligible_leaders(const metadata::partition_state& state);
// The brokers that have at least one replica, sorted.
std::vector<broker_id> replica_hosts(const metadata::image& image);

// The records that the cluster starts with. No partition has a leader, and each is in a state from which the controller
// elects a safe one. `nodes` are the nodes that take part in the import.
std::vector<metadata::record> initial_records(const metadata::image& kafka, std::span<const node_inventory> nodes);

}  // namespace jackdaw::migration
