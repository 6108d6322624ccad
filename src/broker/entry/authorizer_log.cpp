#include "authorizer_log.hpp"

#include <fmt/format.h>

#include <string>

#include "jackdaw/security/acl_words.hpp"
#include "logged_lines.hpp"
#include "rights.hpp"

namespace jackdaw::broker {
namespace {

std::string_view authorizer_resource_word(metadata::resource_type type) noexcept {
  switch (type) {
    case metadata::resource_type::topic: return "Topic";
    case metadata::resource_type::group: return "Group";
    case metadata::resource_type::transactional_id: return "TransactionalId";
    case metadata::resource_type::delegation_token: return "DelegationToken";
    case metadata::resource_type::user: return "User";
    default: return "Cluster";
  }
}

std::string authorizer_rule_text(const security::ruling& ruling) {
  const auto* acl = ruling.entry;
  if (acl == nullptr) return ruling.is_allowed ? "DefaultAllow" : "DefaultDeny";
  return fmt::format(
      "MatchingAcl(acl=StandardAcl[resourceType={}, resourceName={}, patternType={}, principal={}, host={}, "
      "operation={}, permissionType={}])",
      security::word_of(acl->type), acl->name, security::word_of(acl->pattern), acl->principal, acl->host,
      security::word_of(acl->operation), security::word_of(acl->permission));
}

}  // namespace

void log_authorization(const shard_context& shard, const security::access_policy& policy, const caller& from,
                       metadata::acl_operation what, const security::resource& on, std::string_view request_name,
                       bool is_allowed) {
  const auto level = is_allowed ? log_level::debug : log_level::info;
  if (!shard.env.is_logged(level, log_component::authorizer)) return;
  const auto rule = from.may_do_everything
                        ? std::string("SuperUser")
                        : authorizer_rule_text(security::decide(*shard.image, policy, asker_of(from), what, on));
  shard.env.log(level, log_component::authorizer,
                fmt::format("Principal = {} is {} operation = {} from host = {} on resource = {}:LITERAL:{} for "
                            "request = {} with resourceRefCount = 1 based on rule {}",
                            from.name, is_allowed ? "Allowed" : "Denied", security::word_of(what), from.host,
                            authorizer_resource_word(on.type), shown_name(on.name), request_name, rule));
}

}  // namespace jackdaw::broker
