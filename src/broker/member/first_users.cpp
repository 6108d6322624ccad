#include "first_users.hpp"

#include "jackdaw/base/config_lookup.hpp"
#include "jackdaw/security/first_users.hpp"

namespace jackdaw::broker {

result<std::vector<metadata::record>> records_of_initial_credential(const broker_config& config,
                                                                    random_source& random) {
  constexpr std::string_view key = "jackdaw.initial.scram.credential";
  std::vector<metadata::record> records;
  const auto text = setting<std::string>(config, key);
  if (text.empty()) return records;
  auto user = security::parse_first_user(text, to_string(random_uuid(random)));
  if (!user) return fail(errc::invalid_argument, "Invalid value for " + std::string(key) + ": " + user.error().detail);
  records.emplace_back(metadata::scram_credential_changed{std::move(user->first), std::move(user->second)});
  return records;
}

result<std::vector<metadata::record>> records_of_first_users(const shard_context& control_shard) {
  std::vector<metadata::record> records;
  const std::string path = control_shard.storage().metadata_directory() + std::string(security::first_users_file);
  const auto bytes = log::read_whole(control_shard.disk(), path, 1 << 20);
  if (!bytes && bytes.error().code == errc::not_found) return records;
  if (!bytes) return bytes.error();
  auto users = security::decode_first_users(*bytes);
  if (!users) return fail(errc::corrupt, path + " is corrupt: " + users.error().detail);
  for (auto& [user_key, credential] : *users) {
    records.emplace_back(metadata::scram_credential_changed{std::move(user_key), std::move(credential)});
  }
  return records;
}

}  // namespace jackdaw::broker
