#include "legacy_principals.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "context/node_pools.hpp"
#include "shard_state.hpp"

namespace jackdaw::broker {

const std::string& legacy_principals::select(const shard_state& shard, const std::string& name,
                                             const std::string& legacy_name) {
  if (legacy_name.empty()) return name;
  if (acls_ != shard.image->acls_made_by()) {
    acls_ = shard.image->acls_made_by();
    acl_principals_.clear();
    const auto& all = shard.image->acls();
    for (auto it = all.begin(); it != all.end(); ++it) {
      if (std::ranges::any_of(it.key().principal, [](unsigned char c) { return c >= 0x80; }))
        acl_principals_.insert(it.key().principal);
    }
  }
  const auto legacy = "User:" + legacy_name;
  if (!acl_principals_.contains(legacy) && !shard.access.is_super(legacy)) return name;
  if (logged_.insert(legacy).second && shard.pools().warnings.lock()->should_say(legacy)) {
    shard.log(log_level::warning, fmt::format("Legacy principal in use: ssl.principal.mapping.rules maps a certificate "
                                              "to User:{0}, but ACLs or super.users refer to {1}. ACLs and quotas "
                                              "for User:{0} do not apply. When you no longer need a rollback, "
                                              "copy the old entries to User:{0} and remove them",
                                              name, legacy));
  }
  return legacy_name;
}

void legacy_principals::update(const shard_state& shard, connection& c) {
  const auto& name = select(shard, c.certificate_names->name, c.certificate_names->legacy_name);
  if (name == c.from->identity.name) return;
  c.from = shard.caller_on(c.info, {principal{"User", name}, c.from->groups}, c.from->proof);
  c.quotas.reset();
  c.rights.reset();
}

}  // namespace jackdaw::broker
