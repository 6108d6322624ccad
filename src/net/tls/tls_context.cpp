// Settings and stores were written for Java, so Java's rules count, not OpenSSL's defaults:
//
//   - Each entry of a trust store is an anchor, whoever has signed it. Of a private key's chain only the first
//     certificate is an entry.
//   - Of several authorities with one name, the one that has signed is looked for.
//   - Cipher suites have the standards' names. Names that OpenSSL lacks or the machine forbids are passed over.
//     A version of TLS for which no suite is named is off. Suites with DHE have parameters.
//   - The groups for key exchange are Java's, the fast ones first, whatever the machine's openssl.cnf prefers.
//   - Stores open as they do in Java (pkcs12_store.cpp, java_key_store.cpp); names are written so (subject_name.cpp).
//
// Stricter than Java, and told so where it refuses: signatures by SHA-1 and keys below 2048 bits, as far as the
// machine's OpenSSL forbids them; anchors that have ended; versions before TLS 1.2.
#include <fmt/format.h>
#include <openssl/err.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <array>
#include <ctime>
#include <set>

#include "jackdaw/net/subject_name.hpp"
#include "jackdaw/net/tls.hpp"
#include "key_store.hpp"

namespace jackdaw::net {
namespace {

error tls_error(const std::string& what) { return fail(errc::invalid_argument, what); }

// ssl.cipher.suites by OpenSSL's names, which are the standards' only since TLS 1.3.
struct named_suites {
  std::string older;  // of TLS 1.2, with colons between them
  std::string newer;
  std::vector<std::string> unknown;
};

named_suites suites_of(SSL_CTX* context, const std::vector<std::string>& names) {
  named_suites out;
  const auto* all = SSL_CTX_get_ciphers(context);
  for (const auto& name : names) {
    const SSL_CIPHER* found = nullptr;
    for (int i = 0; i < sk_SSL_CIPHER_num(all) && found == nullptr; ++i) {
      const auto* c = sk_SSL_CIPHER_value(all, i);
      if (name == SSL_CIPHER_standard_name(c)) found = c;
    }
    if (found == nullptr) {
      out.unknown.push_back(name);
      continue;
    }
    auto& list = std::string_view(SSL_CIPHER_get_version(found)) == "TLSv1.3" ? out.newer : out.older;
    list += (list.empty() ? "" : ":") + std::string(SSL_CIPHER_get_name(found));
  }
  return out;
}

result<void> set_versions_and_suites(SSL_CTX* context, const tls_options& options, const named_suites& suites) {
  const auto is_enabled = [&options](std::string_view name) {
    return std::find(options.protocols.begin(), options.protocols.end(), name) != options.protocols.end();
  };
  if (!is_enabled("TLSv1.2") && !is_enabled("TLSv1.3"))
    return tls_error("ssl.enabled.protocols must include TLSv1.2 or TLSv1.3");
  const bool takes_any = options.cipher_suites.empty();
  const bool has_older = is_enabled("TLSv1.2") && (takes_any || !suites.older.empty());
  const bool has_newer = is_enabled("TLSv1.3") && (takes_any || !suites.newer.empty());
  if (!has_older && !has_newer)
    return tls_error(
        fmt::format("ssl.cipher.suites contains no cipher suite supported by a version in ssl.enabled.protocols ({}): "
                    "list the suites with `openssl ciphers -stdname`",
                    fmt::join(options.cipher_suites, ", ")));
  SSL_CTX_set_min_proto_version(context, has_older ? TLS1_2_VERSION : TLS1_3_VERSION);
  SSL_CTX_set_max_proto_version(context, has_newer ? TLS1_3_VERSION : TLS1_2_VERSION);
  const bool ok = takes_any || (SSL_CTX_set_ciphersuites(context, suites.newer.c_str()) == 1 &&
                                (suites.older.empty() || SSL_CTX_set_cipher_list(context, suites.older.c_str()) == 1));
  return ok ? result<void>() : tls_error("ssl.cipher.suites: " + take_openssl_error());
}

error unusable_certificate() {
  const int reason = ERR_GET_REASON(ERR_peek_error());
  const bool is_weak =
      reason == SSL_R_EE_KEY_TOO_SMALL || reason == SSL_R_CA_KEY_TOO_SMALL || reason == SSL_R_CA_MD_TOO_WEAK;
  return tls_error("the server's certificate can't be used: " + take_openssl_error() +
                   (is_weak ? "; use " + std::string(strong_certificate) : ""));
}

// The server's own certificate first, each followed by who signed it, whatever order the file has. Others are left out:
// clients would only wonder.
result<void> show_certificates(SSL_CTX* context, const key_store& store) {
  const auto own = std::find_if(store.certificates.begin(), store.certificates.end(),
                                [&](const auto& c) { return X509_check_private_key(c.get(), store.key.get()) == 1; });
  ERR_clear_error();
  if (own == store.certificates.end()) return tls_error("no certificate in the keystore matches its private key");
  if (SSL_CTX_use_certificate(context, own->get()) != 1 || SSL_CTX_use_PrivateKey(context, store.key.get()) != 1)
    return unusable_certificate();
  X509* last = own->get();
  for (std::size_t i = 0; i < store.certificates.size() && X509_self_signed(last, 0) != 1; ++i) {
    const auto above = std::find_if(store.certificates.begin(), store.certificates.end(), [last](const auto& c) {
      return c.get() != last && X509_check_issued(c.get(), last) == X509_V_OK;
    });
    if (above == store.certificates.end()) break;
    last = above->get();
    SSL_CTX_add1_chain_cert(context, last);
  }
  return {};
}

// OpenSSL takes the first authority that has the issuer's name, unless the certificate names the issuer's key.
int is_signed_by(X509_STORE_CTX*, X509* certificate, X509* issuer) {
  if (X509_NAME_cmp(X509_get_issuer_name(certificate), X509_get_subject_name(issuer)) != 0) return 0;
  ERR_set_mark();
  const bool is_signed = X509_verify(certificate, X509_get0_pubkey(issuer)) == 1;
  ERR_pop_to_mark();
  return is_signed ? 1 : 0;
}

std::string sha256_fingerprint(const X509& certificate) {
  std::array<unsigned char, 32> digest{};
  X509_digest(&certificate, EVP_sha256(), digest.data(), nullptr);
  return fmt::format("{:02x}", fmt::join(digest, ""));
}

result<std::vector<owned_certificate>> read_trust_anchors(const tls_store& store) {
  auto read = read_key_store(store, store_use::trust);
  if (!read) return fail(read.error().code, "cannot load the truststore: " + read.error().detail);
  if (read->certificates.empty()) return tls_error("the truststore has no certificate");
  return std::move(read->certificates);
}

result<void> trust(SSL_CTX* context, const tls_options& options) {
  const auto& excluded = options.excluded_cas;
  if (options.trust.bytes.empty()) {
    if (std::ranges::count(excluded, system_cas_fingerprint) == 0) SSL_CTX_set_default_verify_paths(context);
    return {};
  }
  const auto certificates = read_trust_anchors(options.trust);
  if (!certificates) return certificates.error();
  auto* const anchors = SSL_CTX_get_cert_store(context);
  X509_STORE_set_flags(anchors, X509_V_FLAG_PARTIAL_CHAIN);
  std::set<std::string> names;
  for (const auto& c : *certificates) {
    if (!excluded.empty() && std::ranges::count(excluded, sha256_fingerprint(*c)) != 0) continue;
    X509_STORE_add_cert(anchors, c.get());
    if (names.insert(subject_of(*c)).second) {
      SSL_CTX_add_client_CA(context, c.get());
    } else {
      X509_STORE_set_check_issued(anchors, is_signed_by);
    }
  }
  return {};
}

int verification_of(client_certificates wanted) {
  switch (wanted) {
    case client_certificates::none: return SSL_VERIFY_NONE;
    case client_certificates::requested: return SSL_VERIFY_PEER;
    case client_certificates::required: return SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT;
  }
  return SSL_VERIFY_NONE;
}

result<void> fill(SSL_CTX* context, const tls_options& options) {
  // A peer that goes without a word cuts nothing off: frames have their sizes. A client can't begin handshakes anew,
  // which would cost it little and the server much.
  SSL_CTX_set_options(context, SSL_OP_IGNORE_UNEXPECTED_EOF | SSL_OP_NO_RENEGOTIATION | SSL_OP_NO_COMPRESSION |
                                   SSL_OP_CIPHER_SERVER_PREFERENCE | SSL_OP_PRIORITIZE_CHACHA);
  SSL_CTX_set_mode(context,
                   SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER | SSL_MODE_RELEASE_BUFFERS);
  // Tickets resume sessions on every shard, without memory here.
  SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
  constexpr std::array<unsigned char, 7> name{'j', 'a', 'c', 'k', 'd', 'a', 'w'};
  SSL_CTX_set_session_id_context(context, name.data(), name.size());
  SSL_CTX_set_dh_auto(context, 1);
  // An OpenSSL that lacks one group of a list, as in FIPS mode, refuses the list.
  for (const char* groups :
       {"X25519:P-256:P-384:P-521:X448:ffdhe2048:ffdhe3072", "X25519:P-256:P-384:P-521", "P-256:P-384:P-521"}) {
    if (SSL_CTX_set1_groups_list(context, groups) == 1) break;
    ERR_clear_error();
  }
  return set_versions_and_suites(context, options, suites_of(context, options.cipher_suites));
}

result<void> show_keys(SSL_CTX* context, const tls_options& options) {
  const auto keys = read_key_store(options.keys, store_use::keys);
  if (!keys) return fail(keys.error().code, "cannot load the keystore: " + keys.error().detail);
  if (!keys->key) return tls_error("the keystore has no private key");
  return show_certificates(context, *keys);
}

result<void> fill_for_server(SSL_CTX* context, const tls_options& options) {
  if (auto filled = fill(context, options); !filled) return filled;
  if (options.keys.bytes.empty())
    return tls_error(
        "no keystore is configured: set ssl.keystore.location, or ssl.keystore.key with "
        "ssl.keystore.certificate.chain");
  if (auto shown = show_keys(context, options); !shown) return shown;
  SSL_CTX_set_verify(context, verification_of(options.from_clients), nullptr);
  // Anyone can get a certificate from one of the system's CAs, so a server without a truststore trusts none.
  if (options.from_clients == client_certificates::none || options.trust.bytes.empty()) return {};
  return trust(context, options);
}

timestamp_ms end_of(const X509& certificate) {
  std::tm at{};
  if (ASN1_TIME_to_tm(X509_get0_notAfter(&certificate), &at) != 1) return timestamp_ms{0};
  return timestamp_ms{std::int64_t{timegm(&at)} * 1000};
}

result<void> fill_for_client(SSL_CTX* context, const tls_options& options) {
  if (auto filled = fill(context, options); !filled) return filled;
  if (!options.keys.bytes.empty()) {
    if (auto shown = show_keys(context, options); !shown) return shown;
  }
  SSL_CTX_set_verify(context, SSL_VERIFY_PEER, nullptr);
  return trust(context, options);
}

}  // namespace

result<std::shared_ptr<tls_context>> tls_context::for_server(const tls_options& options) {
  ERR_clear_error();
  const std::shared_ptr<SSL_CTX> made(SSL_CTX_new(TLS_server_method()), SSL_CTX_free);
  if (made == nullptr) return fail(errc::io, "failed to initialize TLS: " + take_openssl_error());
  if (auto filled = fill_for_server(made.get(), options); !filled) return filled.error();
  return std::shared_ptr<tls_context>(new tls_context(made, false));
}

result<std::shared_ptr<tls_context>> tls_context::for_client(const tls_options& options) {
  ERR_clear_error();
  const std::shared_ptr<SSL_CTX> made(SSL_CTX_new(TLS_client_method()), SSL_CTX_free);
  if (made == nullptr) return fail(errc::io, "failed to initialize TLS: " + take_openssl_error());
  if (auto filled = fill_for_client(made.get(), options); !filled) return filled.error();
  return std::shared_ptr<tls_context>(new tls_context(made, options.checks_host));
}

result<std::vector<std::string>> ca_fingerprints(const tls_store& truststore) {
  if (truststore.bytes.empty()) return std::vector<std::string>{std::string(system_cas_fingerprint)};
  const auto certificates = read_trust_anchors(truststore);
  if (!certificates) return certificates.error();
  std::vector<std::string> fingerprints;
  for (const auto& c : *certificates) fingerprints.push_back(sha256_fingerprint(*c));
  return fingerprints;
}

std::vector<std::string> unknown_cipher_suites(const tls_options& options) {
  if (options.cipher_suites.empty()) return {};
  const std::unique_ptr<SSL_CTX, free_by<SSL_CTX_free>> context(SSL_CTX_new(TLS_method()));
  return context ? suites_of(context.get(), options.cipher_suites).unknown : options.cipher_suites;
}

void tls_context::take_up(const tls_context& newer) {
  auto theirs = newer.native();
  const std::lock_guard lock(mutex_);
  context_ = std::move(theirs);
}

std::shared_ptr<SSL_CTX> tls_context::native() const {
  const std::lock_guard lock(mutex_);
  return context_;
}

bool tls_context::trusts_client(X509& certificate, stack_st_X509* chain) const {
  const auto context = native();
  const std::unique_ptr<X509_STORE_CTX, free_by<X509_STORE_CTX_free>> check(X509_STORE_CTX_new());
  ERR_set_mark();
  bool is_trusted = false;
  if (check && X509_STORE_CTX_init(check.get(), SSL_CTX_get_cert_store(context.get()), &certificate, chain) == 1 &&
      X509_STORE_CTX_set_default(check.get(), "ssl_client") == 1) {
    auto* const parameters = X509_STORE_CTX_get0_param(check.get());
    X509_VERIFY_PARAM_set_auth_level(parameters, SSL_CTX_get_security_level(context.get()));
    is_trusted = X509_VERIFY_PARAM_set1(parameters, SSL_CTX_get0_param(context.get())) == 1 &&
                 X509_verify_cert(check.get()) == 1;
  }
  ERR_pop_to_mark();
  return is_trusted;
}

std::optional<timestamp_ms> tls_context::shown_until() const {
  const auto context = native();
  const X509* const own = SSL_CTX_get0_certificate(context.get());
  if (own == nullptr) return std::nullopt;
  timestamp_ms until = end_of(*own);
  STACK_OF(X509)* chain = nullptr;
  SSL_CTX_get0_chain_certs(context.get(), &chain);
  for (int i = 0; i < sk_X509_num(chain); ++i) until = std::min(until, end_of(*sk_X509_value(chain, i)));
  return until;
}

}  // namespace jackdaw::net
