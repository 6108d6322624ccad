#include "md5.hpp"

#include <openssl/evp.h>

#include <array>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/base/endian.hpp"

namespace jackdaw::registry {
namespace {

// A private library context ignores the system's OpenSSL configuration, which may disable MD5, as FIPS mode does.
const EVP_MD* md5_algorithm() {
  static const EVP_MD* const algorithm = EVP_MD_fetch(OSSL_LIB_CTX_new(), "MD5", nullptr);
  return algorithm;
}

}  // namespace

md5::md5() : context_(EVP_MD_CTX_new(), EVP_MD_CTX_free) {
  const bool is_initialized = context_ && EVP_DigestInit_ex(context_.get(), md5_algorithm(), nullptr) == 1;
  JD_ASSERT(is_initialized);
}

void md5::update(std::string_view text) noexcept {
  const int status = EVP_DigestUpdate(context_.get(), text.data(), text.size());
  JD_ASSERT(status == 1, status);
}

uuid md5::finish() noexcept {
  std::array<std::byte, 16> digest{};
  const int status = EVP_DigestFinal_ex(context_.get(), reinterpret_cast<unsigned char*>(digest.data()), nullptr);
  JD_ASSERT(status == 1, status);
  return {load_be<std::uint64_t>(digest.data()), load_be<std::uint64_t>(digest.data() + 8)};
}

}  // namespace jackdaw::registry
