// AlterUserScramCredentials.
#include "jackdaw/controller/credentials.hpp"

#include <map>
#include <optional>
#include <set>

#include "jackdaw/protocol/sole_password_tag.hpp"

namespace jackdaw::controller {
namespace {

using metadata::scram_mechanism;
using protocol::error_code;
using credential_request = protocol::alter_user_scram_credentials_request;

constexpr std::string_view configured_user_prefix = "jaas.user.";

// One change for one user. Without an upsertion the credential is removed.
struct wish {
  std::int8_t mechanism = 0;
  const credential_request::scram_credential_upsertion* upsertion = nullptr;
};

verdict check(const metadata::image& image, const std::string& user, const wish& w) {
  const auto unacceptable = [](std::string why) { return refuse(error_code::unacceptable_credential, std::move(why)); };
  const auto mechanism = static_cast<scram_mechanism>(w.mechanism);
  if (user.empty()) return unacceptable("Username must not be empty");
  if (mechanism != scram_mechanism::sha_256 && mechanism != scram_mechanism::sha_512)
    return refuse(error_code::unsupported_sasl_mechanism, "Unknown SCRAM mechanism");
  if (w.upsertion == nullptr) {
    return image.find_credential({user, mechanism}) != nullptr
               ? verdict()
               : refuse(error_code::resource_not_found, "Attempt to delete a user credential that does not exist");
  }
  if (w.upsertion->iterations < metadata::scram_iterations_min) return unacceptable("Too few iterations");
  if (w.upsertion->iterations > metadata::scram_iterations_max) return unacceptable("Too many iterations");
  if (w.upsertion->salt.empty() || w.upsertion->salted_password.empty())
    return unacceptable("Salt and salted password must not be empty");
  return {};
}

// A node that has `key`, for a message.
std::optional<std::string> node_configured_with(const metadata::image& image, const config_map& own_settings,
                                                const std::string& key) {
  for (const auto& [id, broker] : image.brokers()) {
    if (broker->coordinator_settings && broker->coordinator_settings->contains(key))
      return "broker " + std::to_string(id.value());
  }
  if (own_settings.contains(key)) return "the active controller";
  return std::nullopt;
}

verdict check_configured_users(const metadata::image& image, const config_map& own_settings, const std::string& user,
                               const wish& w, bool needs_sole_password) {
  const auto plain = node_configured_with(image, own_settings, plain_user_key(user));
  if (plain && needs_sole_password) {
    return refuse(error_code::unacceptable_credential,
                  "The JAAS configuration of " + *plain + " defines this user, so its password would remain valid. " +
                      "Change or remove user_" + user + " on every node, and restart the nodes");
  }
  const metadata::scram_user identity{user, static_cast<scram_mechanism>(w.mechanism)};
  const bool ends_password = w.upsertion == nullptr || needs_sole_password;
  if (!ends_password || image.find_credential(identity) == nullptr) return {};
  const auto node = node_configured_with(image, own_settings, node_user_key(identity));
  if (!node) return {};
  return refuse(error_code::unacceptable_credential,
                "The JAAS configuration of " + *node +
                    " uses this credential to authenticate to other nodes. Switch the nodes to another user first");
}

bool has_other_credential(const metadata::image& image, const std::string& user, scram_mechanism mechanism) {
  const auto other = mechanism == scram_mechanism::sha_256 ? scram_mechanism::sha_512 : scram_mechanism::sha_256;
  return image.find_credential({user, other}) != nullptr;
}

// The requester of a token knows its HMAC too.
void remove_tokens_of(const metadata::image& image, const std::set<std::string>& principals,
                      std::vector<metadata::record>& records) {
  if (principals.empty()) return;
  for (const auto& [id, token] : image.tokens()) {
    if (principals.contains(token->owner) || principals.contains(token->requester))
      records.emplace_back(metadata::delegation_token_changed{id, std::nullopt});
  }
}

}  // namespace

std::string plain_user_key(std::string_view user) {
  return std::string(configured_user_prefix).append("plain.").append(user);
}

std::string node_user_key(const metadata::scram_user& user) {
  const auto* mechanism = user.mechanism == scram_mechanism::sha_256 ? "scram-sha-256." : "scram-sha-512.";
  return std::string(configured_user_prefix).append(mechanism).append(user.name);
}

config_map configured_users_in(const config_map& settings) {
  auto users = settings;
  std::erase_if(users, [](const auto& entry) { return !entry.first.starts_with(configured_user_prefix); });
  return users;
}

decision<std::vector<altered_user>> alter_scram_credentials(const metadata::image& image,
                                                            const config_map& own_settings,
                                                            const credential_request& asked,
                                                            const derive_credential& derive) {
  std::map<std::string, std::vector<wish>> wishes;
  for (const auto& d : asked.deletions) wishes[std::string(d.name)].push_back({d.mechanism, nullptr});
  for (const auto& u : asked.upsertions) wishes[std::string(u.name)].push_back({u.mechanism, &u});
  const bool needs_sole_password = asked.unknown_tags.find(protocol::sole_password_tag) != nullptr;
  std::set<std::string> removed;
  decision<std::vector<altered_user>> out;
  for (const auto& [user, all] : wishes) {
    auto& row = out.reply.emplace_back();
    row.user = user;
    row.outcome = check(image, user, all.front());
    // A user who exists only in a node's configuration gets that reason instead of RESOURCE_NOT_FOUND.
    if (row.outcome.ok() || row.outcome.code == error_code::resource_not_found) {
      auto configured = check_configured_users(image, own_settings, user, all.front(), needs_sole_password);
      if (!configured.ok()) row.outcome = std::move(configured);
    }
    if (row.outcome.ok() && all.size() > 1) {
      row.outcome =
          refuse(error_code::duplicate_resource, "A user credential cannot be altered twice in the same request");
    }
    if (!row.outcome.ok()) continue;
    const auto mechanism = static_cast<scram_mechanism>(all.front().mechanism);
    metadata::scram_credential_changed record{{user, mechanism}, std::nullopt};
    if (all.front().upsertion != nullptr) record.credential = derive(mechanism, *all.front().upsertion);
    if (!record.credential && !has_other_credential(image, user, mechanism)) removed.insert("User:" + user);
    out.records.push_back(std::move(record));
  }
  remove_tokens_of(image, removed, out.records);
  return out;
}

}  // namespace jackdaw::controller
