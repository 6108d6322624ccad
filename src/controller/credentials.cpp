// AlterUserScramCredentials.
#include "jackdaw/controller/credentials.hpp"

#include <map>

namespace jackdaw::controller {
namespace {

using metadata::scram_mechanism;
using protocol::error_code;
using credential_request = protocol::alter_user_scram_credentials_request;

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

}  // namespace

decision<std::vector<altered_user>> alter_scram_credentials(const metadata::image& image,
                                                            const credential_request& asked,
                                                            const derive_credential& derive) {
  std::map<std::string, std::vector<wish>> wishes;
  for (const auto& d : asked.deletions) wishes[std::string(d.name)].push_back({d.mechanism, nullptr});
  for (const auto& u : asked.upsertions) wishes[std::string(u.name)].push_back({u.mechanism, &u});
  decision<std::vector<altered_user>> out;
  for (const auto& [user, all] : wishes) {
    auto& row = out.reply.emplace_back();
    row.user = user;
    row.outcome = check(image, user, all.front());
    if (row.outcome.ok() && all.size() > 1) {
      row.outcome =
          refuse(error_code::duplicate_resource, "A user credential cannot be altered twice in the same request");
    }
    if (!row.outcome.ok()) continue;
    const auto mechanism = static_cast<scram_mechanism>(all.front().mechanism);
    metadata::scram_credential_changed record{{user, mechanism}, std::nullopt};
    if (all.front().upsertion != nullptr) record.credential = derive(mechanism, *all.front().upsertion);
    out.records.push_back(std::move(record));
  }
  return out;
}

}  // namespace jackdaw::controller
