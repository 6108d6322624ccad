#include "access_sync.hpp"

#include <set>

#include "context/node_pools.hpp"
#include "jackdaw/protocol/messages/create_acls.hpp"

namespace jackdaw::broker {
namespace {

using link::topic_outcome;
using protocol::error_code;

constexpr std::int8_t any_in_filter = 1;
// For the brokers to learn of a new fence, and to append the writes that they authorized just before it.
constexpr duration fence_settling_time = std::chrono::milliseconds(200);

using source_quotas = call_response<protocol::describe_client_quotas_response>;

task<result<std::vector<metadata::acl>>> read_source_acls(source_client* source, broker_id broker,
                                                          metadata::resource_type type) {
  protocol::describe_acls_request request;
  request.resource_type_filter = static_cast<std::int8_t>(type);
  request.pattern_type_filter = request.operation = request.permission_type = any_in_filter;
  request.resource_name_filter = request.principal_filter = request.host_filter = std::nullopt;
  const auto response = co_await call(to_source(*source, broker), request);
  if (!response) co_return response.error();
  const auto code = response->body.error_code;
  if (code == error_code::none) co_return link::acls_in(response->body, source->limits().memory.limit());
  if (code == error_code::security_disabled) co_return fail(errc::unsupported, "the source has no authorizer for ACLs");
  co_return fail(code == error_code::cluster_authorization_failed ? errc::unsupported : errc::busy,
                 link::source_error("DescribeAcls", code));
}

task<result<source_quotas>> read_source_quotas(source_client* source) {
  const protocol::describe_client_quotas_request request;
  auto response = co_await call(to_source(*source), request);
  if (response && response->body.error_code != error_code::none)
    co_return fail(errc::unsupported, link::source_error("DescribeClientQuotas", response->body.error_code));
  co_return response;
}

task<result<void>> store_access(const link_session* session, protocol::update_cluster_link_request request) {
  const auto verdicts = co_await update_link(session->shard, asker(), std::move(request));
  if (!verdicts.whole.ok()) co_return fail(errc::invalid_argument, describe_verdict(verdicts.whole));
  co_return result<void>();
}

task<result<void>> sync_quotas(const link_session* session) {
  const auto read = co_await read_source_quotas(&session->source);
  if (!read) co_return read.error();
  auto request = session->request(link::action::update_access);
  request.quotas = link::quotas_in(read->body);
  co_return co_await store_access(session, std::move(request));
}

link::topic_verdict fence_failure(const error& why) {
  if (why.code != errc::unsupported) return {topic_outcome::waiting, "cannot fence: " + why.detail};
  return {topic_outcome::rejected, "cannot fence: " + why.detail + ". Stop the producers and promote without --fence."};
}

task<result<void>> create_fences(source_client* source, const std::vector<metadata::acl>* fences) {
  protocol::create_acls_request request;
  for (const auto& a : *fences) {
    request.creations.push_back({static_cast<std::int8_t>(a.type),
                                 a.name,
                                 static_cast<std::int8_t>(a.pattern),
                                 a.principal,
                                 a.host,
                                 static_cast<std::int8_t>(a.operation),
                                 static_cast<std::int8_t>(a.permission),
                                 {}});
  }
  const auto response = co_await call(to_source(*source), request);
  if (!response) co_return response.error();
  for (const auto& row : response->body.results) {
    if (row.error_code == error_code::none) continue;
    co_return fail(row.error_code == error_code::cluster_authorization_failed ? errc::unsupported : errc::busy,
                   link::source_error("CreateAcls", row.error_code));
  }
  co_return result<void>();
}

task<> verify_fences(source_client* source, broker_id broker, link_result* promotion) {
  auto read = co_await read_source_acls(source, broker, metadata::resource_type::topic);
  if (!read) co_return promotion->hold_ready_topics(fence_failure(read.error()));
  const link::topic_acls acls(std::move(*read));
  for (auto& topic : promotion->topics) {
    if (topic.verdict.outcome == topic_outcome::ready && !acls.has_fence(topic.name))
      topic.verdict = {topic_outcome::waiting, "the fence has not reached every source broker"};
  }
}

}  // namespace

task<result<void>> access_sync::sync_acls(const link_session* session) {
  auto read = co_await read_source_acls(&session->source, source_client::any_broker, metadata::resource_type::any);
  if (!read) co_return read.error();
  auto acls = link::acls_to_copy(*session->shard.image, session->source.cluster_id(), std::move(*read));
  // Comparing a long list would occupy the controller's shard in every round.
  const auto local_version = session->shard.image->acls_made_by();
  if (local_version == local_version_ && acls == acls_) co_return result<void>();
  auto request = session->request(link::action::update_access);
  request.acls.emplace();
  for (const auto& a : acls) {
    request.acls->push_back({static_cast<std::int8_t>(a.type),
                             a.name,
                             static_cast<std::int8_t>(a.pattern),
                             a.principal,
                             a.host,
                             static_cast<std::int8_t>(a.operation),
                             static_cast<std::int8_t>(a.permission),
                             {}});
  }
  const auto stored = co_await store_access(session, std::move(request));
  local_version_ = stored ? std::optional(local_version) : std::nullopt;
  acls_ = std::move(acls);
  co_return stored;
}

void access_sync::warn_of_local_acls(const link_session& session, link_result& out) const {
  if (!local_version_) return;
  std::vector<std::string> own;
  for (const auto& a : link::acls_only_here(*session.shard.image, session.source.cluster_id(), acls_))
    own.push_back(a.principal + " on " + a.name);
  if (own.empty()) return;
  out.warnings.push_back("These ACLs exist only in this cluster. Remove those that were revoked at the source: " +
                         some_names(own));
}

task<result<void>> access_sync::run(const link_session* session) {
  result<void> acls;
  result<void> quotas;
  if (session->source.settings().syncs_acls) acls = co_await sync_acls(session);
  if (session->source.settings().syncs_quotas) quotas = co_await sync_quotas(session);
  co_return acls ? quotas : acls;
}

task<result<void>> check_access_permissions(source_client* source) {
  if (source->settings().syncs_acls) {
    const auto read = co_await read_source_acls(source, source_client::any_broker, metadata::resource_type::any);
    if (!read) co_return read.error();
  }
  if (source->settings().syncs_quotas) {
    const auto read = co_await read_source_quotas(source);
    if (!read) co_return read.error();
  }
  co_return result<void>();
}

task<result<void>> sync_schemas(shard_state& shard, link::registry_settings from, bool validate_only) {
  if (from.url.empty()) co_return result<void>();
  const auto& schemas = shard.server().link_schemas;
  if (!schemas) co_return fail(errc::unsupported, "this broker cannot copy schemas");
  // The wait stays on this shard: the registry's thread only holds a weak reference to it.
  struct pending_schemas {
    std::optional<result<void>> value;
    wait_list arrived;
  };
  const auto pending = std::make_shared<pending_schemas>();
  schemas->sync(std::move(from), validate_only,
                [run_at = shard.pools().run_at, home = shard.id(), weak = std::weak_ptr(pending)](result<void> done) {
                  run_at(home, [weak, value = std::move(done)]() mutable {
                    const auto waiting = weak.lock();
                    if (!waiting) return;
                    waiting->value = std::move(value);
                    waiting->arrived.wake_all();
                  });
                });
  while (!pending->value) co_await pending->arrived.wait();
  co_return *pending->value;
}

task<> fence_ready_topics(const link_session* session, const link::source_metadata* source, bool validate_only,
                          link_result* promotion) {
  auto read = co_await read_source_acls(&session->source, source_client::any_broker, metadata::resource_type::topic);
  if (!read) co_return promotion->hold_ready_topics(fence_failure(read.error()));
  const link::topic_acls acls(std::move(*read));
  std::vector<metadata::acl> missing;
  for (auto& topic : promotion->topics) {
    if (topic.verdict.outcome != topic_outcome::ready || acls.has_fence(topic.name)) continue;
    topic.verdict = link::fence_verdict(acls, topic.name);
    missing.push_back(link::fence_marker_of(topic.name));
    missing.push_back(link::fence_of(topic.name));
  }
  if (validate_only || promotion->has(topic_outcome::rejected)) co_return;
  if (!missing.empty()) {
    const auto created = co_await create_fences(&session->source, &missing);
    if (!created) co_return promotion->hold_ready_topics(fence_failure(created.error()));
    co_await pause(session->shard, fence_settling_time);
  }
  std::vector<task<>> parts;
  for (const auto& [id, at] : source->brokers) parts.push_back(verify_fences(&session->source, id, promotion));
  co_await when_all(std::move(parts));
}

}  // namespace jackdaw::broker
