// A cluster event: one change that an operator may ask about afterwards (docs/operations/events.md).
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/time.hpp"

namespace jackdaw::events {

// Types are stored and sent by name, so the order only has to match the table in event_types.cpp.
enum class event_type : std::uint8_t {
  topic_created,
  topic_deleted,
  partitions_added,
  records_deleted,
  remote_data_deleted,
  records_produced,
  transaction_aborted,
  transaction_committed,
  producer_fenced,
  config_changed,
  feature_changed,
  quota_changed,
  acl_created,
  acl_deleted,
  credential_set,
  credential_deleted,
  token_created,
  token_renewed,
  token_removed,
  schema_registered,
  schema_deleted,
  schema_config_changed,
  offsets_reset,
  offsets_deleted,
  group_deleted,
  rebalance_started,
  rebalance_completed,
  controller_elected,
  voter_added,
  voter_removed,
  broker_registered,
  broker_unfenced,
  broker_fenced,
  broker_unreachable,
  broker_reachable,
  follower_slow,
  follower_recovered,
  broker_excluded,
  broker_readmitted,
  broker_shutting_down,
  broker_stopped,
  broker_unregistered,
  reassignment_started,
  reassignment_completed,
  reassignment_cancelled,
  auto_balance_started,
  auto_balance_paused,
  auto_balance_completed,
  auto_balance_stopped,
  self_healing_started,
  self_healing_move_started,
  self_healing_move_cancelled,
  self_healing_paused,
  self_healing_stalled,
  self_healing_completed,
  self_healing_stopped,
  leader_changed,
  unclean_election,
  isr_shrunk,
  isr_expanded,
  under_min_isr,
  min_isr_restored,
  partition_offline,
  partition_online,
  log_truncated,
  corrupt_records_found,
  corrupt_records_repaired,
  corrupt_records_discarded,
  backup_transaction_aborted,
  hanging_transaction_aborted,
  link_created,
  link_changed,
  link_deleted,
  link_failing,
  link_lagging,
  link_recovered,
  mirror_started,
  mirror_stopped,
  mirror_promoted,
  mirror_records_skipped,
  events_dropped,
};

// The ACL operation that a caller needs on the event's topic and group, or on the cluster if the event has neither.
enum class permission : std::uint8_t { describe, describe_configs, alter };

struct log_policy {
  std::size_t burst;  // individual lines per log_limiter window
  bool is_audited;    // summaries must list every resource
};

// A field that names a resource which the event affects.
struct resource_field {
  std::string_view type;  // as in the audit log; empty: an ACL's resource, as `resource_type` and `pattern_type` say
  std::string_view key;
  std::string_view prefix{};  // of the value, if the field can name several types
};

struct type_info {
  event_type type;
  std::string_view name;    // in JSON and in the metadata log
  std::string_view phrase;  // starts the log line
  log_policy log;
  std::span<const resource_field> resources;  // an event without any of these fields affects the cluster
  permission needs = permission::describe;
  bool is_warning = false;
};

std::span<const type_info> all_types() noexcept;
const type_info& info_of(event_type type) noexcept;

// Clients choose many of the values, so each is truncated to this size.
inline constexpr std::size_t value_bytes_max = 1000;
std::string truncated(std::string_view value);
// Whether to_string() quotes the value.
bool needs_quotes(std::string_view value) noexcept;

struct field {
  std::string key;
  std::variant<std::string, std::int64_t> value;
  bool operator==(const field&) const = default;
};

// The client that requested a change, or the reason why the cluster made it. The views belong to the request.
struct origin {
  std::string_view principal{};
  std::string_view host{};
  std::string_view client_id{};
  std::string_view reason{};
};

inline constexpr std::string_view console_client_id = "jackdaw-console";

// Identifies a replicated event on every node. A node's local events have index 0.
struct event_id {
  raft_index index{0};
  std::int32_t sequence = 0;
  auto operator<=>(const event_id&) const = default;
};

struct event {
  event_type type;
  timestamp_ms time;
  event_id id;
  std::vector<field> fields;

  explicit event(event_type of) noexcept : type(of) {}

  event& with(std::string_view key, std::string_view value);
  event& with(std::string_view key, std::int64_t value);
  // Adds nothing if the value is empty.
  event& with_optional(std::string_view key, std::string_view value);
  event& with(const origin& from);

  // Null if the event has no such field.
  const std::string* text(std::string_view key) const noexcept;
  const std::int64_t* number(std::string_view key) const noexcept;
  // Approximate memory use.
  std::size_t bytes() const noexcept;

  bool operator==(const event&) const = default;
};

using event_list = std::vector<event>;

// "Topic deleted (topic=orders principal=User:alice)". Values are quoted and escaped where needed, so that none can
// imitate a field or a line.
std::string to_string(const event& e);

}  // namespace jackdaw::events
