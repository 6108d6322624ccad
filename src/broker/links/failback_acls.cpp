#include "failback_acls.hpp"

#include <fmt/format.h>

#include <boost/algorithm/string/case_conv.hpp>
#include <set>

#include "access_sync.hpp"
#include "access_updates.hpp"
#include "jackdaw/base/shell_words.hpp"
#include "jackdaw/controller/mirror_access.hpp"
#include "jackdaw/controller/quotas.hpp"
#include "jackdaw/link/source_metadata.hpp"
#include "jackdaw/protocol/messages/create_acls.hpp"
#include "jackdaw/protocol/messages/delete_acls.hpp"
#include "jackdaw/security/acl_words.hpp"

namespace jackdaw::broker {
namespace {

// Below the controller's limit on the records of one request.
constexpr std::size_t failback_acls_per_request = 1000;
// These limits bound the size of the response, which repeats the first command for each topic.
constexpr std::size_t unmatched_grants_listed_max = 100;
constexpr std::size_t acl_command_bytes_max = 2000;

// The topics that follow the source after the failback.
struct failback_scope {
  failback_scope(const metadata::image& image, const uuid& link_id, const link_result& attempt) {
    for (const auto& topic : attempt.topics) topics.insert(topic.name);
    for (const auto& [id, topic] : image.topics()) {
      const auto* mirror = image.find_mirror(id);
      if (mirror != nullptr && mirror->is_read_only() && mirror->link_id == link_id) topics.insert(topic->name());
      if (link::can_be_mirrored(topic->name()) && !topics.contains(topic->name())) has_all_topics = false;
    }
  }

