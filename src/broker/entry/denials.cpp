#include "denials.hpp"

#include <fmt/format.h>

#include "jackdaw/base/shell_words.hpp"
#include "jackdaw/security/acl_words.hpp"
#include "rights.hpp"
#include "shard_state.hpp"

namespace jackdaw::broker {

void denials::tell(const caller& requester, metadata::acl_operation what, metadata::resource_type on,
                   std::string_view name) {
  if (shard_.image->acls_made_by() != acls_) {
    acls_ = shard_.image->acls_made_by();
    logged_.clear();
  }
  const auto operation = security::word_of(what);
  const auto type = security::word_of(on);
  name = shown_name(name);
  const auto key = fmt::format("{} {} {} {}", requester.name, operation, type, name);
  const bool is_new = logged_.add(requester.name, key);
  if (is_new && shard_.id() != control_shard_id) {
    // Shard 0 writes and counts it, so that a caller with connections on several shards gets one line.
    return shard_.env.post(control_shard_id, [requester, what, on, name = std::string(name)](broker::shard& s) {
      s.state().denials.tell(requester, what, on, name);
    });
  }
  ++counts_[on];
  if (!is_new) return;
  const auto user = word_for_shell(requester.name);
  const auto resource = fmt::format("{} {}", type, word_for_shell(name));
  std::string_view hint = requester.groups.empty() ? "" : ", with --member-of for each group in the client's token";
  if (asker_of(requester).has_unknown_groups())
    hint =
        ". Every group's DENY ACL also applies, because the client used a delegation token, a token without the "
        "groups claim, or a listener without jackdaw.oauth.groups.claim";
  shard_.log(log_level::warning, fmt::format("Authorization failed: denied {2} on {3} (principal={0} host={1}). Run "
                                             "`jackdaw acl explain {0} {2} {3}` to see the cause and the fix{4}",
                                             user, requester.host, operation, resource, hint));
}

}  // namespace jackdaw::broker
