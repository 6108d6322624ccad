#include "digests.hpp"

#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>

#include <array>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/security/scram.hpp"

namespace jackdaw::security {
namespace {

using metadata::scram_mechanism;

const EVP_MD* digest_of(scram_mechanism mechanism) {
  return mechanism == scram_mechanism::sha_256 ? EVP_sha256() : EVP_sha512();
}

const unsigned char* bytes_of(std::string_view text) { return reinterpret_cast<const unsigned char*>(text.data()); }

}  // namespace

std::string hash_of(scram_mechanism mechanism, std::string_view text) {
  std::array<unsigned char, EVP_MAX_MD_SIZE> out{};
  unsigned int size = 0;
  const int ok = EVP_Digest(text.data(), text.size(), out.data(), &size, digest_of(mechanism), nullptr);
  JD_ASSERT(ok == 1, static_cast<int>(mechanism));
  return {reinterpret_cast<const char*>(out.data()), size};
}

std::string hmac_of(scram_mechanism mechanism, std::string_view key, std::string_view text) {
  std::array<unsigned char, EVP_MAX_MD_SIZE> out{};
  unsigned int size = 0;
  const auto* made = HMAC(digest_of(mechanism), key.data(), static_cast<int>(key.size()), bytes_of(text), text.size(),
                          out.data(), &size);
  JD_ASSERT(made != nullptr, static_cast<int>(mechanism));
  return {reinterpret_cast<const char*>(out.data()), size};
}

bool are_same_secrets(std::string_view a, std::string_view b) noexcept {
  return a.size() == b.size() && CRYPTO_memcmp(a.data(), b.data(), a.size()) == 0;
}

std::string salted_password_of(scram_mechanism mechanism, std::string_view password, std::string_view salt,
                               std::int32_t iterations) {
  const auto* digest = digest_of(mechanism);
  std::string out(static_cast<std::size_t>(EVP_MD_get_size(digest)), '\0');
  const int ok = PKCS5_PBKDF2_HMAC(password.data(), static_cast<int>(password.size()), bytes_of(salt),
                                   static_cast<int>(salt.size()), iterations, digest, static_cast<int>(out.size()),
                                   reinterpret_cast<unsigned char*>(out.data()));
  JD_ASSERT(ok == 1, iterations);
  return out;
}

metadata::scram_credential credential_of(scram_mechanism mechanism, std::string_view salted_password, std::string salt,
                                         std::int32_t iterations) {
  metadata::scram_credential made;
  made.salt = std::move(salt);
  made.stored_key = hash_of(mechanism, hmac_of(mechanism, salted_password, "Client Key"));
  made.server_key = hmac_of(mechanism, salted_password, "Server Key");
  made.iterations = iterations;
  return made;
}

bool is_password_of(scram_mechanism mechanism, const metadata::scram_credential& stored, std::string_view password) {
  const auto salted = salted_password_of(mechanism, password, stored.salt, stored.iterations);
  return are_same_secrets(credential_of(mechanism, salted, stored.salt, stored.iterations).stored_key,
                          stored.stored_key);
}

}  // namespace jackdaw::security