  std::set<std::string_view> topics;
  bool has_all_topics = true;
};

std::set<metadata::acl> acls_deleted_at_source(const metadata::image& image,
                                               const protocol::describe_cluster_links_response& source) {
  std::set<metadata::acl> found;
  for (const auto& row : source.links) {
    if (row.source_cluster_id != image.cluster_id()) continue;
    for (const auto& a : row.deleted_acls) {
      metadata::acl entry{metadata::resource_type{a.resource_type},
                          metadata::pattern_type{a.pattern_type},
                          std::string(a.resource_name),
                          std::string(a.principal),
                          metadata::acl_permission{a.permission_type},
                          metadata::acl_operation{a.operation},
                          std::string(a.host)};
      // A DENY stays: it can restrict an ALLOW that exists only here, or that this failback does not cover.
      if (entry.permission == metadata::acl_permission::allow) found.insert(std::move(entry));
    }
  }
  return found;
}

// The quotas that still have here the value that the source copied, and has since removed or changed.
std::vector<metadata::client_quota_changed> quotas_outdated_by_source(
    const metadata::image& image, const protocol::describe_cluster_links_response& source) {
  std::vector<metadata::client_quota_changed> found;
  for (const auto& row : source.links) {
    if (row.source_cluster_id != image.cluster_id()) continue;
    for (const auto& q : row.outdated_quotas) {
      metadata::client_quota_changed quota{{}, std::string(q.key), q.value};
      for (const auto& part : q.entity)
        quota.entity.parts.emplace(std::string(part.entity_type), std::optional<std::string>(part.entity_name));
      if (controller::find_quota(image, quota.entity, quota.key) == quota.value) found.push_back(std::move(quota));
    }
  }
  return found;
}

// The link takes over each of this cluster's entries that it receives after a failback. The next round then finds that
// the source differs, and applies the change by the usual rules.
task<> take_over_at_failback(const link_session* session, const link_command* command,
                             protocol::update_cluster_link_request request, const std::vector<std::string>* names,
                             link_result* out) {
  if (names->empty()) co_return;
  std::string warning = "The failback applies the source's removal or change of ";
  if (!command->validate_only) {
    const auto verdicts = co_await update_link(session->shard, asker(), std::move(request));
    if (!verdicts.whole.ok()) warning = "Run the failback again. It could not apply the source's removal or change of ";
  }
  for (const auto& name : *names) out->warnings.push_back(warning + name);
}

template <class Rows>
result<void> check_acl_results(const Rows& rows) {
  for (const auto& row : rows) {
    if (row.error_code != protocol::error_code::none)
      return fail(errc::busy, std::string(protocol::name_of(row.error_code)));
  }
  return {};
}

task<result<void>> create_acls_here(shard_context& shard, asker sender, const std::set<metadata::acl>* entries) {
  for (auto next = entries->begin(); next != entries->end();) {
    protocol::create_acls_request request;
    while (next != entries->end() && request.creations.size() < failback_acls_per_request) {
      const auto a = source_acl_of(*next++);
      request.creations.push_back(
          {a.resource_type, a.resource_name, a.pattern_type, a.principal, a.host, a.operation, a.permission_type, {}});
    }
    const auto response = co_await call(shard, to_this_node(sender), with_version(3, request));
    if (!response) co_return fail(errc::busy, "the controller did not respond");
    if (auto created = check_acl_results(response->body.results); !created) co_return created;
  }
  co_return result<void>();
}

task<result<void>> delete_acls_here(shard_context& shard, asker sender, const std::set<metadata::acl>* entries) {
  for (auto next = entries->begin(); next != entries->end();) {
    protocol::delete_acls_request request;
    while (next != entries->end() && request.filters.size() < failback_acls_per_request) {
      const auto a = source_acl_of(*next++);
      request.filters.push_back(
          {a.resource_type, a.resource_name, a.pattern_type, a.principal, a.host, a.operation, a.permission_type, {}});
    }
    const auto response = co_await call(shard, to_this_node(sender), with_version(3, request));
    if (!response) co_return fail(errc::busy, "the controller did not respond");
    if (auto deleted = check_acl_results(response->body.filter_results); !deleted) co_return deleted;
  }
  co_return result<void>();
}

std::string acl_removal_command(const metadata::acl& entry) {
  using enum metadata::resource_type;
  const char* option = entry.type == topic ? "topic" : entry.type == group ? "group" : "transactional-id";
  auto command =
      fmt::format("jackdaw acl remove {} {} --{} {}{}{}", word_for_shell(entry.principal),
                  boost::algorithm::to_lower_copy(std::string(security::word_of(entry.operation))), option,
                  word_for_shell(entry.name), entry.pattern == metadata::pattern_type::prefixed ? " --prefix" : "",
                  entry.host == metadata::any_name ? std::string() : " --host " + word_for_shell(entry.host));
  if (command.size() > acl_command_bytes_max) return "jackdaw acl remove";
  return command;
}

std::string describe_unmatched_grant(const metadata::acl& entry) {
  return fmt::format("{}. To remove it, run `{}`", omission_of(entry, {}).name, acl_removal_command(entry));
}

std::set<std::string_view> ready_topic_names(const link_result& attempt) {
  std::set<std::string_view> names;
  for (const auto& topic : attempt.topics) {
    if (topic.verdict.outcome == link::topic_outcome::ready) names.insert(topic.name);
  }
  return names;
}

// The link does not own these changes yet. Otherwise it would undo them if the topics stay writable after all.
task<result<void>> apply_failback_acls(const link_session* session, const link_command* command,
                                       const protocol::describe_cluster_links_response* source,
                                       std::vector<metadata::acl>* matched, link_result* out) {
  const auto of_source =
      co_await read_source_acls(&session->source, source_client::any_broker, metadata::resource_type::any);
  if (!of_source) co_return of_source.error();
  const auto image = session->shard.image;
  const failback_scope scope(*image, session->link.id, *out);
  const auto revoked =
      controller::revoked_local_acls(*image, scope.topics, *of_source, acls_deleted_at_source(*image, *source));
  const auto plan = controller::plan_failback_acls(*image, scope.topics, *of_source, revoked,
                                                   session->shard.access.is_open_without_acls);
  const auto attached = ready_topic_names(*out);
  // The check includes existing mirrors, such as topics that were created after the failover. A repeated failback
  // has no topic to reject, and must still apply the deletions.
  auto checked = scope.topics;
  std::erase_if(checked, [&](std::string_view name) { return attached.empty() || !command->selects(name); });
  std::set<metadata::acl> accepted(of_source->begin(), of_source->end());
  const auto* current = image->find_link(session->link.name);
  if (current == nullptr) co_return fail(errc::not_found, "the link was deleted");
  *matched = controller::unmatched_grants(*image, *current, {checked, {}});
  std::erase_if(*matched, [&accepted](const metadata::acl& entry) { return !accepted.contains(entry); });
  accepted.insert(plan.removed.begin(), plan.removed.end());
  // The link already synchronizes the ACLs that it copied for existing mirrors, and keeps them for a stopped mirror.
  for (const auto& [entry, is_owned] : current->mirrored_acls) {
    const bool is_literal =
        entry.type == metadata::resource_type::topic && entry.pattern == metadata::pattern_type::literal;
    if (is_owned && is_literal && checked.contains(entry.name) && !attached.contains(entry.name))
      accepted.insert(entry);
  }
  if (reject_unmatched_grants(*session, *command, std::move(checked), std::move(accepted), *out))
    co_return result<void>();
  if (!command->validate_only) {
    const auto created = co_await create_acls_here(session->shard, command->sender, &plan.added);
    if (!created) co_return created;
    const auto deleted = co_await delete_acls_here(session->shard, command->sender, &plan.removed);
    if (!deleted) co_return deleted;
  }
  for (const auto& entry : plan.removed) {
    out->warnings.push_back(
        fmt::format("The failback deletes this ACL here{}, because it was deleted at the source: {}",
                    scope.has_all_topics ? "" : " for the mirrors", omission_of(entry, {}).name));
  }
  co_return result<void>();
}

}  // namespace

void add_deleted_acls(const metadata::image& image, protocol::describe_cluster_links_response& out) {
  for (auto& row : out.links) {
    for (const auto& copied : image.find_link(row.name)->mirrored_acls) {
      if (image.acls().find(copied.entry) != nullptr) continue;
      const auto a = source_acl_of(copied.entry);
      row.deleted_acls.push_back(
          {a.resource_type, a.resource_name, a.pattern_type, a.principal, a.host, a.operation, a.permission_type, {}});
    }
    for (const auto& copied : image.find_link(row.name)->mirrored_quotas) {
      if (controller::find_quota(image, copied.entity, copied.key) == copied.value) continue;
      const auto quota = source_quota_of(copied);
      auto& outdated = row.outdated_quotas.emplace_back();
      for (const auto& part : quota.entity) outdated.entity.push_back({part.entity_type, part.entity_name, {}});
      outdated.key = quota.key;
      outdated.value = quota.value;
    }
  }
}

task<result<void>> create_failback_marker(shard_context& shard, std::string source_cluster_id) {
  const std::set marker{metadata::failback_marker_of(source_cluster_id)};
  co_return co_await create_acls_here(shard, asker(), &marker);
}

std::vector<metadata::acl> find_unmatched_grants(const link_session& session, std::set<std::string_view> topics,
                                                 std::set<metadata::acl> accepted) {
  const auto* current = session.shard.image->find_link(session.link.name);
  if (topics.empty() || current == nullptr) return {};
  controller::grant_check check{std::move(topics), std::move(accepted), session.shard.access.super_users};
  // With other kinds of authentication, only the source knows the link's principal.
  const auto& client = *session.source.settings().security;
  if (client.mechanism == "PLAIN" || client.mechanism.starts_with("SCRAM-"))
    check.link_principal = "User:" + client.user;
  return controller::unmatched_grants(*session.shard.image, *current, check);
}

bool reject_unmatched_grants(const link_session& session, const link_command& command,
                             std::set<std::string_view> topics, std::set<metadata::acl> accepted, link_result& out) {
  if (command.skips(link::promotion_check::local_acls)) return false;
  const auto unmatched = find_unmatched_grants(session, std::move(topics), std::move(accepted));
  if (unmatched.empty()) return false;
  out.hold_ready_topics(
      {link::topic_outcome::rejected,
       fmt::format(
           "{} ALLOW ACL(s) exist only in this cluster and can grant access that the source has revoked: {}. "
           "If other topics need a prefixed or wildcard ACL, first add literal ACLs for them.{} To keep the "
           "ACLs, add them at the source or use --allow-local-acls",
           unmatched.size(), describe_unmatched_grant(unmatched.front()),
           session.shard.access.is_open_without_acls
               ? " Do not remove a resource's last ACL: allow.everyone.if.no.acl.found would open it to everyone."
               : "")});
  for (std::size_t i = 1; i < unmatched.size() && i < unmatched_grants_listed_max; ++i)
    out.warnings.push_back("This ACL also exists only in this cluster: " + describe_unmatched_grant(unmatched[i]));
  return true;
}

task<> carry_back_acl_changes(const link_session* session, const link_command* command,
                              const protocol::describe_cluster_links_response* source,
                              std::vector<metadata::acl>* matched, link_result* out) {
  if (!session->source.settings().syncs_acls) co_return;
  const auto applied = co_await apply_failback_acls(session, command, source, matched, out);
  if (applied) co_return;
  const auto reason = "cannot apply the source's ACLs: " + applied.error().detail;
  if (!out->has(link::topic_outcome::ready)) out->warnings.push_back("Run the failback again. It " + reason);
  out->hold_ready_topics({link::topic_outcome::waiting, reason});
}

task<> carry_back_quota_changes(const link_session* session, const link_command* command,
                                const protocol::describe_cluster_links_response* source, link_result* out) {
  if (!out->outcome.ok() || out->has(link::topic_outcome::waiting) || out->has(link::topic_outcome::rejected))
    co_return;
  const auto image = session->shard.image;
  const auto* stored = image->find_link(session->link.name);
  if (stored == nullptr) co_return;
  const failback_scope scope(*image, session->link.id, *out);
  // The clients of the topics that stay writable may need any quota.
  if (!session->source.settings().syncs_quotas || !scope.has_all_topics) co_return;
  const auto quotas = quotas_outdated_by_source(*image, *source);
  auto request = session->request(link::action::update_access);
  request.quotas.emplace();
  request_entries_of(*stored, request);
  std::vector<std::string> names;
  for (const auto& quota : quotas) {
    request.quotas->push_back(source_quota_of(quota));
    names.push_back("this quota: " + link::sanitized(quota.key + " of " + controller::to_string(quota.entity)));
  }
  co_await take_over_at_failback(session, command, std::move(request), &names, out);
}

}  // namespace jackdaw::broker
