#include "access_updates.hpp"

#include <fmt/format.h>

#include <set>

#include "jackdaw/controller/cluster_links.hpp"
#include "jackdaw/controller/mirror_access.hpp"
#include "jackdaw/security/acl_words.hpp"

namespace jackdaw::broker {
namespace {

// Enough for the most ACLs with which the controller replaces patterns.
constexpr int access_requests_per_round_max = 12;

// The views refer to `image`.
std::set<std::string_view> mirrors_missing_from(const metadata::image& image, std::string_view source_cluster_id,
                                                const link::source_metadata& source) {
  std::set<std::string_view> missing;
  for (const auto& [id, mirror] : image.mirrors()) {
    if (!mirror->is_read_only() || mirror->source_cluster_id != source_cluster_id) continue;
    const auto& name = image.find_topic(id)->name();
    const auto* theirs = source.find(name);
    if (theirs == nullptr || !theirs->may_be(mirror->source_topic_id)) missing.insert(name);
  }
  return missing;
}

bool has_too_many_acls(const protocol::update_cluster_link_request& request) {
  return request.acls && (request.acls->size() > controller::mirrored_access_entries_max ||
                          request.encoded_size(0) > controller::mirrored_access_bytes_max);
}

// Plans the next request for the source's entries in `all`, and sends it.
task<result<controller::access_plan>> send_next_access_update(const link_session* session,
                                                              const protocol::update_cluster_link_request* all,
                                                              bool must_send) {
  const auto image = session->shard.image;
  metadata::cluster_link planned;  // for the dry run of a creation
  planned.source_cluster_id = session->source.cluster_id();
  const auto* stored = image->find_link(session->link.name);
  const auto& current = stored != nullptr && stored->id == session->link.id ? *stored : planned;
  auto plan = controller::plan_access(*image, current, *all);
  std::set<std::string_view> missing;
  if (plan.outcome.ok() && plan.has_removals) {
    // The source may have restarted empty since this round listed its topics, or may now hide them from the link.
    const auto source = co_await session->source.fetch_metadata(nullptr);
    if (!source) co_return source.error();
    missing = mirrors_missing_from(*image, current.source_cluster_id, *source);
    if (!missing.empty()) plan = controller::plan_access(*image, current, *all, missing);
  }
  if (!plan.outcome.ok()) co_return fail(errc::invalid_argument, describe_verdict(plan.outcome));
  // Comparing a long list would occupy the controller's shard in every round.
  const bool is_unchanged = plan.records.empty() && plan.next == current;
  if (session->is_dry_run || (is_unchanged && (!must_send || !plan.exceeded_limit.empty()))) co_return plan;
  auto request = *all;
  // The link's record is bounded, unlike the source's list.
  if (!missing.empty() || has_too_many_acls(request)) request_entries_of(plan.next, request);
  const auto verdicts = co_await update_link(session->shard, asker(), std::move(request));
  if (!verdicts.whole.ok()) co_return fail(errc::invalid_argument, describe_verdict(verdicts.whole));
  co_return plan;
}

}  // namespace

void request_entries_of(const metadata::cluster_link& link, protocol::update_cluster_link_request& request) {
  if (request.acls) {
    request.acls->clear();
    for (const auto& copied : link.mirrored_acls) request.acls->push_back(source_acl_of(copied.entry));
  }
  if (!request.quotas) return;
  request.quotas->clear();
  for (const auto& copied : link.mirrored_quotas) request.quotas->push_back(source_quota_of(copied));
}

protocol::update_cluster_link_request::source_quota source_quota_of(const metadata::client_quota_changed& copied) {
  protocol::update_cluster_link_request::source_quota quota;
  for (const auto& [type, name] : copied.entity.parts)
    quota.entity.push_back({type, name ? std::optional<std::string_view>(*name) : std::nullopt, {}});
  quota.key = copied.key;
  quota.value = copied.value.value_or(0);
  return quota;
}

protocol::update_cluster_link_request::source_acl source_acl_of(const metadata::acl& entry) {
  return {static_cast<std::int8_t>(entry.type),
          entry.name,
          static_cast<std::int8_t>(entry.pattern),
          entry.principal,
          entry.host,
          static_cast<std::int8_t>(entry.operation),
          static_cast<std::int8_t>(entry.permission),
          {}};
}

link::omission omission_of(const metadata::acl& entry, std::string_view reason) {
  using security::word_of;
  const auto name =
      fmt::format("{} {} {} on {} {}{}{}", word_of(entry.permission), entry.principal, word_of(entry.operation),
                  word_of(entry.type), entry.name, entry.pattern == metadata::pattern_type::prefixed ? " (prefix)" : "",
                  entry.host == metadata::any_name ? std::string() : " from " + entry.host);
  return {link::omission_kind::acl, link::sanitized(name), std::string(reason)};
}

task<result<void>> update_access(const link_session* session, protocol::update_cluster_link_request request,
                                 bool must_send, std::vector<link::omission>* omitted) {
  for (int sent = 1;; ++sent) {
    const auto plan = co_await send_next_access_update(session, &request, must_send);
    if (!plan) co_return plan.error();
    const bool has_more = plan->is_partial && !plan->records.empty() && !session->is_dry_run;
    if (has_more && sent < access_requests_per_round_max) continue;
    for (const auto& skipped : plan->skipped_acls) omitted->push_back(omission_of(skipped.entry, skipped.reason));
    omitted->insert(omitted->end(), plan->skipped_quotas.begin(), plan->skipped_quotas.end());
    if (!plan->exceeded_limit.empty()) co_return fail(errc::too_large, std::string(plan->exceeded_limit));
    if (has_more) co_return fail(errc::busy, "ACL removals are still in progress");
    co_return result<void>();
  }
}

task<result<void>> revoke_copied_grants(const link_session* session, error cause) {
  const auto image = session->shard.image;
  const auto* stored = image->find_link(session->link.name);
  if (session->is_dry_run || stored == nullptr) co_return cause;
  auto request = session->request(link::action::update_access);
  request.acls.emplace();
  // Mirrors keep receiving records that a revoked ALLOW would expose. Promoted applications need the other ACLs.
  auto acls = controller::acls_without_mirror_grants(*image, *stored);
  if (session->shard.access.is_open_without_acls) controller::add_placeholder_acls(*image, *stored, {}, acls);
  for (const auto& entry : acls) request.acls->push_back(source_acl_of(entry));
  std::vector<link::omission> ignored;
  const auto revoked = co_await update_access(session, std::move(request), false, &ignored);
  cause.detail += revoked ? ". Until then, the link removes the ALLOW ACLs that it copied for mirrors"
                          : ". The link cannot remove the ALLOW ACLs that it copied: " + revoked.error().detail;
  co_return cause;
}

}  // namespace jackdaw::broker
