#include "auditor.hpp"

#include <utility>

#include "entry/shard_state.hpp"
#include "jackdaw/broker/http_audit.hpp"

namespace jackdaw::broker {
namespace {

constexpr std::size_t http_callers_max = 10'000;

// The marker for unknown membership is not a group.
std::span<const std::string> audited_groups(std::span<const std::string> groups) noexcept {
  return !groups.empty() && groups.front() == security::unknown_groups ? groups.subspan(1) : groups;
}

// The password check is shared by the HTTP listeners, and reports the listener "HTTP".
audit::access_path path_of_failed_login(const refused_login& login) noexcept {
  if (login.mechanism == "OIDC") return audit::access_path::console;
  return login.mechanism == "Basic" || login.mechanism == "Bearer" ? audit::access_path::http
                                                                   : audit::access_path::kafka;
}

}  // namespace

auditor::auditor(shard_state& shard, audit::sink& out)
    : shard_(shard), out_(out), counts_(out), flush_timer_(shard.timers, shard.tasks) {}

auditor::~auditor() = default;

audit::access auditor::access_of(const caller& from, const connection* client) noexcept {
  return {.principal = from.name,
          .groups = audited_groups(from.groups),
          .token_id = from.token_id,
          .host = from.host,
          .listener = client != nullptr ? std::string_view(client->info.listener) : std::string_view(),
          .mechanism = audit_mechanism_of(from.proof)};
}

void auditor::authenticated(const connection& c, std::string_view mechanism) {
  auto key = access_of(*c.from, &c);
  key.operation = "Authenticate";
  key.mechanism = mechanism;
  auto entry = audit::record_of(key, shard_.now.wall);
  entry.kind = audit::record_kind::authentication;
  out_.submit(std::move(entry));
}

void auditor::authentication_failed(const refused_login& login) {
  const audit::access key{.principal = login.whom,
                          .host = host_of(login.peer),
                          .listener = login.listener,
                          .mechanism = login.mechanism,
                          .path = path_of_failed_login(login),
                          .operation = "Authenticate",
                          .result = audit::outcome::denied,
                          .error = login.reason};
  auto entry = audit::record_of(key, shard_.now.wall);
  entry.kind = audit::record_kind::authentication;
  out_.submit(std::move(entry));
}

void auditor::rejected(const connection& c, std::string_view operation, std::string_view reason) {
  auto key = access_of(*c.from, &c);
  key.operation = operation;
  key.result = audit::outcome::denied;
  key.error = "CONNECTION_CLOSED";
  key.detail = reason;
  count(key);
}

void auditor::acts_as_node(connection& c) {
  if (std::exchange(c.is_audited_as_node, true)) return;
  auto key = access_of(*c.from, &c);
  key.operation = "InterNodeConnection";
  count(key);
}

void auditor::http_authenticated(const audit::actor& who) {
  if (who.mechanism.empty()) return;
  if (http_callers_.size() >= http_callers_max) http_callers_.clear();
  auto key = who.principal;
  for (const auto* part : {&who.token_id, &who.host, &who.listener, &who.mechanism}) key.append(1, '\0').append(*part);
  if (!http_callers_.insert(std::move(key)).second) return;
  out_.submit(
      {.kind = audit::record_kind::authentication, .time = shard_.now.wall, .who = who, .operation = "Authenticate"});
  schedule_flush();
}

void auditor::http_request(audit::record entry) {
  const auto& who = entry.who;
  http_authenticated(who);
  if (entry.kind != audit::record_kind::data_access && !who.principal.empty()) return out_.submit(std::move(entry));
  audit::access key{.principal = who.principal,
                    .groups = audited_groups(who.groups),
                    .token_id = who.token_id,
                    .host = who.host,
                    .listener = who.listener,
                    .mechanism = who.mechanism,
                    .path = who.path,
                    .operation = entry.operation,
                    .action = entry.action,
                    .result = entry.result,
                    .error = entry.error};
  if (entry.resources.empty()) count(key);
  for (const auto& resource : entry.resources) {
    key.resource_type = resource.type;
    key.resource_name = resource.name;
    count(key);
  }
}

void auditor::count(const audit::access& key, std::span<const audit::offset_range> ranges) {
  counts_.add(key, shard_.now.wall, ranges);
  is_stopped_ ? flush() : schedule_flush();
}

void auditor::schedule_flush() {
  if (is_stopped_ || flush_timer_.is_set()) return;
  flush_timer_.set(shard_.now.steady + out_.aggregation_interval(), [this] {
    flush();
    if (!counts_.empty()) schedule_flush();
  });
}

void auditor::flush() {
  counts_.flush();
  http_callers_.clear();
}

void auditor::stop() {
  is_stopped_ = true;
  flush_timer_.cancel();
  flush();
}

}  // namespace jackdaw::broker
