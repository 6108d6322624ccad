#include "shard_state.hpp"

#include <algorithm>

#include "coordinator/active_coordinator.hpp"
#include "jackdaw/coordinator/broker_settings.hpp"
#include "jackdaw/security/login_policy.hpp"
#include "member/cluster_member.hpp"

namespace jackdaw::broker {

active_coordinator* shard_state::groups() const noexcept { return metadata ? metadata->coordinator() : nullptr; }

bool shard_state::has_authorizer() const {
  if (!checked_brokers_.is_same(image->brokers())) {
    checked_brokers_ = image->brokers();
    has_authorizer_ = !coordinator::setting_of_brokers(*image, "authorizer.class.name").empty();
  }
  return has_authorizer_;
}

namespace {

// Whether these credentials omit the groups that the same user may have elsewhere in the cluster. `listener` is empty
// for an HTTP request, whose token any listener's settings may have accepted.
bool hides_groups(const shard_state& shard, std::string_view listener, std::string_view proof) {
  const auto lacks_claim = [listener](const security::login_policy& p) {
    return (listener.empty() || p.listener == listener) && p.serves(security::oauth_mechanism) &&
           !p.tokens.groups_claim.is_set();
  };
  const auto sets_claim = [](const auto& s) {
    return s.first.ends_with("jackdaw.oauth.groups.claim") && !s.second.empty();
  };
  bool omits_groups = proof == token_proof;
  if (proof == security::oauth_mechanism || proof == bearer_proof)
    omits_groups = std::ranges::any_of(shard.server().login_policies, lacks_claim);
  if (proof == oidc_proof) omits_groups = std::ranges::none_of(shard.config().settings, sets_claim);
  return omits_groups && coordinator::has_groups_claim(*shard.image);
}

bool uses_scram_credential(const shard_state& shard, std::string_view listener, const std::string& user,
                           std::string_view proof) {
  const auto scram = security::scram_mechanism_named(proof);
  if (!scram && proof != security::plain_mechanism) return false;
  return std::ranges::any_of(shard.server().login_policies, [&](const security::login_policy& p) {
    if (p.listener != listener) return false;
    if (scram) return !p.controllers.contains(metadata::scram_user{user, *scram});
    return !p.stored_for_plain.empty() && !p.users.contains(user);
  });
}

}  // namespace

caller_ptr shard_state::caller_on(const connection_info& c, authenticated_identity identity, std::string proof) const {
  caller made{std::move(identity.user)};
  made.groups = std::move(identity.groups);
  if (made.groups.empty() && hides_groups(*this, c.listener, proof)) made.groups.emplace_back(security::unknown_groups);
  if (!std::ranges::is_sorted(made.groups)) std::ranges::sort(made.groups);
  made.token_id = std::move(identity.token_id);
  made.is_scram_user = identity.is_scram_user || uses_scram_credential(*this, c.listener, made.identity.name, proof);
  made.host = host_of(c.peer_address);
  made.proof = std::move(proof);
  made.may_do_everything =
      !access.is_enforced || made.identity.type == node_principal_type || access.is_super(made.name);
  return std::make_shared<const caller>(std::move(made));
}

result<caller_ptr> shard_state::caller_of(const outside_caller& requester) {
  if (auto why = legacy_denies.rejection_of(requester); !why.empty())
    return fail(errc::invalid_argument, std::move(why));
  connection_info from;
  from.peer_address = requester.address;
  const principal user{requester.type, requester.name};
  return caller_on(from, {user, requester.groups, requester.token_id}, requester.proof);
}

connection* shard_state::find_connection(connection_id id) noexcept {
  const auto found = connections.find(id);
  return found == connections.end() ? nullptr : &found->second;
}

bool shard_state::is_named(const metadata::broker_registered& b) const {
  if (!b.fenced) return true;
  const auto lost = lost_since_.find(b.id);
  return lost != lost_since_.end() &&
         now.steady < lost->second + std::chrono::milliseconds(config().broker_session_timeout_ms);
}

void shard_state::update_wake() {
  auto next = timers.next();
  if (metadata) next = std::min(next, metadata->wake_at());
  if (const auto* coordinator = groups()) next = std::min(next, coordinator->wake_at());
  if (next == requested_wake_) return;
  requested_wake_ = next;
  env.wake_at(next);
}

}  // namespace jackdaw::broker
