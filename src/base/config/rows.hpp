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
inline constexpr std::string_view no_cordon = "new partitions go to every data directory";
inline constexpr std::string_view no_internals = "it belongs to the inside of Apache Kafka";
inline constexpr std::string_view own_buffers = "the cleaner reads and writes a megabyte at a time, or a batch";
inline constexpr std::string_view one_fetcher = "each shard fetches from each broker by a connection of its own";
inline constexpr std::string_view no_java = "Java classes can't be loaded";
inline constexpr std::string_view no_metrics = "metrics are measured in another way";
inline constexpr std::string_view no_offsets_topic = "committed offsets live in the metadata quorum, not in a topic";
inline constexpr std::string_view no_purgatory = "a waiting request is forgotten when it ends";
inline constexpr std::string_view fixed_waits = "waits between nodes are fixed";
inline constexpr std::string_view fixed_pieces = "it is always 1 MiB";
inline constexpr std::string_view no_kerberos = "Kerberos isn't served";
inline constexpr std::string_view no_oauth = "it is for clients that fetch tokens, or for another way to check them";
inline constexpr std::string_view newest_tls = "the newest version that both sides have is taken";
inline constexpr std::string_view no_refresh = "nodes log in to each other by PLAIN and SCRAM, which don't expire";
inline constexpr std::string_view any_names = "new certificates are taken up whatever names they have";
inline constexpr std::string_view no_samples = "the rate is kept by pauses, not by samples";
inline constexpr std::string_view says_what_is_served = "says whether `consumer`, `share` and `streams` are served";
inline constexpr std::string_view one_assignor = "there is one way, `sticky`";
inline constexpr std::string_view no_offload = "assignments are computed at once";
inline constexpr std::string_view paced =
    "unless it is set, members report every 0.1 to 5 s, the more often the fewer they are";
inline constexpr std::string_view few_pauses =
    "not set: at once, but in large groups what comes within some milliseconds is assigned together";
inline constexpr std::string_view kept_descriptions =
    "descriptions of topologies are kept with their groups, without a plugin";
inline constexpr std::string_view assigned_at_once = "who reads what is settled with each change, at once";
inline constexpr std::string_view one_share_assignor = "there is one way: every partition has a reader, evenly";
inline constexpr std::string_view no_share_topic =
    "the state of share groups lives in the metadata quorum, not in a topic";
inline constexpr std::string_view no_threads = "one thread per shard does all of it: `jackdaw.shards`";
inline constexpr std::string_view no_tiered = "there is no remote storage";
inline constexpr std::string_view no_pauses = "the leader asks once, and the client again";
inline constexpr std::string_view made_when_read = "read when the topic is made, for whoever looks at it first";
inline constexpr std::string_view made_on_fewer =
    "read when the topic is made, for whoever looks at it first; if there are fewer brokers then, as many as they are";
inline constexpr std::string_view no_transactions_topic = "transactions live in the metadata quorum, not in a topic";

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
