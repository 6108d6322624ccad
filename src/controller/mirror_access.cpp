// Validates a source's ACLs and quotas, and makes quotas follow it. The link changes only quotas that are still as it
// wrote them.
#include "jackdaw/controller/mirror_access.hpp"

#include <fmt/format.h>

#include <map>
#include <set>

#include "access_scope.hpp"
#include "acl_limits.hpp"
#include "jackdaw/controller/acls.hpp"
#include "jackdaw/controller/quotas.hpp"
#include "jackdaw/link/source_metadata.hpp"
#include "link_parts.hpp"

namespace jackdaw::controller {
namespace {

using quota_name = std::pair<metadata::quota_entity, std::string>;

constexpr std::string_view acl_invalid_here = "this cluster does not support it";
constexpr std::string_view acl_never_copied =
    "ACLs on the cluster, users and delegation tokens are never copied. If clients need it, run `jackdaw acl add`";

// The source must not be able to grant itself control of this cluster. Even a harmless ACL could be the cluster's
// first, which locks out its administrators under allow.everyone.if.no.acl.found.
bool may_copy_acl(const metadata::acl& binding) {
  using enum metadata::resource_type;
  return binding.type == topic || binding.type == group || binding.type == transactional_id;
}

std::set<metadata::acl> valid_source_acls(const metadata::image& image,
                                          const std::vector<link_request::source_acl>& acls, access_plan& plan) {
  protocol::create_acls_request request;
  for (const auto& a : acls) {
    request.creations.push_back(
        {a.resource_type, a.resource_name, a.pattern_type, a.principal, a.host, a.operation, a.permission_type, {}});
  }
  const auto checked = create_acls(*metadata::image::empty(), request).reply;
  std::set<metadata::acl> valid;
  for (std::size_t i = 0; i < acls.size(); ++i) {
    const auto& a = acls[i];
    metadata::acl binding{metadata::resource_type{a.resource_type},
                          metadata::pattern_type{a.pattern_type},
                          std::string(a.resource_name),
                          std::string(a.principal),
                          metadata::acl_permission{a.permission_type},
                          metadata::acl_operation{a.operation},
                          std::string(a.host)};
    if (!checked[i].outcome.ok()) {
      plan.skipped_acls.push_back({std::move(binding), acl_invalid_here});
    } else if (may_copy_acl(binding)) {
      valid.insert(std::move(binding));
    } else if (image.acls().find(binding) == nullptr) {
      plan.skipped_acls.push_back({std::move(binding), acl_never_copied});
    }
  }
  return valid;
}

void skip_quota(access_plan& plan, const quota_name& name, std::string_view reason) {
  plan.skipped_quotas.push_back(
      {link::omission_kind::quota, link::sanitized(name.second + " of " + to_string(name.first)), std::string(reason)});
}

// On an empty image, the records of an admin request are exactly its valid entries.
std::map<quota_name, double> valid_source_quotas(const std::vector<link_request::source_quota>& quotas,
                                                 access_plan& plan) {
  const auto empty = metadata::image::empty();
  std::map<quota_name, double> valid;
  for (const auto& q : quotas) {
    protocol::alter_client_quotas_request request;
    auto& row = request.entries.emplace_back();
    for (const auto& part : q.entity) row.entity.push_back({part.entity_type, part.entity_name, {}});
    row.ops.push_back({q.key, q.value, false, {}});
    auto altered = alter_client_quotas(*empty, request);
    for (auto& r : altered.records) {
      auto& quota = std::get<metadata::client_quota_changed>(r);
      valid.emplace(quota_name{std::move(quota.entity), std::move(quota.key)}, q.value);
    }
    for (const auto& [entity, outcome] : altered.reply) {
      if (outcome.ok()) continue;
      skip_quota(plan, {entity, std::string(q.key)},
                 "this cluster does not support it: " + link::sanitized(outcome.message.value_or("")));
    }
  }
  return valid;
}

void report_local_quotas(const metadata::image& image, const std::map<quota_name, double>& wanted,
                         const std::set<quota_name>& removed, access_plan& plan) {
  for (const auto& [entity, values] : image.quotas()) {
    for (const auto& [key, value] : *values) {
      const quota_name name{entity, key};
      if (!wanted.contains(name) && !removed.contains(name))
        skip_quota(plan, name, "it exists only in this cluster. If it is obsolete, run `jackdaw quota unset`");
    }
  }
}

// A quota that the link's record has and the image lacks was deleted by an administrator, and stays deleted.
void plan_quotas(const metadata::image& image, const access_scope& scope, const std::map<quota_name, double>& wanted,
                 access_plan& plan) {
  const auto keeps_removed = scope.frozen.empty() ? scope.source_loss : scope.frozen;
  std::map<quota_name, std::optional<double>> owned;
  std::set<quota_name> removed;
  for (auto& old : std::exchange(plan.next.mirrored_quotas, {})) {
    quota_name name{std::move(old.entity), std::move(old.key)};
    const auto local = find_quota(image, name.first, name.second);
    // After the last promotion, a failback needs the copied value to find what has changed here.
    if (local && local != old.value && scope.frozen.empty()) continue;
    if (!wanted.contains(name) && keeps_removed.empty()) {
      plan.has_removals = true;
      if (local) plan.records.emplace_back(metadata::client_quota_changed{name.first, name.second, std::nullopt});
      removed.insert(std::move(name));
      continue;
    }
    if (local && !wanted.contains(name)) skip_quota(plan, name, keeps_removed);
    owned.emplace(std::move(name), old.value);
  }
  for (const auto& [name, value] : wanted) {
    const auto local = find_quota(image, name.first, name.second);
    // After a failback, this cluster's own quotas are the originals of the source's.
    if (local == value && !scope.failed_back.empty()) owned[name] = value;
    if (local == value) continue;
    if (local.has_value() != owned.contains(name)) {
      skip_quota(plan, name, "it was changed or deleted in this cluster. To change it again, run `jackdaw quota set`");
    } else if (!scope.frozen.empty()) {
      skip_quota(plan, name, scope.frozen);
    } else {
      owned[name] = value;
      plan.records.emplace_back(metadata::client_quota_changed{name.first, name.second, value});
    }
  }
  if (!scope.failed_back.empty()) report_local_quotas(image, wanted, removed, plan);
  for (const auto& [name, value] : owned) plan.next.mirrored_quotas.push_back({name.first, name.second, value});
}

// Quotas that the source has removed can accumulate while the link keeps them.
bool has_room_for_quotas(const metadata::cluster_link& next) {
  std::size_t bytes = 0;
  for (const auto& quota : next.mirrored_quotas) {
    for (const auto& [type, name] : quota.entity.parts) bytes += name ? name->size() : 0;
  }
  return next.mirrored_quotas.size() <= mirrored_access_entries_max && bytes <= mirrored_access_bytes_max;
}

}  // namespace

std::optional<double> find_quota(const metadata::image& image, const metadata::quota_entity& entity,
                                 const std::string& key) {
  const auto* values = image.quotas().find(entity);
  if (values == nullptr) return std::nullopt;
  const auto found = (*values)->find(key);
  return found != (*values)->end() ? std::optional(found->second) : std::nullopt;
}

access_plan plan_access(const metadata::image& image, const metadata::cluster_link& current,
                        const link_request& request, const std::set<std::string_view>& missing) {
  access_plan plan;
  plan.next = current;
  const access_scope scope(image, current, missing, request.mirrors);
  if (request.acls) plan_acls(image, scope, valid_source_acls(image, *request.acls, plan), plan);
  if (!request.quotas) return plan;
  const bool fits =
      request.quotas->size() <= mirrored_access_entries_max && request.encoded_size(0) <= mirrored_access_bytes_max;
  if (fits) plan_quotas(image, scope, valid_source_quotas(*request.quotas, plan), plan);
  if (!fits || !has_room_for_quotas(plan.next)) {
    plan.outcome = refuse(protocol::error_code::policy_violation,
                          fmt::format("Too many quotas: the limits are {} entries and {} bytes, counting those kept "
                                      "for stopped mirrors. Delete stopped mirrors, or disable sync.quotas.",
                                      mirrored_access_entries_max, mirrored_access_bytes_max));
  }
  return plan;
}

decision<verdict> update_mirrored_access(const metadata::image& image, const metadata::cluster_link& current,
                                         const link_request& request) {
  auto plan = plan_access(image, current, request);
  if (!plan.outcome.ok()) return {{}, std::move(plan.outcome)};
  if (plan.next != current) {
    plan.records.emplace_back(metadata::link_changed{
        std::string(request.name), std::make_shared<const metadata::cluster_link>(std::move(plan.next))});
  }
  return {std::move(plan.records), {}};
}

void take_over_acls(const metadata::image& image, const metadata::cluster_link& current, const link_request& request,
                    std::vector<metadata::record>& records) {
  std::map<metadata::acl, bool> recorded;
  acl_usage usage;
  for (const auto& [entry, is_owned] : current.mirrored_acls) {
    recorded.emplace(entry, is_owned);
    usage = usage.plus(entry);
  }
  access_plan ignored;  // the next round reports the invalid ACLs
  for (const auto& entry : valid_source_acls(image, *request.acls, ignored)) {
    if (image.acls().find(entry) == nullptr) continue;
    if (!recorded.contains(entry)) {
      if (!usage.plus(entry).is_within(acl_limit::revocations)) continue;
      usage = usage.plus(entry);
    }
    recorded[entry] = true;
  }
  auto next = std::make_shared<metadata::cluster_link>(current);
  next->mirrored_acls.clear();
  for (const auto& [entry, is_owned] : recorded) next->mirrored_acls.push_back({entry, is_owned});
  if (*next != current) records.emplace_back(metadata::link_changed{std::string(request.name), std::move(next)});
}

}  // namespace jackdaw::controller
