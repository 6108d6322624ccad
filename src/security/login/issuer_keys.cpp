// Keys and signatures of JSON web tokens, by OpenSSL.
#include <openssl/core_names.h>
#include <openssl/ecdsa.h>
#include <openssl/evp.h>
#include <openssl/param_build.h>
#include <openssl/rsa.h>

#include <algorithm>
#include <boost/json/parse.hpp>
#include <vector>

#include "digests.hpp"
#include "jackdaw/base/free_by.hpp"
#include "jackdaw/security/web_tokens.hpp"
#include "json_text.hpp"

namespace jackdaw::security {
namespace {

namespace json = boost::json;

using owned_key = std::unique_ptr<EVP_PKEY, free_by<EVP_PKEY_free>>;
using owned_key_context = std::unique_ptr<EVP_PKEY_CTX, free_by<EVP_PKEY_CTX_free>>;
using owned_builder = std::unique_ptr<OSSL_PARAM_BLD, free_by<OSSL_PARAM_BLD_free>>;
using owned_params = std::unique_ptr<OSSL_PARAM, free_by<OSSL_PARAM_free>>;
using owned_number = std::unique_ptr<BIGNUM, free_by<BN_free>>;
using owned_digest = std::unique_ptr<EVP_MD_CTX, free_by<EVP_MD_CTX_free>>;
using owned_signature = std::unique_ptr<ECDSA_SIG, free_by<ECDSA_SIG_free>>;

const unsigned char* octets(std::string_view text) { return reinterpret_cast<const unsigned char*>(text.data()); }

std::string bytes_in(const json::object& from, std::string_view name) {
  return from_base64url(text_in(from, name)).value_or("");
}

owned_key key_of(const char* type, OSSL_PARAM_BLD* parts) {
  const owned_params params(OSSL_PARAM_BLD_to_param(parts));
  const owned_key_context context(EVP_PKEY_CTX_new_from_name(nullptr, type, nullptr));
  EVP_PKEY* key = nullptr;
  const bool is_made = params && context && EVP_PKEY_fromdata_init(context.get()) == 1 &&
                       EVP_PKEY_fromdata(context.get(), &key, EVP_PKEY_PUBLIC_KEY, params.get()) == 1;
  return owned_key(is_made ? key : nullptr);
}

owned_key rsa_key(const json::object& from) {
  const auto n = bytes_in(from, "n");
  const auto e = bytes_in(from, "e");
  if (n.empty() || e.empty()) return nullptr;
  const owned_number modulus(BN_bin2bn(octets(n), static_cast<int>(n.size()), nullptr));
  const owned_number exponent(BN_bin2bn(octets(e), static_cast<int>(e.size()), nullptr));
  const owned_builder parts(OSSL_PARAM_BLD_new());
  OSSL_PARAM_BLD_push_BN(parts.get(), OSSL_PKEY_PARAM_RSA_N, modulus.get());
  OSSL_PARAM_BLD_push_BN(parts.get(), OSSL_PKEY_PARAM_RSA_E, exponent.get());
  return key_of("RSA", parts.get());
}

// RFC 7518, 3.1.
struct signing_algorithm {
  std::string_view name;
  const EVP_MD* (*digest)();
  std::string_view curve;        // empty: the key is one of RSA
  std::size_t number_bytes = 0;  // of a coordinate, and of each half of a signature
  bool is_pss = false;
};
constexpr signing_algorithm signing_algorithms[] = {
    {"RS256", EVP_sha256, {}},          {"RS384", EVP_sha384, {}},          {"RS512", EVP_sha512, {}},
    {"PS256", EVP_sha256, {}, 0, true}, {"PS384", EVP_sha384, {}, 0, true}, {"PS512", EVP_sha512, {}, 0, true},
    {"ES256", EVP_sha256, "P-256", 32}, {"ES384", EVP_sha384, "P-384", 48}, {"ES512", EVP_sha512, "P-521", 66}};

template <class Matches>
const signing_algorithm* find_algorithm(Matches matches) {
  const auto* found = std::find_if(std::begin(signing_algorithms), std::end(signing_algorithms), matches);
  return found == std::end(signing_algorithms) ? nullptr : found;
}

owned_key ec_key(const json::object& from) {
  const auto curve = text_in(from, "crv");
  const auto* algorithm = find_algorithm([&curve](const auto& a) { return !curve.empty() && a.curve == curve; });
  if (algorithm == nullptr) return nullptr;
  std::string point = "\x04";  // uncompressed
  for (const char* name : {"x", "y"}) {
    // Some issuers leave out leading zeros.
    const auto number = bytes_in(from, name);
    if (number.empty() || number.size() > algorithm->number_bytes) return nullptr;
    point.append(algorithm->number_bytes - number.size(), '\0').append(number);
  }
  const owned_builder parts(OSSL_PARAM_BLD_new());
  OSSL_PARAM_BLD_push_utf8_string(parts.get(), OSSL_PKEY_PARAM_GROUP_NAME, curve.c_str(), 0);
  OSSL_PARAM_BLD_push_octet_string(parts.get(), OSSL_PKEY_PARAM_PUB_KEY, point.data(), point.size());
  return key_of("EC", parts.get());
}

// Tokens have two numbers one after the other, OpenSSL wants them in DER. Empty: they aren't that.
std::string der_of(std::string_view two_numbers, std::size_t number_bytes) {
  if (two_numbers.size() != 2 * number_bytes) return {};
  const owned_signature signature(ECDSA_SIG_new());
  auto* r = BN_bin2bn(octets(two_numbers), static_cast<int>(number_bytes), nullptr);
  auto* s = BN_bin2bn(octets(two_numbers.substr(number_bytes)), static_cast<int>(number_bytes), nullptr);
  ECDSA_SIG_set0(signature.get(), r, s);  // they are the signature's now
  unsigned char* encoded = nullptr;
  const int size = i2d_ECDSA_SIG(signature.get(), &encoded);
  if (size <= 0) return {};
  std::string out(reinterpret_cast<const char*>(encoded), static_cast<std::size_t>(size));
  OPENSSL_free(encoded);
  return out;
}

bool verifies(EVP_PKEY& key, const signing_algorithm& by, std::string_view text, std::string_view signature) {
  const std::string wanted = by.curve.empty() ? std::string(signature) : der_of(signature, by.number_bytes);
  const owned_digest digest(EVP_MD_CTX_new());
  EVP_PKEY_CTX* how = nullptr;  // the digest's
  return !wanted.empty() && digest && EVP_DigestVerifyInit(digest.get(), &how, by.digest(), nullptr, &key) == 1 &&
         (!by.is_pss || EVP_PKEY_CTX_set_rsa_padding(how, RSA_PKCS1_PSS_PADDING) == 1) &&
         EVP_DigestVerify(digest.get(), octets(wanted), wanted.size(), octets(text), text.size()) == 1;
}

class parsed_keys final : public issuer_keys {
 public:
  void add(const json::object& from) {
    const bool is_rsa = text_in(from, "kty") == "RSA";
    auto key = is_rsa ? rsa_key(from) : text_in(from, "kty") == "EC" ? ec_key(from) : nullptr;
    if (!key || text_in(from, "use") == "enc") return;
    keys_.push_back({text_in(from, "kid"), is_rsa ? "" : text_in(from, "crv"), std::move(key)});
  }
  bool is_empty() const noexcept { return keys_.empty(); }

