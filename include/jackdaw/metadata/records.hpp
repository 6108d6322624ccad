// The records of the cluster's replicated log: each is one fact that changes the image. The controller decides by
// yielding records; applying them (image.hpp) is the only thing that changes cluster state.
//
// The records of one raft entry are applied together or not at all.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <variant>
#include <vector>

#include "jackdaw/base/bytes.hpp"
#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/result.hpp"
#include "jackdaw/metadata/acl_records.hpp"
#include "jackdaw/metadata/broker_list.hpp"
#include "jackdaw/metadata/credential_records.hpp"
#include "jackdaw/metadata/group_records.hpp"
#include "jackdaw/metadata/remote_records.hpp"
#include "jackdaw/metadata/replica_directories.hpp"
#include "jackdaw/metadata/token_records.hpp"
#include "jackdaw/metadata/transaction_records.hpp"

namespace jackdaw::metadata {

// Counts the changes of a partition's state, so that a change decided on an older state is refused.
using partition_epoch = strong_ordinal<struct partition_epoch_tag, std::int32_t, -1>;

// Kafka's numbers for kinds of config resource (KIP-133, KIP-714, KIP-848).
enum class config_resource : std::uint8_t { topic = 2, broker = 4, broker_logger = 8, client_metrics = 16, group = 32 };

// Explicitly set keys of one resource, in the order of keys.
using config_map = std::map<std::string, std::string, std::less<>>;

// The name of the broker resource that holds the defaults of all brokers.
inline constexpr const char* default_broker_resource = "";

// Everything the cluster knows of one partition.
struct partition_state {
  broker_list replicas;  // the preferred leader first
  broker_list isr;
  // Non-empty only while a reassignment runs (KIP-455).
  broker_list adding_replicas;
  broker_list removing_replicas;
  // Eligible leader replicas and the last known ones (KIP-966).
  broker_list elr;
  broker_list last_known_elr;
  // Replicas whose brokers are there, but can't use their logs: a data directory failed (KIP-112, KIP-858), or a log
  // lost its end. They neither lead nor are in sync.
  broker_list lost_replicas;
  replica_directories directories;
  broker_id leader;  // -1: none
  jackdaw::leader_epoch leader_epoch{0};
  metadata::partition_epoch partition_epoch{0};
  // The leader was elected unclean and hasn't said yet that it recovered (KIP-704).
  bool leader_recovering = false;
  // The reassignment in progress was started by automatic balancing.
  bool is_balancing = false;
  // No replica has ever accepted a record, so none has a log. The controller alone maintains the ISR. The leader clears
  // the flag with AlterPartition before the first append, and it is never set again.
  bool is_unallocated = false;

  // A replica that a reassignment is adding does not count until the reassignment completes.
  std::size_t replication_factor() const noexcept { return replicas.size() - adding_replicas.size(); }
  // The ISR size that acks=all needs: min.insync.replicas, capped at the replication factor.
  std::size_t effective_min_isr(std::int64_t configured) const noexcept {
    return static_cast<std::size_t>(
        std::max<std::int64_t>(std::min(configured, static_cast<std::int64_t>(replication_factor())), 1));
  }

