#include "jackdaw/admin/event_sentences.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "jackdaw/base/counted.hpp"
#include "jackdaw/base/utf8.hpp"

namespace jackdaw::admin {
namespace {

struct event_pattern {
  std::string_view type;
  std::string_view pattern;
};

constexpr event_pattern event_patterns[] = {
    {"topic_created",
     "Topic {topic} was created[ with {partition_count:partition} and replication factor {replication_factor}]"},
    {"topic_deleted", "Topic {topic} was deleted"},
    {"partitions_added", "Topic {topic} grew from {old_count} to {new_count:partition}"},
    {"records_deleted",
     "Records before offset {new_start_offset} were deleted from partition {partition} of topic {topic}"},
    {"remote_data_deleted", "The remote data of topic {topic} was deleted"},
    {"records_produced",
     "Records were produced from the console to partition {partition} of topic {topic}[ at offset {offset}]"},
    {"transaction_aborted",
     "An administrator aborted the transaction of producer {producer_id} in partition {partition} of topic {topic}"},
    {"transaction_committed",
     "An administrator committed the transaction of producer {producer_id} in partition {partition} of topic {topic}"},
    {"producer_fenced", "The producer with transactional ID {transactional_id} was fenced from the console"},
    {"config_changed",
     "Config {key}[ of topic {topic}][ of group {group}][ of {resource}] changed from {old} to {new}"},
    {"feature_changed", "Feature {feature} changed from level {old_level} to {new_level}"},
    {"quota_changed",
     "Quota {key}[ for user {quota_user}][ for client ID {quota_client_id}][ for IP address {quota_ip}] changed from "
     "{old} to {new}"},
    {"acl_created",
     "An ACL was created[ for {acl_principal}][: {permission} {operation} on {resource_type} {resource}]"},
    {"acl_deleted",
     "An ACL was deleted[ for {acl_principal}][: {permission} {operation} on {resource_type} {resource}]"},
    {"credential_set", "The {mechanism} credential of user {user} was set"},
    {"credential_deleted", "The {mechanism} credential of user {user} was deleted"},
    {"token_created", "Delegation token {token_id} was created for {owner}"},
    {"token_renewed", "Delegation token {token_id} of {owner} was renewed"},
    {"token_removed", "Delegation token {token_id} of {owner} was removed"},
    {"schema_registered", "Schema {schema_id} was registered as version {version} of subject {subject}"},
    {"schema_deleted", "Schemas of subject {subject} were deleted[: versions {versions}]"},
    {"schema_config_changed",
     "The schema config[ of subject {subject}] changed[ to compatibility level {compatibility}][ to mode {mode}]"},
    {"offsets_reset", "The offsets of group {group} were reset in[ {partition_count:partition} of] topic {topic}"},
    {"offsets_deleted",
     "The offsets of group {group} were deleted in[ {partition_count:partition} of] topic {topic}[: {reason:}]"},
    {"group_deleted", "Group {group} was deleted[: {reason:}]"},
    {"rebalance_started", "Group {group} started a rebalance[: {reason:}]"},
    {"rebalance_completed",
     "Group {group} completed a rebalance[ with {member_count:member}][ in {duration_ms} ms][: {reason:}]"},
    {"controller_elected", "Node {controller} became the active controller[ in epoch {epoch}]"},
    {"voter_added", "Node {voter} was added as a quorum voter"},
    {"voter_removed", "Node {voter} was removed as a quorum voter"},
    {"broker_registered", "Broker {broker} registered[ after an {previous_shutdown} shutdown]"},
    {"broker_unfenced", "Broker {broker} was unfenced"},
    {"broker_fenced", "Broker {broker} was fenced[: {reason:}]"},
    {"broker_unreachable", "Broker {broker} became unreachable[: {reason:}]"},
    {"broker_reachable", "Broker {broker} became reachable again"},
    {"follower_slow",
     "Broker {broker} reported follower {follower} as slow[: it took {delay_ms} ms, and other replicas "
     "{other_delay_ms} ms]"},
    {"follower_recovered", "Broker {broker} no longer reports follower {follower} as slow"},
    {"broker_excluded", "Broker {broker} was excluded[, because brokers {reported_by} reported it as slow]"},
    {"broker_readmitted", "Broker {broker} is no longer excluded"},
    {"broker_shutting_down", "Broker {broker} started a controlled shutdown"},
    {"broker_stopped", "Broker {broker} completed its controlled shutdown"},
    {"broker_unregistered", "Broker {broker} was unregistered"},
    {"reassignment_started", "The reassignment of {@}[ from replicas {old_replicas} to {new_replicas}] started"},
    {"reassignment_completed", "The reassignment of {@}[ from replicas {old_replicas} to {new_replicas}] completed"},
    {"reassignment_cancelled", "The reassignment of {@} was cancelled"},
    {"auto_balance_started", "Automatic balancing started[ for brokers {brokers}]"},
    {"auto_balance_paused", "Automatic balancing paused[ for brokers {brokers}][: {reason:}]"},
    {"auto_balance_completed", "Automatic balancing completed[ for brokers {brokers}]"},
    {"auto_balance_stopped", "Automatic balancing stopped[ for brokers {brokers}][: {reason:}]"},
    {"self_healing_started", "Self-healing started[: {reason:}]"},
    {"self_healing_move_started",
     "Self-healing started to move partition {partition} of topic {topic} from {source} to {destination}[: {reason:}]"},
    {"self_healing_move_cancelled",
     "Self-healing cancelled the move of partition {partition} of topic {topic}[: {reason:}]"},
    {"self_healing_paused", "Self-healing paused[: {reason:}]"},
    {"self_healing_stalled", "Self-healing stalled[: {reason:}]"},
    {"self_healing_completed", "Self-healing completed"},
    {"self_healing_stopped", "Self-healing stopped[: {reason:}]"},
    {"leader_changed", "The leader of {@} changed[ from broker {old_leader}][ to broker {new_leader}][: {reason:}]"},
    {"unclean_election",
     "An unclean election made broker {new_leader} the leader of {@}, so records may have been lost"},
    {"isr_shrunk", "The ISR of {@} shrank[ by removing broker {removed}][: {reason:}]"},
    {"isr_expanded", "The ISR of {@} expanded[ by adding broker {added}]"},
    {"under_min_isr", "The ISR of {@} fell[ to {isr_size:replica},] below min.insync.replicas[ ({min_isr})]"},
    {"min_isr_restored", "The ISR of {@} reached min.insync.replicas[ ({min_isr})] again"},
    {"partition_offline", "The cluster has no leader for {@}[: {reason:}]"},
    {"partition_online", "Broker {new_leader} brought {@} back online"},
    {"log_truncated",
     "Broker {broker} truncated partition {partition} of topic {topic} from offset {old_end_offset} to "
     "{new_end_offset}[: {reason:}]"},
    {"corrupt_records_found",
     "Broker {broker} found corrupt records at offsets {first_offset} to {last_offset} in partition {partition} of "
     "topic {topic}"},
    {"corrupt_records_repaired",
     "Broker {broker} repaired corrupt records at offsets {first_offset} to {last_offset} in partition {partition} of "
     "topic {topic}"},
    {"corrupt_records_discarded",
     "Broker {broker} discarded corrupt records at offsets {first_offset} to {last_offset} in partition {partition} of "
     "topic {topic}"},
    {"backup_transaction_aborted",
     "Broker {broker} aborted the transaction of producer {producer_id} at offsets {first_offset} to {last_offset} in "
     "partition {partition} of topic {topic}, because its outcome is not in the backup"},
    {"hanging_transaction_aborted",
     "Broker {broker} aborted the transaction of producer {producer_id} at offsets {first_offset} to {last_offset} in "
     "partition {partition} of topic {topic}, because it was open there, but not at the coordinator"},
    {"link_created", "Cluster link {link} was created"},
    {"link_changed", "Cluster link {link} was changed[ and is now {state}][: {keys}]"},
    {"link_deleted", "Cluster link {link} was deleted"},
    {"link_failing", "Cluster link {link} is failing[: {error:}]"},
    {"link_lagging", "Cluster link {link} is lagging[ by {lag_records:record}]"},
    {"link_recovered", "Cluster link {link} recovered"},
    {"mirror_started", "Cluster link {link} started to mirror topic {topic}[: {cause:}]"},
    {"mirror_stopped", "Cluster link {link} stopped mirroring topic {topic}[: {detail:}]"},
    {"mirror_promoted", "Mirror topic {topic} of cluster link {link} was promoted"},
    {"mirror_records_skipped", "Cluster link {link} skipped {count:offset} of topic {topic}"},
    {"events_dropped", "The controller dropped {count:event}"},
};

struct sentence_part {
  std::string text;
  std::vector<std::string_view> keys = {};  // of the fields in the text
};

const events::field* find_event_field(const events::named_event& e, std::string_view key) {
  const auto found = std::ranges::find_if(e.fields, [key](const auto& f) { return f.key == key; });
  return found == e.fields.end() ? nullptr : &*found;
}

// The controller summarizes a change to many topics in one event.
std::string_view event_partitions_pattern(const events::named_event& e) {
  if (find_event_field(e, "topic") == nullptr) return "{partition_count:partition} in {topic_count:topic}";
  const auto* count = find_event_field(e, "partition_count");
  return count != nullptr && events::format_value(*count) == "1" ? "partition {partitions} of topic {topic}"
                                                                 : "partitions {partitions} of topic {topic}";
}

std::optional<sentence_part> fill_placeholder(const events::named_event& e, std::string_view placeholder) {
  const auto colon = placeholder.find(':');
  const auto* found = find_event_field(e, placeholder.substr(0, colon));
  if (found == nullptr) return std::nullopt;
  sentence_part out{events::format_value(*found), {found->key}};
  if (colon == std::string_view::npos) return out;
  const std::string noun(placeholder.substr(colon + 1));
  if (const auto* text = std::get_if<std::string>(&found->value)) {
    out.text.clear();
    if (append_escaped(out.text, *text, quote_escaping::off, events::value_bytes_max) < text->size()) out.text += "...";
  } else if (const auto number = std::get<std::int64_t>(found->value); number >= 0 && !noun.empty()) {
    out.text = counted(static_cast<std::uint64_t>(number), noun);
  }
  return out;
}

// Returns nothing if the event lacks a required field.
std::optional<sentence_part> fill_pattern(const events::named_event& e, std::string_view pattern) {
  sentence_part out;
  for (auto open = pattern.find_first_of("{["); open != std::string_view::npos; open = pattern.find_first_of("{[")) {
    const bool is_optional = pattern[open] == '[';
    const auto close = pattern.find(is_optional ? ']' : '}', open);
    const auto inner = pattern.substr(open + 1, close - open - 1);
    const auto part = is_optional    ? fill_pattern(e, inner)
                      : inner == "@" ? fill_pattern(e, event_partitions_pattern(e))
                                     : fill_placeholder(e, inner);
    if (!part && !is_optional) return std::nullopt;
    out.text += pattern.substr(0, open);
    if (part) {
      out.text += part->text;
      out.keys.insert(out.keys.end(), part->keys.begin(), part->keys.end());
    }
    pattern.remove_prefix(close + 1);
  }
  out.text += pattern;
  return out;
}

}  // namespace

std::string_view sentence_pattern(std::string_view type) noexcept {
  const auto* found = std::ranges::find(event_patterns, type, &event_pattern::type);
  return found == std::end(event_patterns) ? std::string_view() : found->pattern;
}

event_description describe_event(const events::named_event& e) {
  auto filled = fill_pattern(e, sentence_pattern(e.type));
  if (!filled || filled->text.empty()) filled = sentence_part{events::phrase_of(e)};
  event_description out{std::move(filled->text), {}};
  if (!out.sentence.ends_with('.')) out.sentence += '.';
  for (const auto& f : e.fields) {
    if (std::ranges::find(filled->keys, std::string_view(f.key)) == filled->keys.end()) out.details.push_back(f);
  }
  return out;
}

}  // namespace jackdaw::admin
