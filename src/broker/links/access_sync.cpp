#include "access_sync.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "access_updates.hpp"
#include "context/node_pools.hpp"
#include "failback_acls.hpp"
#include "jackdaw/controller/mirror_access.hpp"
#include "jackdaw/coordinator/broker_settings.hpp"
#include "jackdaw/protocol/messages/create_acls.hpp"
#include "jackdaw/protocol/messages/describe_cluster.hpp"
#include "jackdaw/security/access.hpp"

namespace jackdaw::broker {
namespace {

using link::topic_outcome;
using protocol::error_code;

constexpr std::int8_t any_in_filter = 1;
// For the brokers to learn of a new fence, and to append the writes that they authorized just before it.
constexpr duration fence_settling_time = std::chrono::milliseconds(200);
// A source logs each request that it denies, and the link's user needs no permission for these.
constexpr duration uncopied_check_interval = std::chrono::minutes(10);
constexpr std::string_view missing_authorizer =
    "this cluster has no authorizer, so it does not enforce ACLs and any client can read the mirrors. Set "
    "authorizer.class.name on every node";

using source_quotas = call_response<protocol::describe_client_quotas_response>;

task<result<source_quotas>> read_source_quotas(source_client* source) {
  const protocol::describe_client_quotas_request request;
  auto response = co_await call(to_source(*source), request);
  if (response && response->body.error_code != error_code::none)
    co_return fail(errc::unsupported, link::source_error("DescribeClientQuotas", response->body.error_code));
  co_return response;
}

task<result<void>> sync_quotas(const link_session* session, std::vector<link::omission>* omitted) {
  const auto read = co_await read_source_quotas(&session->source);
  if (!read) co_return read.error();
  auto request = session->request(link::action::update_access);
  request.quotas = link::quotas_in(read->body);
  std::size_t values = 0;
  if (read->body.entries) {
    for (const auto& entry : *read->body.entries) values += entry.values.size();
  }
  if (values > request.quotas->size()) {
    omitted->push_back({link::omission_kind::quota, "",
                        fmt::format("{} quota(s) have entities with more parts or keys than this cluster supports",
                                    values - request.quotas->size())});
  }
  co_return co_await update_access(session, std::move(request), true, omitted);
}

link::topic_verdict fence_failure(const error& why) {
  return {why.code == errc::unsupported ? topic_outcome::rejected : topic_outcome::waiting,
          fmt::format("cannot fence the source: {}. Fix that, or stop the producers and promote with --no-fence.",
                      why.detail)};
}

// False if the source does not report permissions. CreateAcls then shows it.
task<bool> lacks_alter_on_cluster(source_client* source) {
  protocol::describe_cluster_request request;
  request.include_cluster_authorized_operations = true;
  const auto response = co_await call(to_source(*source), request);
  if (!response || response->body.error_code != error_code::none) co_return false;
  const auto granted = response->body.cluster_authorized_operations;
  co_return granted >= 0 && (granted & 1 << static_cast<int>(metadata::acl_operation::alter)) == 0;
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
    constexpr error_code permanent[] = {error_code::cluster_authorization_failed, error_code::security_disabled,
                                        error_code::policy_violation, error_code::invalid_request};
    co_return fail(std::ranges::count(permanent, row.error_code) != 0 ? errc::unsupported : errc::busy,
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

// Has no value if the source has no authorizer.
using described_source_acls = std::optional<std::vector<metadata::acl>>;

// Adds the ACLs that this cluster cannot represent to `omitted`.
task<result<described_source_acls>> describe_source_acls(source_client* source, broker_id broker,
                                                         metadata::resource_type type,
                                                         std::vector<link::omission>* omitted = nullptr) {
  protocol::describe_acls_request request;
  request.resource_type_filter = static_cast<std::int8_t>(type);
  request.pattern_type_filter = request.operation = request.permission_type = any_in_filter;
  request.resource_name_filter = request.principal_filter = request.host_filter = std::nullopt;
  const auto response = co_await call(to_source(*source, broker), request);
  if (!response) co_return response.error();
  const auto code = response->body.error_code;
  if (omitted != nullptr) link::add_long_acl_names(response->body, *omitted);
  if (code == error_code::security_disabled) co_return described_source_acls();
  if (code != error_code::none) {
    co_return fail(code == error_code::cluster_authorization_failed ? errc::unsupported : errc::busy,
                   link::source_error("DescribeAcls", code));
  }
  auto acls = link::acls_in(response->body, source->limits().memory.limit());
  if (!acls) co_return acls.error();
  co_return described_source_acls(std::move(*acls));
}

void add_unenforced_group_acls(const metadata::image& image, const std::vector<metadata::acl>& acls,
                               std::vector<link::omission>& omitted) {
  if (coordinator::has_groups_claim(image)) return;
  for (const auto& a : acls) {
    if (!a.principal.starts_with(security::group_prefix)) continue;
    omitted.push_back(
        omission_of(a, "it has no effect in this cluster. Set jackdaw.oauth.groups.claim on every broker"));
  }
}

error source_authorizer_error() { return {errc::unsupported, "the source has no authorizer for ACLs"}; }

}  // namespace

task<result<std::vector<metadata::acl>>> read_source_acls(source_client* source, broker_id broker,
                                                          metadata::resource_type type) {
  auto described = co_await describe_source_acls(source, broker, type);
  if (!described) co_return described.error();
  if (!described->has_value()) co_return source_authorizer_error();
  co_return std::move(**described);
}

task<result<access_sync::source_authorizer>> access_sync::sync_acls(const link_session* session,
                                                                    std::vector<link::omission>* omitted) {
  // Connect first. A port with another protocol also seems to send too large a response, which must revoke nothing.
  const auto version = co_await session->source.negotiate(source_client::any_broker, protocol::api_key::describe_acls);
  if (!version) co_return version.error();
  const auto described =
      co_await describe_source_acls(&session->source, source_client::any_broker, metadata::resource_type::any, omitted);
  if (!described && described.error().code == errc::too_large) {
    const auto reported = co_await revoke_copied_grants(session, described.error());
    co_return reported ? described.error() : reported.error();
  }
  if (!described) co_return described.error();
  const auto& read = *described;
  if (!read) co_return source_authorizer::absent;
  const auto image = session->shard.image;
  auto acls = link::acls_to_copy(*image, session->source.cluster_id(), *read);
  for (const auto& a : link::acls_of_local_topics(*image, session->source.cluster_id(), *read, acls)) {
    omitted->push_back(omission_of(a,
                                   "it names an internal topic, or a topic here that is not a mirror of this source. "
                                   "If clients need it, run `jackdaw acl add`"));
  }
  add_unenforced_group_acls(*image, acls, *omitted);
  auto request = session->request(link::action::update_access);
  for (const auto& name : new_mirrors_) request.mirrors.emplace_back().name = name;
  const auto* current = image->find_link(session->link.name);
  if (current != nullptr && session->shard.access.is_open_without_acls)
    controller::add_placeholder_acls(*image, *current, request.mirrors, acls);
  request.acls.emplace();
  for (const auto& a : acls) request.acls->push_back(source_acl_of(a));
  const bool has_changed = acls_ != acls || !new_mirrors_.empty();
  const auto stored = co_await update_access(session, std::move(request), has_changed, omitted);
  acls_.reset();
  if (!stored) co_return stored.error();
  acls_ = std::move(acls);
  co_return source_authorizer::present;
}

task<result<void>> access_sync::prepare_mirrors(const link_session* session, std::vector<std::string> names) {
  new_mirrors_ = std::move(names);
  if (new_mirrors_.empty()) co_return result<void>();
  std::vector<link::omission> ignored;  // run() reports them
  const auto synced = co_await sync_acls(session, &ignored);
  // ACLs protect nothing unless both clusters enforce them. During a rolling restart, only some brokers may do so.
  const bool is_enforced_here = session->shard.access.is_enforced || session->shard.has_authorizer();
  if (synced || !is_enforced_here) co_return result<void>();
  co_return synced.error();
}

// A check that fails makes the report unknown. It does not fail the round, because the link does not copy these.
task<> access_sync::look_for_uncopied(const link_session* session) {
  const auto now = session->shard.now.steady;
  if (looked_at_ && now - *looked_at_ < uncopied_check_interval) co_return;
  std::vector<link::omission> found;
  bool is_transient = false;
  const auto add_unchecked = [&](std::string_view what, std::string_view permission, const error& why) {
    is_transient = is_transient || why.code != errc::unsupported;
    found.push_back({link::omission_kind::unchecked, "",
                     fmt::format("the source's {} ({}). The check requires {} on the source cluster", what, why.detail,
                                 permission)});
  };
  if (!session->source.settings().syncs_acls) {
    const auto read =
        co_await describe_source_acls(&session->source, source_client::any_broker, metadata::resource_type::any);
    if (read && read->has_value() && !(*read)->empty())
      found.push_back({link::omission_kind::acl, "", "the source has ACLs. To copy them, use --acls"});
    if (!read) add_unchecked("ACLs", "DESCRIBE", read.error());
  }
  if (!session->source.settings().syncs_quotas) {
    const auto read = co_await read_source_quotas(&session->source);
    if (read && read->body.entries && !read->body.entries->empty())
      found.push_back({link::omission_kind::quota, "", "the source has client quotas. To copy them, use --quotas"});
    if (!read) add_unchecked("client quotas", "DESCRIBE_CONFIGS", read.error());
  }
  uncopied_ = std::move(found);
  if (!is_transient) looked_at_ = now;
}

void access_sync::warn_of_local_acls(const link_session& session, link_result& out) const {
  if (!acls_) return;
  std::vector<std::string> own;
  for (const auto& a : link::acls_only_here(*session.shard.image, session.source.cluster_id(), *acls_))
    own.push_back(a.principal + " on " + a.name);
  if (own.empty()) return;
  out.warnings.push_back("These ACLs exist only in this cluster. Remove those that were revoked at the source: " +
                         some_names(own));
}

void access_sync::check_promotion(const link_session& session, const link_command& command, link_result& out) const {
  const auto& image = *session.shard.image;
  const auto* current = image.find_link(session.link.name);
  if (!acls_ || current == nullptr) return;
  // Topics that were created after the failover have no fork points, but the old primary's ACLs also apply to them.
  const bool has_failed_back = metadata::has_failed_back(image, *current);
  std::set<std::string_view> checked;
  for (const auto& topic : out.topics) {
    const auto* local = image.find_topic(topic.name);
    const auto* mirror = local != nullptr ? image.find_mirror(local->id()) : nullptr;
    if (mirror != nullptr && mirror->is_read_only() && (has_failed_back || !mirror->failback_forks().empty()))
      checked.insert(topic.name);
  }
  if (checked.empty()) return;
  std::set<metadata::acl> accepted(acls_->begin(), acls_->end());
  // The link has just synchronized the ACLs that it owns, but this shard's image may not show the removals yet.
  for (const auto& [entry, is_owned] : current->mirrored_acls) {
    if (is_owned) accepted.insert(entry);
  }
  reject_unmatched_grants(session, command, std::move(checked), std::move(accepted), out);
}

task<result<void>> access_sync::run(const link_session* session) {
  co_await look_for_uncopied(session);
  auto omitted = uncopied_;
  result<void> acls;
  result<void> quotas;
  if (session->source.settings().syncs_acls) {
    if (!session->shard.access.is_enforced)
      omitted.push_back({link::omission_kind::acl, "", std::string(missing_authorizer)});
    const auto synced = co_await sync_acls(session, &omitted);
    if (!synced) acls = synced.error();
    if (synced && *synced == source_authorizer::absent) acls = source_authorizer_error();
  }
  if (session->source.settings().syncs_quotas) quotas = co_await sync_quotas(session, &omitted);
  if (!acls) omitted.push_back({link::omission_kind::acl, "", acls.error().detail});
  if (!quotas) omitted.push_back({link::omission_kind::quota, "", quotas.error().detail});
  omissions_ = std::move(omitted);
  co_return acls ? quotas : acls;
}

result<void> check_local_authorizer(const shard_context& shard, const metadata::config_map& before,
                                    const link::settings& after) {
  if (!after.syncs_acls || shard.access.is_enforced) return {};
  // A link that already copies ACLs must still accept new credentials.
  if (const auto old = link::parse_settings(before); old && old->syncs_acls) return {};
  return fail(errc::invalid_argument, fmt::format("Cannot copy ACLs: {}, or omit --acls.", missing_authorizer));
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

task<result<void>> sync_schemas(shard_context& shard, link::registry_settings from, bool validate_only) {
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

task<std::vector<metadata::acl>> plan_fences(source_client* source, link_result* promotion) {
  std::vector<metadata::acl> missing;
  auto read = co_await read_source_acls(source, source_client::any_broker, metadata::resource_type::topic);
  if (!read) {
    promotion->hold_ready_topics(fence_failure(read.error()));
    co_return missing;
  }
  const link::topic_acls acls(std::move(*read));
  for (auto& topic : promotion->topics) {
    if (topic.verdict.outcome != topic_outcome::ready || acls.has_fence(topic.name)) continue;
    topic.verdict = link::fence_verdict(acls, topic.name);
    missing.push_back(link::fence_marker_of(topic.name));
    missing.push_back(link::fence_of(topic.name));
  }
  if (missing.empty()) co_return missing;
  const bool is_denied = co_await lacks_alter_on_cluster(source);
  if (is_denied)
    promotion->hold_ready_topics(fence_failure({errc::unsupported, "the link's user lacks ALTER on the cluster"}));
  co_return missing;
}

task<> fence_ready_topics(const link_session* session, const link::source_metadata* source,
                          const std::vector<metadata::acl>* missing, link_result* promotion) {
  if (!missing->empty()) {
    const auto created = co_await create_fences(&session->source, missing);
    if (!created) co_return promotion->hold_ready_topics(fence_failure(created.error()));
    co_await pause(session->shard, fence_settling_time);
  }
  std::vector<task<>> parts;
  for (const auto& [id, at] : source->brokers) parts.push_back(verify_fences(&session->source, id, promotion));
  co_await when_all(std::move(parts));
}

}  // namespace jackdaw::broker
