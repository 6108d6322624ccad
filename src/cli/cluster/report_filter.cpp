#include "report_filter.hpp"

#include <algorithm>

namespace jackdaw::cli {
namespace {

constexpr const char* redacted_text = "[redacted]";

// Numbers, booleans and enumerations need no entry.
constexpr std::string_view reported_text_settings =
    "advertised.listeners authorizer.class.name broker.rack controller.listener.names "
    "controller.quorum.bootstrap.servers controller.quorum.voters cordoned.log.dirs inter.broker.listener.name "
    "jackdaw.console.listeners jackdaw.http.listeners jackdaw.schema.registry.listeners "
    "listener.security.protocol.map listeners log.dir log.dirs metadata.log.dir sasl.enabled.mechanisms "
    "sasl.mechanism.controller.protocol sasl.mechanism.inter.broker.protocol ssl.enabled.protocols ssl.keystore.type "
    "ssl.truststore.type";

constexpr std::string_view reported_event_fields =
    "added brokers cause compatibility deletion destination feature group isr_size link listeners mechanism min_isr "
    "mode new_leader new_offsets new_replicas old_leader old_offsets old_replicas operation partitions pattern_type "
    "permission previous_shutdown rack reason removed reported_by resource resource_type source state subject topic "
    "topic_id";

constexpr std::string_view reported_findings =
    "broker_cordoned broker_down broker_empty broker_excluded broker_metadata_stale broker_pausing "
    "broker_unresponsive certificate_ends follower_slow network_slow writes_waiting "
    "controller_unreachable corrupt_records directory_failed disk_nearly_full disk_saturated disk_slow disks_uneven "
    "link_incomplete link_paused link_source_only_records link_source_unchecked "
    "link_sync_failing mirror_failing mirror_lagging mirror_stopped no_active_controller "
    "voter_behind remote_checkpoint_stale remote_deletions_postponed "
    "remote_store_unverified self_healing_paused self_healing_stalled";

bool is_in_allow_list(std::string_view list, std::string_view word) {
  return word.find(' ') == std::string_view::npos &&
         (' ' + std::string(list) + ' ').find(' ' + std::string(word) + ' ') != std::string::npos;
}

// Also finds the key in listener.name.LISTENER.KEY and listener.name.LISTENER.MECHANISM.KEY.
const config_key* find_reported_key(config_scope scope, std::string_view name) {
  constexpr std::string_view prefix = "listener.name.";
  if (!name.starts_with(prefix)) return find_key(scope, name);
  for (auto dot = name.find('.', prefix.size()); dot != std::string_view::npos; dot = name.find('.', dot + 1)) {
    if (const auto* key = find_key(scope, name.substr(dot + 1))) return key;
  }
  return nullptr;
}

bool may_report_value(const config_key& key, std::string_view value) {
  using enum config_type;
  if (key.is_sensitive() || !parse(key, value)) return false;
  const bool is_scalar =
      key.type == boolean || key.type == int16 || key.type == int32 || key.type == int64 || key.type == float64;
  if (is_scalar || !key.check.values.empty() || value.empty()) return true;
  // A URL's user information or query. A voter is ID@HOST:PORT.
  const bool may_have_credentials =
      value.find_first_of(key.name == "controller.quorum.voters" ? "?#" : "@?#") != std::string_view::npos;
  return is_in_allow_list(reported_text_settings, key.name) && !may_have_credentials;
}

config_scope scope_of_changed_config(const events::named_event& event) {
  for (const auto& field : event.fields) {
    if (field.key == "topic") return config_scope::topic;
    if (field.key == "group") return config_scope::group;
  }
  return config_scope::broker;
}

}  // namespace

reported_setting filter_setting(config_scope scope, std::string_view name, std::optional<std::string_view> value) {
  const auto* key = find_reported_key(scope, name);
  if (key == nullptr) return {redacted_text, redacted_text};
  return {std::string(name), value && may_report_value(*key, *value) ? std::string(*value) : redacted_text};
}

events::named_event filter_event(events::named_event event) {
  const bool is_config_change = event.type == "config_changed";
  const auto scope = scope_of_changed_config(event);
  std::string setting;  // precedes its values
  for (auto& field : event.fields) {
    auto* text = std::get_if<std::string>(&field.value);
    if (text == nullptr) continue;
    if (is_config_change && field.key == "key") {
      setting = *text;
      *text = filter_setting(scope, setting, std::nullopt).name;
    } else if (is_config_change && (field.key == "old" || field.key == "new")) {
      if (*text != "[default]") *text = filter_setting(scope, setting, *text).value;
    } else if (events::find_type(event.type) == nullptr || !is_in_allow_list(reported_event_fields, field.key)) {
      *text = redacted_text;
    }
  }
  return event;
}

std::string filter_finding(const admin::node_problem& problem) {
  if (std::string_view(problem.name) == "not_checked")
    return "A check failed or was denied";  // its cause can name hosts
  return is_in_allow_list(reported_findings, problem.name) ? problem.found.what : redacted_text;
}

std::string filter_metrics(std::string_view page) {
  std::string samples;
  while (!page.empty()) {
    const auto line = page.substr(0, page.find('\n'));
    page.remove_prefix(std::min(page.size(), line.size() + 1));
    const bool is_own = line.starts_with("kafka_") || line.starts_with("jackdaw_") || line.starts_with("process_");
    // Clients choose the names and attributes of the metrics that they push.
    if (is_own && !line.starts_with("jackdaw_client_metric")) samples.append(line).push_back('\n');
  }
  return samples;
}

}  // namespace jackdaw::cli