  bool has(std::string_view id) const noexcept override {
    return std::any_of(keys_.begin(), keys_.end(), [id](const one& k) { return k.may_be(id); });
  }

  // An algorithm is for one type of keys: whoever makes a token can't have a public key taken for a secret.
  bool is_signed(std::string_view id, std::string_view algorithm, std::string_view text,
                 std::string_view signature) const override {
    const auto* by = find_algorithm([algorithm](const auto& a) { return a.name == algorithm; });
    return by != nullptr && std::any_of(keys_.begin(), keys_.end(), [&](const one& k) {
             return k.may_be(id) && k.curve == by->curve && verifies(*k.key, *by, text, signature);
           });
  }

 private:
  struct one {
    std::string id;
    std::string curve;
    owned_key key;

    bool may_be(std::string_view named) const noexcept { return named.empty() || named == id; }
  };
  std::vector<one> keys_;
};

}  // namespace

result<std::shared_ptr<const issuer_keys>> issuer_keys::parse(std::string_view text) {
  boost::system::error_code wrong;
  const auto value = json::parse(text, wrong);
  const auto* keys = !wrong && value.is_object() ? value.as_object().if_contains("keys") : nullptr;
  if (keys == nullptr || !keys->is_array()) return fail(errc::invalid_argument, "not a valid JSON Web Key Set (JWKS)");
  auto parsed = std::make_shared<parsed_keys>();
  for (const auto& key : keys->as_array()) {
    if (key.is_object()) parsed->add(key.as_object());
  }
  if (parsed->is_empty())
    return fail(errc::invalid_argument, "the JWKS has no supported signing key (RSA, P-256, P-384 or P-521)");
  return std::shared_ptr<const issuer_keys>(std::move(parsed));
}

}  // namespace jackdaw::security
