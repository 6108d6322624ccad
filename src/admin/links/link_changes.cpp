// AlterClusterLink: finds the link coordinator and retries while it changes.
#include <algorithm>

#include "jackdaw/admin/links.hpp"
#include "jackdaw/protocol/messages/alter_cluster_link.hpp"
#include "link_responses.hpp"

namespace jackdaw::admin {
namespace {

using link_change_response = protocol::alter_cluster_link_response;

std::string failed_link_action(const link_request& request) {
  const auto verb = [&request]() -> std::string {
    switch (request.action) {
      case link::action::create: return "create";
      case link::action::pause: return "pause";
      case link::action::resume: return "resume";
      case link::action::remove: return "delete";
      case link::action::sync: return "synchronize";
      case link::action::promote: return "promote the topics of";
      case link::action::failover: return "fail over";
      case link::action::failback: return "fail back";
      case link::action::recopy: return "recopy the topics of";
      default: return "alter";
    }
  };
  return "Cannot " + verb() + " link " + request.name;
}

// The result refers to the strings of `request`.
protocol::alter_cluster_link_request to_link_message(const link_request& request, std::int32_t timeout_ms) {
  protocol::alter_cluster_link_request out;
  out.name = request.name;
  out.action = static_cast<std::int8_t>(request.action);
  out.validate_only = request.validate_only;
  // The broker must give up first, or the caller would not learn that the source is the one that is unreachable.
  out.timeout_ms = timeout_ms - timeout_ms / 6;
  for (const auto& [key, value] : request.settings) {
    auto& setting = out.settings.emplace_back();
    setting.key = key;
    setting.value.reset();
    if (value) setting.value = as_bytes(*value);
  }
  if (request.topics) out.topics = *request.topics;
  out.fence = (request.skipped_checks & static_cast<std::int32_t>(link::promotion_check::fence)) == 0;
  out.skipped_checks = request.skipped_checks;
  out.quiet_ms = static_cast<std::int32_t>(std::min<std::int64_t>(request.quiet_period.count(), INT32_MAX));
  return out;
}

link_result to_link_result(const link_change_response& in) {
  link_result out;
  out.source_cluster_id = without_control_characters(in.source_cluster_id);
  for (const auto& t : in.topics) {
    out.topics.push_back({without_control_characters(t.name), static_cast<link::topic_outcome>(t.outcome),
                          without_control_characters(t.message), t.partitions, t.lag_records, t.lag_ms,
                          t.open_transactions});
  }
  std::ranges::sort(out.topics, {}, &link_topic_result::topic);
  for (const auto& warning : in.warnings) out.warnings.push_back(without_control_characters(warning));
  out.report = link::read_report(in);
  return out;
}

void back_off_link_request(net::client& client) {
  const auto until = net::client::clock::now() + retry_pause;
  while (net::client::clock::now() < until && !client.has_expired()) client.poll(retry_pause);
  // A failure here shows again in the next request.
  static_cast<void>(client.refresh_metadata(std::vector<std::string>{}));
}

}  // namespace

std::size_t link_result::count(link::topic_outcome outcome) const noexcept {
  return static_cast<std::size_t>(std::ranges::count(topics, outcome, &link_topic_result::outcome));
}

bool is_transient_link_failure(const failure& why) noexcept {
  switch (why.code) {
    case protocol::error_code::none: return why.status == failure_kind::unreachable;
    case protocol::error_code::not_coordinator:
    case protocol::error_code::coordinator_not_available:
    case protocol::error_code::coordinator_load_in_progress:
    case protocol::error_code::not_controller:
    case protocol::error_code::request_timed_out: return true;
    default: return false;
  }
}

link_result alter_link(net::client& client, const link_request& request) {
  load_brokers(client);
  const auto deadline = net::client::clock::now() + client.options().request_timeout;
  const auto message = to_link_message(request, timeout_of(client));
  bool may_have_applied = false;
  for (broker_id to = net::client::any_broker;;) {
    const auto response = client.call<link_change_response>(message, to);
    if (response && response->body.error_code == protocol::error_code::none) return to_link_result(response->body);
    auto why = response
                   ? link_refusal(failed_link_action(request), response->body.error_code, response->body.error_message)
                   : link_call_failure(response.error());
    if (may_have_applied && request.action == link::action::remove && why.status == failure_kind::not_found) return {};
    if (may_have_applied && why.status == failure_kind::already_exists)
      why.text.insert(why.reason().size(), "; an earlier attempt of this request may have created it");
    // A promotion cannot reach the source. The caller decides whether to wait for it.
    const bool is_source_unavailable = why.code == protocol::error_code::coordinator_not_available ||
                                       why.code == protocol::error_code::request_timed_out;
    if (is_source_unavailable && request.action == link::action::promote) throw failure(why);
    if (!is_transient_link_failure(why) || net::client::clock::now() >= deadline || client.has_expired())
      throw failure(why);
    const bool is_redirect = why.code == protocol::error_code::not_coordinator;
    may_have_applied = may_have_applied || (!is_redirect && !request.validate_only);
    // Only the first redirect is followed immediately: two brokers may name each other until their metadata agrees.
    const bool follows = is_redirect && to == net::client::any_broker && response->body.coordinator_id.value() >= 0;
    to = follows ? response->body.coordinator_id : net::client::any_broker;
    if (!follows) back_off_link_request(client);
  }
}

std::string_view outcome_name(link::topic_outcome outcome) noexcept {
  switch (outcome) {
    case link::topic_outcome::ready: return "ready";
    case link::topic_outcome::waiting: return "waiting";
    case link::topic_outcome::rejected: return "rejected";
    case link::topic_outcome::done: return "done";
  }
  return "unknown";
}

}  // namespace jackdaw::admin
