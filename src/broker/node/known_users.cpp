#include "jackdaw/broker/known_users.hpp"

#include "clients/caller.hpp"
#include "entry/authorizer_log.hpp"
#include "entry/request_observer.hpp"
#include "entry/rights.hpp"
#include "entry/shard_state.hpp"
#include "jackdaw/security/access.hpp"
#include "jackdaw/security/session.hpp"
#include "jackdaw/security/token.hpp"

namespace jackdaw::broker {

security::stored_passwords passwords_of(broker::shard& shard, const std::string& user) {
  security::stored_passwords all;
  for (const auto mechanism : {metadata::scram_mechanism::sha_256, metadata::scram_mechanism::sha_512}) {
    if (const auto* known = shard.state().image->find_credential({user, mechanism}))
      all.emplace_back(mechanism, *known);
  }
  return all;
}

std::optional<outside_caller> owner_of_token(broker::shard& shard, const std::string& id) {
  const auto& state = shard.state();
  const auto* token = state.image->tokens().find(id);
  const auto secret = token_secret_of(state);
  if (token == nullptr || (*token)->expires < state.now.wall || secret.empty()) return std::nullopt;
  const std::string& owner = (*token)->owner;
  const auto colon = owner.find(':');
  outside_caller holder{owner.substr(0, colon), owner.substr(colon + 1), std::string(token_proof), {}, {}};
  holder.token_id = id;
  return holder;
}

std::optional<outside_caller> holder_of_token(broker::shard& shard, const std::string& id, std::string_view password) {
  auto owner = owner_of_token(shard, id);
  if (owner && !security::is_password_of_token(*shard.state().image, token_secret_of(shard.state()), id, password))
    return std::nullopt;
  return owner;
}

std::string session_key_of(broker::shard& shard) {
  const auto& key = shard.state().image->session_key();
  return key.empty() ? security::derive_session_key(shard.state().server().login_secret) : key;
}

metadata::image_ptr metadata_image_of(broker::shard& shard) { return shard.state().image; }

std::string rejection_of(broker::shard& shard, const outside_caller& requester) {
  return shard.state().legacy_denies.rejection_of(requester);
}

void tell_refused_login(broker::shard& shard, const refused_login& login) {
  if (const auto& observer = shard.state().observer) observer->authentication_failed(login);
  shard.state().refused_logins.tell(login);
}

bool may(broker::shard& shard, const outside_caller& requester, metadata::acl_operation what,
         metadata::resource_type type, std::string_view name) {
  auto& state = shard.state();
  const auto found = state.caller_of(requester);
  if (!found) return false;
  const auto& caller = *found;
  const bool is_permitted =
      caller->may_do_everything ||
      security::decide(*state.image, state.access, asker_of(*caller), what, {type, name}).is_allowed;
  if (state.access.is_enforced)
    log_authorization(state, state.access, *caller, what, {type, name}, "Http", is_permitted);
  if (!is_permitted) state.denials.tell(*caller, what, type, name);
  return is_permitted;
}

}  // namespace jackdaw::broker
