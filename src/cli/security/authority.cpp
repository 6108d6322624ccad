#include "authority.hpp"

#include <arpa/inet.h>
#include <openssl/bio.h>
#include <openssl/ec.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/rand.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <array>

#include "jackdaw/base/free_by.hpp"

namespace jackdaw::cli {
namespace {

using owned_bio = std::unique_ptr<BIO, free_by<BIO_free_all>>;
using owned_key = std::shared_ptr<EVP_PKEY>;
using owned_certificate = std::shared_ptr<X509>;
using owned_extension = std::unique_ptr<X509_EXTENSION, free_by<X509_EXTENSION_free>>;
using owned_number = std::unique_ptr<BIGNUM, free_by<BN_free>>;

constexpr long day = 24 * 60 * 60;  // seconds
constexpr long authority_is_good_for = 3650 * day;
// Apple's and others' clients refuse certificates that are good for longer.
constexpr long certificate_is_good_for = 825 * day;
// Clocks differ.
constexpr long begins_before = 1 * day;

error openssl_failed(const char* what) {
  std::array<char, 256> text{};
  ERR_error_string_n(ERR_get_error(), text.data(), text.size());
  ERR_clear_error();
  return fail(errc::io, std::string(what) + " could not be generated: " + text.data());
}

owned_key new_key() { return {EVP_EC_gen("P-256"), EVP_PKEY_free}; }

std::string text_in(BIO* memory) {
  char* text = nullptr;
  const long size = BIO_get_mem_data(memory, &text);
  return {text, static_cast<std::size_t>(size)};
}

std::string pem_of(const EVP_PKEY* key) {
  const owned_bio out(BIO_new(BIO_s_mem()));
  return PEM_write_bio_PKCS8PrivateKey(out.get(), key, nullptr, nullptr, 0, nullptr, nullptr) == 1 ? text_in(out.get())
                                                                                                   : std::string();
}

std::string pem_of(X509* certificate) {
  const owned_bio out(BIO_new(BIO_s_mem()));
  return PEM_write_bio_X509(out.get(), certificate) == 1 ? text_in(out.get()) : std::string();
}

bool add_extension(X509* to, X509* signed_by, int kind, const std::string& value) {
  X509V3_CTX context;
  X509V3_set_ctx_nodb(&context);
  X509V3_set_ctx(&context, signed_by, to, nullptr, nullptr, 0);
  const owned_extension made(X509V3_EXT_conf_nid(nullptr, &context, kind, value.c_str()));
  return made && X509_add_ext(to, made.get(), -1) == 1;
}

bool set_number(X509* to) {
  constexpr int bits = 159;  // 20 octets at most, and positive (RFC 5280, 4.1.2.2)
  const owned_number number(BN_new());
  return BN_rand(number.get(), bits, BN_RAND_TOP_ANY, BN_RAND_BOTTOM_ANY) == 1 &&
         BN_to_ASN1_INTEGER(number.get(), X509_get_serialNumber(to)) != nullptr;
}

// Without extensions and signature.
owned_certificate begin_certificate(const std::string& name, EVP_PKEY* key, long good_for) {
  owned_certificate made(X509_new(), X509_free);
  if (!made) return made;
  auto* const subject = X509_get_subject_name(made.get());
  const auto* const text = reinterpret_cast<const unsigned char*>(name.c_str());
  const bool ok = X509_set_version(made.get(), X509_VERSION_3) == 1 && set_number(made.get()) &&
                  X509_gmtime_adj(X509_getm_notBefore(made.get()), -begins_before) != nullptr &&
                  X509_gmtime_adj(X509_getm_notAfter(made.get()), good_for) != nullptr &&
                  X509_NAME_add_entry_by_NID(subject, NID_commonName, MBSTRING_UTF8, text, -1, -1, 0) == 1 &&
                  X509_set_pubkey(made.get(), key) == 1;
  return ok ? made : nullptr;
}

bool is_address(const std::string& host) {
  using owned_address = std::unique_ptr<ASN1_OCTET_STRING, free_by<ASN1_OCTET_STRING_free>>;
  const owned_address parsed(a2i_IPADDRESS(host.c_str()));
  ERR_clear_error();
  return parsed != nullptr;
}

std::string alternative_names(const std::vector<std::string>& hosts) {
  std::string all;
  for (const auto& host : hosts) {
    if (!all.empty()) all += ',';
    all += (is_address(host) ? "IP:" : "DNS:") + host;
  }
  return all;
}

}  // namespace

result<authority> authority::make(const std::string& name) {
  ERR_clear_error();
  auto key = new_key();
  auto made = key ? begin_certificate(name, key.get(), authority_is_good_for) : nullptr;
  const bool ok = made && X509_set_issuer_name(made.get(), X509_get_subject_name(made.get())) == 1 &&
                  add_extension(made.get(), made.get(), NID_basic_constraints, "critical,CA:TRUE,pathlen:0") &&
                  add_extension(made.get(), made.get(), NID_key_usage, "critical,keyCertSign,cRLSign") &&
                  add_extension(made.get(), made.get(), NID_subject_key_identifier, "hash") &&
                  X509_sign(made.get(), key.get(), EVP_sha256()) != 0;
  if (!ok) return openssl_failed("a certificate authority");
  return authority(std::move(key), std::move(made));
}

result<authority> authority::read(const issued_keys& keys) {
  ERR_clear_error();
  const owned_bio key_text(BIO_new_mem_buf(keys.key.data(), static_cast<int>(keys.key.size())));
  owned_key key(PEM_read_bio_PrivateKey(key_text.get(), nullptr, nullptr, nullptr), EVP_PKEY_free);
  const owned_bio text(BIO_new_mem_buf(keys.certificates.data(), static_cast<int>(keys.certificates.size())));
  owned_certificate certificate(PEM_read_bio_X509(text.get(), nullptr, nullptr, nullptr), X509_free);
  const bool fit = key && certificate && X509_check_private_key(certificate.get(), key.get()) == 1;
  ERR_clear_error();
  if (!fit) return fail(errc::corrupt, "the CA key and certificate are not valid PEM or do not match");
  return authority(std::move(key), std::move(certificate));
}

result<issued_keys> authority::keys() const {
  issued_keys out{pem_of(key_.get()), pem_of(certificate_.get())};
  if (out.key.empty() || out.certificates.empty()) return openssl_failed("the PEM encoding of the CA");
  return out;
}

std::vector<std::string> hosts_of(const std::string& certificates) {
  using owned_names = std::unique_ptr<GENERAL_NAMES, free_by<GENERAL_NAMES_free>>;
  std::vector<std::string> hosts;
  const owned_bio text(BIO_new_mem_buf(certificates.data(), static_cast<int>(certificates.size())));
  const owned_certificate own(PEM_read_bio_X509(text.get(), nullptr, nullptr, nullptr), X509_free);
  const owned_names names(
      own ? static_cast<GENERAL_NAMES*>(X509_get_ext_d2i(own.get(), NID_subject_alt_name, nullptr, nullptr)) : nullptr);
  ERR_clear_error();
  for (int i = 0; names && i < sk_GENERAL_NAME_num(names.get()); ++i) {
    int kind = 0;
    const auto* value =
        static_cast<const ASN1_STRING*>(GENERAL_NAME_get0_value(sk_GENERAL_NAME_value(names.get(), i), &kind));
    const auto* bytes = ASN1_STRING_get0_data(value);
    const auto size = static_cast<std::size_t>(ASN1_STRING_length(value));
    if (kind == GEN_DNS) hosts.emplace_back(reinterpret_cast<const char*>(bytes), size);
    std::array<char, INET6_ADDRSTRLEN> address{};
    const int family = size == 4 ? AF_INET : AF_INET6;
    if (kind == GEN_IPADD && inet_ntop(family, bytes, address.data(), address.size()) != nullptr)
      hosts.emplace_back(address.data());
  }
  return hosts;
}

result<issued_keys> authority::issue(const std::string& name, const std::vector<std::string>& hosts) const {
  ERR_clear_error();
  const auto key = new_key();
  const auto made = key ? begin_certificate(name, key.get(), certificate_is_good_for) : nullptr;
  auto* const above = certificate_.get();
  const bool is_begun =
      made && X509_set_issuer_name(made.get(), X509_get_subject_name(above)) == 1 &&
      add_extension(made.get(), above, NID_basic_constraints, "critical,CA:FALSE") &&
      add_extension(made.get(), above, NID_key_usage, "critical,digitalSignature") &&
      add_extension(made.get(), above, NID_ext_key_usage, hosts.empty() ? "clientAuth" : "serverAuth,clientAuth") &&
      add_extension(made.get(), above, NID_authority_key_identifier, "keyid");
  if (!is_begun) return openssl_failed("a certificate");
  // A comma would begin another name.
  const bool are_names = std::all_of(hosts.begin(), hosts.end(), [](const std::string& host) {
    return !host.empty() && host.find_first_of(", \t\n@") == std::string::npos;
  });
  if (!hosts.empty() &&
      !(are_names && add_extension(made.get(), above, NID_subject_alt_name, alternative_names(hosts))))
    return fail(errc::invalid_argument,
                "invalid certificate hosts: expected DNS names or IP addresses, got " + alternative_names(hosts));
  if (X509_sign(made.get(), key_.get(), EVP_sha256()) == 0) return openssl_failed("a signature");
  return issued_keys{pem_of(key.get()), pem_of(made.get()) + pem_of(above)};
}

}  // namespace jackdaw::cli
