// Feature levels (KIP-584): the levels that this broker supports, and changes of the cluster's levels.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/controller/decision.hpp"
#include "jackdaw/metadata/image.hpp"
#include "jackdaw/protocol/messages/update_features.hpp"

namespace jackdaw::controller {

struct feature_range {
  std::string_view name;
  std::int16_t min;
  std::int16_t max;
};

inline constexpr std::string_view metadata_version_feature = "metadata.version";
// The level of Kafka's metadata.version whose behaviour Jackdaw offers: 4.4-IV2. Above 4.3-IV0 it brings
// dead-letter queues of share groups (31), ranges of addresses in ACLs (32) and UnregisterController (33).
inline constexpr std::int16_t metadata_version_level = 33;

// Eligible leader replicas (KIP-966): 1 on a new cluster, 0 or not set: the cluster doesn't keep them.
inline constexpr std::string_view eligible_replicas_feature = "eligible.leader.replicas.version";
inline constexpr std::int16_t eligible_replicas_level = 1;
bool keeps_eligible_replicas(const metadata::image& image);

// Voters that can change while the quorum runs (KIP-853): 1 on a new cluster. Tools look at it; nothing here depends on
// it, since every quorum can.
inline constexpr std::string_view voters_feature = "kraft.version";
inline constexpr std::int16_t voters_level = 1;

// How transactional producers work (KIP-890): with 2 they get a new epoch with every transaction, and needn't tell the
// coordinator which partitions they write to. Only a cluster that was imported from Kafka can be at level 0.
inline constexpr std::string_view transactions_feature = "transaction.version";
inline constexpr std::int16_t transactions_level = 2;

// Streams groups (KIP-1071): 1 on a new cluster, 0 or not set: members of streams groups are refused.
inline constexpr std::string_view streams_feature = "streams.version";
inline constexpr std::int16_t streams_level = 1;

// Share groups (KIP-932): 1 has them, 2 their dead-letter queues, too (KIP-1191).
inline constexpr std::string_view share_groups_feature = "share.version";
inline constexpr std::int16_t dead_letters_level = 2;

// The consumer protocol for groups (KIP-848): from 1 on members may use it.
inline constexpr std::string_view groups_feature = "group.version";
inline constexpr std::int16_t groups_level = 1;

// These features appear only in registrations: they have no level in the cluster, and clients don't see them.
// Release 0.5.0 requires the first three. The release check also uses the second, which 0.3.0 lacks.
inline constexpr std::string_view directories_feature = "jackdaw.directories";
inline constexpr std::string_view handover_feature = "jackdaw.handover";
inline constexpr std::string_view protection_feature = "jackdaw.protection";
// The broker supports the exclusion of slow brokers.
inline constexpr std::string_view exclusion_feature = "jackdaw.exclusion";

// Only features that Jackdaw really has: clients behave differently at these levels.
std::span<const feature_range> supported_features() noexcept;
// The features that a broker names when it registers.
std::vector<metadata::feature_support> features_of_registration();
// Whether the broker's program knows the feature at this level, by its registration.
bool supports(const metadata::broker_registered& broker, std::string_view feature, std::int16_t level);

struct updated_features {
  verdict outcome;  // of the request as a whole: all features change or none
};

// `version` is the request's: version 0 asks for a downgrade in another way. With validate_only there are no records.
// A level that some registered broker doesn't know is refused.
// A cluster that begins to keep eligible replicas gets one min.insync.replicas for all brokers, as in Kafka. A change
// of that feature is to be followed by a walk (walks.hpp).
decision<updated_features> update_features(const metadata::image& image,
                                           const protocol::update_features_request& request, std::int16_t version,
                                           const broker_config& config);

// The first records of a cluster: its ID and session key, each feature at its highest level, and the
// min.insync.replicas of `config` for all brokers.
std::vector<metadata::record> records_of_new_cluster(std::string cluster_id, const broker_config& config,
                                                     std::string session_key = {});

}  // namespace jackdaw::controller
