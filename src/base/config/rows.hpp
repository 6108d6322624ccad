// Constants and helpers for the tables of keys.
//
// A row: name, type or field (fields.hpp), default, check, how it changes, importance, effect, note, help
// [, synonyms [, internal]].
// Values are Kafka's unless the note says otherwise. Sorted by name. After a change run the test with
// JACKDAW_WRITE_DOCS=1 to write docs/reference/configuration.md anew.
#pragma once

#include <span>

#include "fields.hpp"

namespace jackdaw::config_rows {

using enum config_type;
using enum config_update;
using enum config_importance;
using enum config_effect;

inline constexpr std::nullopt_t null = std::nullopt;
inline constexpr bool internal = true;

inline constexpr config_check any{};
constexpr config_check at_least(double min) { return {.what = config_check::kind::range, .min = min}; }
constexpr config_check between(double min, double max) {
  return {.what = config_check::kind::range, .min = min, .max = max};
}
constexpr config_check one_of(std::string_view values) {
  return {.what = config_check::kind::one_of, .values = values};
}
constexpr config_check one_of_no_case(std::string_view values) {
  return {.what = config_check::kind::one_of_no_case, .values = values};
}
inline constexpr config_check gzip_level{.what = config_check::kind::gzip_level};
inline constexpr config_check non_empty{.what = config_check::kind::non_empty};
inline constexpr config_check throttled_replicas{.what = config_check::kind::throttled_replicas};
inline constexpr config_check voters{.what = config_check::kind::quorum_voters};
inline constexpr config_check endpoints{.what = config_check::kind::endpoints};
inline constexpr config_check offset_reset{.what = config_check::kind::offset_reset};
// Lists: any without duplicates, or of certain items; the second kind with at least one item.
inline constexpr config_check items{.what = config_check::kind::items};
inline constexpr config_check some_items{.what = config_check::kind::items, .empty_allowed = false};
constexpr config_check items_of(std::string_view values) {
  return {.what = config_check::kind::items, .values = values};
}
constexpr config_check some_items_of(std::string_view values) {
  return {.what = config_check::kind::items, .values = values, .empty_allowed = false};
}

// Why a key has no effect.
inline constexpr std::string_view no_internals = "it is specific to Apache Kafka's implementation";
inline constexpr std::string_view own_buffers = "the log cleaner reads and writes one megabyte or one batch at a time";
inline constexpr std::string_view no_java = "Java classes cannot be loaded";
inline constexpr std::string_view no_metrics = "metrics are exported in Prometheus format, without Kafka's sampling";
inline constexpr std::string_view no_offsets_topic =
    "committed offsets are stored in the metadata quorum, not in a topic";
inline constexpr std::string_view no_purgatory =
    "there is no purgatory; a delayed request is released when it completes";
inline constexpr std::string_view fixed_waits = "inter-node timeouts and backoffs are fixed";
inline constexpr std::string_view fixed_pieces = "the size is fixed at 1 MiB";
inline constexpr std::string_view no_kerberos = "tickets are renewed from the keytab at half their lifetime";
inline constexpr std::string_view no_oauth = "it applies only to OAuth clients or to Kafka's own token validator";
inline constexpr std::string_view newest_tls = "the highest TLS version that both peers support is negotiated";
inline constexpr std::string_view no_refresh = "nodes do not authenticate to each other with OAuth tokens";
inline constexpr std::string_view any_names = "a replacement certificate is accepted regardless of its names";
inline constexpr std::string_view no_samples = "the rate is enforced by pacing, without sample windows";
inline constexpr std::string_view says_what_is_served = "it controls only `consumer`, `share` and `streams`";
inline constexpr std::string_view one_assignor = "`sticky` is the only assignor";
inline constexpr std::string_view no_offload = "assignments are computed inline";
inline constexpr std::string_view paced = "if unset, the interval grows with the number of members, from 100 ms to 5 s";
inline constexpr std::string_view few_pauses =
    "if unset, assignments are computed immediately, except that large groups batch changes for a few milliseconds";
inline constexpr std::string_view kept_descriptions =
    "topology descriptions are stored with their groups, without a plugin";
inline constexpr std::string_view assigned_at_once = "assignments are recomputed immediately after each change";
inline constexpr std::string_view one_share_assignor =
    "the only assignor distributes all partitions evenly among the members";
inline constexpr std::string_view no_share_topic = "share group state is stored in the metadata quorum, not in a topic";
inline constexpr std::string_view no_threads = "the shard threads do this work; see `jackdaw.shards`";
inline constexpr std::string_view no_index_files = "the indexes of remote segments are cached in memory";
inline constexpr std::string_view no_remote_metadata_topic =
    "remote log metadata is stored in the metadata quorum, not in a topic";
inline constexpr std::string_view no_pauses = "the leader makes one attempt, and the client retries";
inline constexpr std::string_view made_when_read = "it applies when the topic is created, on first access";
inline constexpr std::string_view made_on_fewer =
    "it applies when the topic is created, on first access, and is capped at the number of brokers at that time";
inline constexpr std::string_view no_transactions_topic =
    "transaction state is stored in the metadata quorum, not in a topic";

// The tables, each sorted by name.
std::span<const key_row> broker_log_keys() noexcept;
std::span<const key_row> broker_network_keys() noexcept;
std::span<const key_row> broker_cluster_keys() noexcept;
std::span<const key_row> broker_group_keys() noexcept;
std::span<const key_row> broker_remote_keys() noexcept;
std::span<const key_row> broker_security_keys() noexcept;
std::span<const key_row> broker_own_keys() noexcept;
std::span<const key_row> topic_keys() noexcept;
std::span<const key_row> group_keys() noexcept;
std::span<const key_row> client_metrics_keys() noexcept;
std::span<const key_row> client_quota_keys() noexcept;
std::span<const key_row> ip_quota_keys() noexcept;

}  // namespace jackdaw::config_rows
