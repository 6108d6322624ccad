#include "jackdaw/security/token.hpp"

#include <utility>

#include "digests.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/base/bytes.hpp"
#include "jackdaw/base/endian.hpp"
#include "jackdaw/base/ids.hpp"
#include "jackdaw/security/scram.hpp"

namespace jackdaw::security {
namespace {

// As long as Kafka's, which is SHA-512's. The rest is more than anybody guesses.
constexpr std::size_t hmac_size = 64;
constexpr std::size_t id_size = 16;

}  // namespace

std::string token_hmac(const metadata::image& image, std::string_view secret_key, std::string_view token_id) {
  auto hmac = hmac_of(metadata::scram_mechanism::sha_512, secret_key, token_id);
  if (image.is_imported()) return hmac;
  const auto id = parse_uuid(token_id);
  JD_ASSERT(id && hmac.size() == hmac_size, token_id);
  auto* const end = reinterpret_cast<std::byte*>(hmac.data()) + hmac_size;
  store_be(end - id_size, id->high);
  store_be(end - id_size / 2, id->low);
  return hmac;
}

std::optional<std::string> token_of_hmac(const metadata::image& image, std::string_view secret_key,
                                         std::string_view hmac) {
  if (hmac.size() != hmac_size) return std::nullopt;
  if (image.is_imported()) {
    for (const auto& [id, token] : image.tokens()) {
      if (are_same_secrets(token_hmac(image, secret_key, id), hmac)) return id;
    }
    return std::nullopt;
  }
  const auto* const end = as_bytes(hmac).data() + hmac_size;
  auto id = to_string(uuid{load_be<std::uint64_t>(end - id_size), load_be<std::uint64_t>(end - id_size / 2)});
  if (!are_same_secrets(token_hmac(image, secret_key, id), hmac)) return std::nullopt;
  return id;
}

std::string password_of_token(std::string_view hmac) { return to_base64(hmac); }

bool is_password_of_token(const metadata::image& image, std::string_view secret_key, std::string_view token_id,
                          std::string_view password) {
  return are_same_secrets(password_of_token(token_hmac(image, secret_key, token_id)), password);
}

metadata::scram_credential credential_of_token(metadata::scram_mechanism mechanism, std::string_view hmac,
                                               std::string salt) {
  const auto salted = salted_password_of(mechanism, password_of_token(hmac), salt, metadata::scram_iterations_min);
  return credential_of(mechanism, salted, std::move(salt), metadata::scram_iterations_min);
}

}  // namespace jackdaw::security
