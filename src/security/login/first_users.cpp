#include "jackdaw/security/first_users.hpp"

#include <charconv>
#include <map>
#include <optional>

#include "digests.hpp"
#include "jackdaw/metadata/records.hpp"
#include "jackdaw/security/sasl.hpp"
#include "jackdaw/security/scram.hpp"

namespace jackdaw::security {
namespace {

using fields = std::map<std::string, std::string, std::less<>>;

error not_a_user(const std::string& why) { return fail(errc::invalid_argument, why); }

// name=alice,password="alice-secret": a value may stand in quotes, and have commas then.
std::optional<fields> fields_of(std::string_view text) {
  fields out;
  while (!text.empty()) {
    const auto equals = text.find('=');
    if (equals == std::string_view::npos) return std::nullopt;
    const std::string key(text.substr(0, equals));
    text.remove_prefix(equals + 1);
    const bool is_quoted = text.starts_with('"');
    if (is_quoted) text.remove_prefix(1);
    const auto end = text.find(is_quoted ? '"' : ',');
    if (is_quoted && end == std::string_view::npos) return std::nullopt;
    out.insert_or_assign(key, std::string(text.substr(0, end)));
    text.remove_prefix(end == std::string_view::npos ? text.size() : end + 1);
    if (is_quoted && text.starts_with(',')) text.remove_prefix(1);
  }
  return out;
}

std::string take(fields& all, std::string_view key) {
  auto node = all.extract(std::string(key));
  return node ? std::move(node.mapped()) : std::string();
}

}  // namespace

result<first_user> parse_first_user(std::string_view text, std::string salt) {
  const auto equals = text.find('=');
  const auto mechanism = scram_mechanism_named(text.substr(0, equals));
  if (!mechanism) return not_a_user("a SCRAM credential must start with SCRAM-SHA-256= or SCRAM-SHA-512=");
  const auto given = text.substr(equals + 1);
  auto all =
      given.starts_with('[') && given.ends_with(']') ? fields_of(given.substr(1, given.size() - 2)) : std::nullopt;
  if (!all) return not_a_user("invalid SCRAM credential: expected SCRAM-SHA-256=[name=alice,password=secret]");
  const auto name = take(*all, "name");
  const auto password = take(*all, "password");
  const auto salted_text = take(*all, "saltedpassword");
  if (name.empty()) return not_a_user("the SCRAM credential has no name=");
  if (password.empty() == salted_text.empty())
    return not_a_user("user " + name + " requires either password= or saltedpassword=, not both");
  if (const auto own = take(*all, "salt"); !own.empty()) {
    const auto bytes = from_base64(own);
    if (!bytes) return not_a_user("the salt of user " + name + " is not valid base64");
    salt = *bytes;
  } else if (password.empty()) {
    return not_a_user("the saltedpassword of user " + name + " requires salt=");
  }
  std::int32_t iterations = metadata::scram_iterations_min;
  if (const auto count = take(*all, "iterations"); !count.empty()) {
    const auto [end, problem] = std::from_chars(count.data(), count.data() + count.size(), iterations);
    const bool is_number = problem == std::errc() && end == count.data() + count.size();
    if (!is_number || iterations < metadata::scram_iterations_min || iterations > metadata::scram_iterations_max) {
      return not_a_user("the iterations of user " + name + " must be from " +
                        std::to_string(metadata::scram_iterations_min) + " to " +
                        std::to_string(metadata::scram_iterations_max));
    }
  }
  if (!all->empty()) return not_a_user("'" + all->begin()->first + "' for user " + name + " is an unknown field");
  const auto salted =
      password.empty() ? from_base64(salted_text) : salted_password_of(*mechanism, password, salt, iterations);
  if (!salted) return not_a_user("the saltedpassword of user " + name + " is not valid base64");
  return first_user{{name, *mechanism}, credential_of(*mechanism, *salted, std::move(salt), iterations)};
}

std::vector<std::byte> encode_first_users(const std::vector<first_user>& users) {
  std::vector<metadata::record> records;
  records.reserve(users.size());
  for (const auto& [user_key, credential] : users)
    records.push_back(metadata::scram_credential_changed{user_key, credential});
  return metadata::encode(records);
}

result<std::vector<first_user>> decode_first_users(bytes_view file) {
  const auto records = metadata::decode(file);
  if (!records) return records.error();
  std::vector<first_user> users;
  for (const auto& r : *records) {
    const auto* user = std::get_if<metadata::scram_credential_changed>(&r);
    if (user == nullptr || !user->credential)
      return fail(errc::corrupt, "found a record that is not a SCRAM credential");
    users.emplace_back(user->of, *user->credential);
  }
  return users;
}

}  // namespace jackdaw::security