  bool operator==(const partition_state&) const noexcept = default;
};

struct cluster_created {
  std::string cluster_id;
  // The highest jackdaw.metadata.version of the release that created the cluster. 0.5.0 raises no level above it.
  std::int16_t automatic_format_level = 0;
  // Secret; signs console sessions. The controller repeats this record to add a missing key.
  std::string session_key = {};
  // Positive if the cluster was imported from Kafka. Its log starts at this index, after Kafka's broker epochs.
  std::int64_t import_index = 0;
  bool operator==(const cluster_created&) const = default;
};

struct feature_level_set {
  std::string name;
  std::int16_t level = 0;  // 0 removes the feature
  bool operator==(const feature_level_set&) const = default;
};

struct topic_created {
  std::string name;
  uuid id;
  leader_epoch restored_epoch{0};  // batches with a lower leader epoch were restored from another topic
  bool operator==(const topic_created&) const = default;
};

// The topic's partitions and configs are deleted with it.
struct topic_deleted {
  uuid id;
  bool operator==(const topic_deleted&) const = default;
};

// The partitions of a topic are created in order, from 0, without gaps.
struct partition_created {
  uuid topic;
  partition_id partition;
  partition_state state;
  bool operator==(const partition_created&) const = default;
};

// The whole new state, so that a record's effect doesn't depend on how the old one was reached.
struct partition_changed {
  uuid topic;
  partition_id partition;
  partition_state state;
  bool operator==(const partition_changed&) const = default;
};

// The effect of many `partition_created` and `partition_changed` records, with each distinct state stored once.
// Decisions yield the single records, and compact_records.hpp merges them.
struct partitions_stored {
  struct topic_slots {
    uuid id;
    // Starting at partition 0: an index into `states` for the next partition, or -n to skip n partitions.
    std::vector<std::int32_t> slots;
    bool operator==(const topic_slots&) const = default;
  };
  std::vector<partition_state> states;
  std::vector<topic_slots> topics;
  bool operator==(const partitions_stored&) const = default;
};

// No value: the key is back at its default.
struct config_changed {
  config_resource type = config_resource::topic;
  std::string name;  // topic name, broker id in decimal or default_broker_resource, group id, subscription name
  std::string key;
  std::optional<std::string> value;
  bool operator==(const config_changed&) const = default;
};

struct broker_endpoint {
  std::string listener;
  std::string host;
  std::uint16_t port = 0;
  std::int16_t security_protocol = 0;  // Kafka's number: 0 PLAINTEXT, 1 SSL, 2 SASL_PLAINTEXT, 3 SASL_SSL
  bool operator==(const broker_endpoint&) const = default;
};

// The levels of a feature that a broker's program knows (KIP-584).
struct feature_support {
  std::string name;
  std::int16_t min = 0;
  std::int16_t max = 0;
  bool operator==(const feature_support&) const = default;
};

// Which of a broker's leaderships may move while it is unreachable or excluded, and which ones it should not get.
struct fast_failover_policy {
  std::int64_t version = 0;  // increases with each change within one incarnation of the broker
  bool enabled = false;
  std::vector<uuid> excluded_topics = {};
  std::vector<uuid> incomplete_topics = {};  // sorted; a replica lacks records that another one can serve
  bool operator==(const fast_failover_policy&) const = default;
};

// A broker that is new or came back. Replaces the broker's earlier registration.
struct broker_registered {
  broker_id id;
  broker_epoch epoch;
  uuid incarnation;  // drawn anew at each start of the process
  std::vector<broker_endpoint> endpoints;
  std::optional<std::string> rack;
  bool fenced = false;
  bool shutting_down = false;
  // The broker's last process didn't close its logs, so it may lack records that it had acknowledged (KIP-966). Until
  // it is unfenced.
  bool unclean_end = false;
  std::vector<uuid> directories = {};  // the ids of its data directories (KIP-858); none: not known
  // Those that it had in an earlier registration and hasn't now. `lost_directory` stands for any number of them.
  std::vector<uuid> missing_directories = {};
  std::vector<feature_support> features = {};  // none: its program is older than this list
  std::string node_listener = {};              // the endpoint for other nodes; empty: its program doesn't say
  // What its configuration file says of groups and transactions, for whichever node coordinates them. Nothing: its
  // program doesn't say.
  std::optional<config_map> coordinator_settings = {};
  // The broker's data directories name this epoch. Directories that name an earlier epoch are older copies.
  bool is_noted = false;
  std::optional<fast_failover_policy> fast_failover = {};  // absent: disabled
  bool unreachable = false;      // `shutting_down` or `fenced` is set because the broker does not respond
  bool is_new = false;           // automatic balancing has yet to give the broker its share of the replicas
  broker_list excluded_by = {};  // the leaders that reported it as slow (controller/excluded_brokers.hpp)
  bool is_unlisted = false;      // it is excluded or unreachable, does not respond, and leads nothing
  bool has_expired_session() const noexcept { return fenced && unreachable; }
  bool is_excluded() const noexcept { return !excluded_by.empty(); }
  // Whether Metadata omits it because it does not respond.
  bool is_omitted() const noexcept { return fenced ? unreachable : is_unlisted && (unreachable || is_excluded()); }
  bool operator==(const broker_registered&) const = default;
};

struct broker_changed {
  broker_id id;
  broker_epoch epoch;
  bool fenced = false;
  bool shutting_down = false;
  bool unreachable = false;
  // At the start of a controlled shutdown: its copy of the metadata log is not partial.
  bool has_full_copy = false;
  bool operator==(const broker_changed&) const = default;
};

struct broker_removed {
  broker_id id;
  bool operator==(const broker_removed&) const = default;
};

// `broker` may hand out the producer ids below `next` that no broker was given before.
struct producer_ids_allocated {
  broker_id broker;
  broker_epoch epoch;
  producer_id next;
  bool operator==(const producer_ids_allocated&) const = default;
};

// The clients that a quota is for (KIP-546): one to two of "user", "client-id" or one "ip", in the order of types; no
// name: the default of that type.
struct quota_entity {
  std::map<std::string, std::optional<std::string>> parts;
  auto operator<=>(const quota_entity&) const = default;
};

// No value: the limit is removed.
struct client_quota_changed {
  quota_entity entity;
  std::string key;  // producer_byte_rate, consumer_byte_rate, request_percentage, controller_mutation_rate, ...
  std::optional<double> value;
  bool operator==(const client_quota_changed&) const = default;
};

// No credential: the user's credential of this mechanism is removed.
struct scram_credential_changed {
  scram_user of;
  std::optional<scram_credential> credential;
  bool operator==(const scram_credential_changed&) const = default;
};

// Without `is_there` the entry is removed.
struct acl_changed {
  acl entry;
  bool is_there = true;
  bool operator==(const acl_changed&) const = default;
};

// No token: it has ended.
struct delegation_token_changed {
  std::string id;
  std::optional<delegation_token> token;
  bool operator==(const delegation_token_changed&) const = default;
};

struct group_change;

// A change of a group whose members the coordinator assigns itself, in the form of its kind (group_changes.hpp).
// Replayed by the coordinator, like the records of classic groups, and no part of the image.
struct group_changed {
  std::shared_ptr<const group_change> change;  // never null
  bool operator==(const group_changed& other) const;
};

struct registry_change;

// A change of the schema registry (registry_changes.hpp). Replayed by the registry's part of the state, and no part of
// the image.
struct registry_changed {
  std::shared_ptr<const registry_change> change;  // never null
  bool operator==(const registry_changed& other) const;
};

struct cluster_link;  // link_records.hpp
struct mirror_topic;

// Without `link`, the link is deleted.
struct link_changed {
  std::string name;
  std::shared_ptr<const cluster_link> link;
  bool operator==(const link_changed& other) const;
};

struct mirror_changed {
  uuid topic;
  std::shared_ptr<const mirror_topic> mirror;  // never null
  bool operator==(const mirror_changed& other) const;
};

// This cluster never issues the IDs from `first` to `end` - 1, so in a mirror topic they belong to the source.
struct producer_ids_skipped {
  producer_id first{0};
  producer_id end{0};
  bool operator==(const producer_ids_skipped&) const = default;
};

using record_kinds =
    std::variant<cluster_created, feature_level_set, topic_created, topic_deleted, partition_created, partition_changed,
                 config_changed, broker_registered, broker_changed, broker_removed, producer_ids_allocated,
                 client_quota_changed, group_stored, group_removed, offsets_committed, offsets_removed,
                 transaction_stored, transaction_removed, offsets_pending, offsets_settled, group_changed,
                 scram_credential_changed, acl_changed, delegation_token_changed, registry_changed, partitions_stored,
                 remote_root_added, remote_topic_changed, remote_log_changed, remote_deletion_changed, link_changed,
                 mirror_changed, producer_ids_skipped, remote_claim, restored_tail_changed, sessions_revoked>;

// A class, so that its special members are compiled once: the variant's own instantiate code for every kind in each
// unit.
struct record : record_kinds {
  using record_kinds::variant;
  record() noexcept {}
  record(const record& other);
  record(record&& other) noexcept;
  record& operator=(const record& other);
  record& operator=(record&& other) noexcept;
  ~record();
};

// Records that were decided together, shared by later decisions, the log and the replay. Never null or empty.
using record_batch = std::shared_ptr<const std::vector<record>>;

// The metadata log and its snapshots use `packed`.
enum class offset_encoding : bool { plain, packed };

// The payload of one raft entry, or of one piece of a snapshot (docs/development/formats/metadata.md).
std::vector<std::byte> encode(std::span<const record> records);
std::vector<std::byte> encode(std::span<const record> records, offset_encoding offsets);

// Adds encoded cluster events to a payload. They change no state, and earlier releases skip them.
void attach_events(std::vector<std::byte>& payload, bytes_view events);
// A view into the payload; empty if it has no events. Takes constant time.
bytes_view events_in(bytes_view payload);

// Whether the record is about committed offsets or transactions. A partial copy of the metadata log lacks these.
bool is_omitted_from_partial_copy(const record& r) noexcept;
// The payload without those records. Nothing if it has none. Does not parse the records.
std::optional<std::vector<std::byte>> partial_copy_of(bytes_view payload);

// About the bytes that a record takes in a payload, to keep payloads small.
std::size_t roughly_bytes(const record& r) noexcept;

// errc::unsupported: written by a newer version of Jackdaw, with records that this one doesn't know; it can't follow
// the log any further. errc::corrupt: not a payload.
result<std::vector<record>> decode(bytes_view payload);

// For logs and `jackdaw log dump`: the record's name, e.g. "topic_created".
const char* name_of(const record& r) noexcept;

}  // namespace jackdaw::metadata
