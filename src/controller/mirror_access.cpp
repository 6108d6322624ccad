// Makes ACLs and quotas follow a link's source. The link changes only entries that are still as it wrote them.
#include <fmt/format.h>

#include <map>
#include <set>

#include "jackdaw/controller/acls.hpp"
#include "jackdaw/controller/quotas.hpp"
#include "link_parts.hpp"

namespace jackdaw::controller {
namespace {

using quota_name = std::pair<metadata::quota_entity, std::string>;

// The source must not be able to grant itself control of this cluster. Even a harmless ACL could be the cluster's
// first, which locks out its administrators under allow.everyone.if.no.acl.found.
bool may_copy_acl(const metadata::acl& binding) {
  using enum metadata::resource_type;
  return binding.type == topic || binding.type == group || binding.type == transactional_id;
}

// On an empty image, the records of an admin request are exactly its valid entries.
std::set<metadata::acl> valid_source_acls(const std::vector<link_request::source_acl>& acls) {
  protocol::create_acls_request request;
  for (const auto& a : acls) {
    request.creations.push_back(
        {a.resource_type, a.resource_name, a.pattern_type, a.principal, a.host, a.operation, a.permission_type, {}});
  }
  std::set<metadata::acl> valid;
  for (auto& r : create_acls(*metadata::image::empty(), request).records) {
    auto& binding = std::get<metadata::acl_changed>(r).entry;
    if (may_copy_acl(binding)) valid.insert(std::move(binding));
  }
  return valid;
}

std::map<quota_name, double> valid_source_quotas(const std::vector<link_request::source_quota>& quotas) {
  const auto empty = metadata::image::empty();
  std::map<quota_name, double> valid;
  for (const auto& q : quotas) {
    protocol::alter_client_quotas_request request;
    auto& row = request.entries.emplace_back();
    for (const auto& part : q.entity) row.entity.push_back({part.entity_type, part.entity_name, {}});
    row.ops.push_back({q.key, q.value, false, {}});
    for (auto& r : alter_client_quotas(*empty, request).records) {
      auto& quota = std::get<metadata::client_quota_changed>(r);
      valid.emplace(quota_name{std::move(quota.entity), std::move(quota.key)}, q.value);
    }
  }
  return valid;
}

std::optional<double> local_quota(const metadata::image& image, const quota_name& name) {
  const auto* values = image.quotas().find(name.first);
  if (values == nullptr) return std::nullopt;
  const auto found = (*values)->find(name.second);
  return found != (*values)->end() ? std::optional(found->second) : std::nullopt;
}

// Several sources can have the same ACL. Each of their links owns the ACL, and the last link to release it removes it.
std::set<metadata::acl> acls_of_other_links(const metadata::image& image, const uuid& own) {
  std::set<metadata::acl> shared;
  for (const auto& [name, other] : image.links()) {
    if (other->id == own) continue;
    for (const auto& copied : other->mirrored_acls) shared.insert(copied.entry);
  }
  return shared;
}

void follow_acls(const metadata::image& image, const std::set<metadata::acl>& wanted, metadata::cluster_link& link,
                 std::vector<metadata::record>& records) {
  const auto shared = acls_of_other_links(image, link.id);
  auto& owned = link.mirrored_acls;
  std::set<metadata::acl> written;
  for (auto& old : std::exchange(owned, {})) {
    if (image.acls().find(old.entry) == nullptr) continue;
    if (!wanted.contains(old.entry) && !shared.contains(old.entry))
      records.emplace_back(metadata::acl_changed{old.entry, false});
    written.insert(std::move(old.entry));
  }
  for (const auto& binding : wanted) {
    const bool is_missing = image.acls().find(binding) == nullptr;
    if (is_missing) records.emplace_back(metadata::acl_changed{binding});
    if (is_missing || written.contains(binding) || shared.contains(binding)) owned.push_back({binding});
  }
}

void follow_quotas(const metadata::image& image, const std::map<quota_name, double>& wanted,
                   std::vector<metadata::client_quota_changed>& owned, std::vector<metadata::record>& records) {
  std::set<quota_name> written;
  for (auto& old : std::exchange(owned, {})) {
    quota_name name{std::move(old.entity), std::move(old.key)};
    if (local_quota(image, name) != old.value) continue;
    if (!wanted.contains(name))
      records.emplace_back(metadata::client_quota_changed{name.first, name.second, std::nullopt});
    written.insert(std::move(name));
  }
  for (const auto& [name, value] : wanted) {
    const auto local = local_quota(image, name);
    if (local && !written.contains(name)) continue;
    owned.push_back({name.first, name.second, value});
    if (local != value) records.emplace_back(owned.back());
  }
}

}  // namespace

decision<verdict> update_mirrored_access(const metadata::image& image, const metadata::cluster_link& current,
                                         const link_request& request) {
  const auto entries = (request.acls ? request.acls->size() : 0) + (request.quotas ? request.quotas->size() : 0);
  const auto bytes = request.encoded_size(0);
  if (entries > mirrored_access_entries_max || bytes > mirrored_access_bytes_max) {
    return {{},
            refuse(protocol::error_code::policy_violation,
                   fmt::format("Too many ACLs and quotas at the source: {} entries in {} bytes; the limits are {} and "
                               "{}. Disable sync.acls or sync.quotas.",
                               entries, bytes, mirrored_access_entries_max, mirrored_access_bytes_max))};
  }
  decision<verdict> out;
  auto next = std::make_shared<metadata::cluster_link>(current);
  if (request.acls) follow_acls(image, valid_source_acls(*request.acls), *next, out.records);
  if (request.quotas) follow_quotas(image, valid_source_quotas(*request.quotas), next->mirrored_quotas, out.records);
  if (*next != current) out.records.emplace_back(metadata::link_changed{std::string(request.name), std::move(next)});
  return out;
}

}  // namespace jackdaw::controller
