// Encrypted listeners: what a server shows and whom it trusts, as Kafka's ssl.* settings say it.
#pragma once

#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "jackdaw/base/result.hpp"
#include "jackdaw/base/time.hpp"

struct ssl_ctx_st;
struct stack_st_X509;
struct x509_st;

namespace jackdaw::net {

// Keys and certificates as they lie in a file, or as PEM text in a setting. PEM, PKCS12 and JKS are told apart by
// their bytes, as Java tells the last two.
struct tls_store {
  std::string bytes;         // empty: there is none
  std::string password;      // of PKCS12 and JKS
  std::string key_password;  // of the private key, where it has one of its own

  bool operator==(const tls_store&) const = default;
};

// Whether clients show a certificate: ssl.client.auth.
enum class client_certificates : std::uint8_t { none, requested, required };

struct tls_options {
  tls_store keys;   // a private key and its certificates, in any order
  tls_store trust;  // authorities; none: those that the system trusts
  client_certificates from_clients = client_certificates::none;
  std::vector<std::string> protocols{"TLSv1.2", "TLSv1.3"};
  std::vector<std::string> cipher_suites;  // by their names in the standards; empty: the library's choice
  // Of a client: whether the server's certificate has to be that of the host that it connects to.
  bool checks_host = true;
  std::vector<std::string> excluded_cas{};  // entries of ca_fingerprints(trust) that are not trusted

  bool operator==(const tls_options&) const = default;
};

// The SHA-256 fingerprints of a truststore's CAs, in lowercase hexadecimal. An empty store has only this entry:
inline constexpr std::string_view system_cas_fingerprint = "system";
result<std::vector<std::string>> ca_fingerprints(const tls_store& truststore);

// The names in `cipher_suites` that contexts pass over.
std::vector<std::string> unknown_cipher_suites(const tls_options& options);

// Shared by all connections of a listener, on any thread.
class tls_context {
 public:
  // Errors name what is missing or wrong in the stores, never a secret.
  static result<std::shared_ptr<tls_context>> for_server(const tls_options& options);
  // The same for a client: its own keys are optional, and it trusts nobody whom `trust` doesn't name.
  static result<std::shared_ptr<tls_context>> for_client(const tls_options& options);

  // Handshakes from now on show and ask what `newer` does; connections keep what they began with.
  void take_up(const tls_context& newer);
  // For a handshake: it stays as it is for as long as somebody has it.
  std::shared_ptr<ssl_ctx_st> native() const;
  // When the first of the certificates ends that are shown; nothing: none is.
  std::optional<timestamp_ms> shown_until() const;
  // Whether a handshake that began now would accept this client certificate. Without a truststore, the system's
  // CAs apply. `chain` has the other certificates that the client sent, and may be null.
  bool trusts_client(x509_st& certificate, stack_st_X509* chain) const;
  bool checks_host() const noexcept { return checks_host_; }

 private:
  tls_context(std::shared_ptr<ssl_ctx_st> context, bool checks_host) noexcept
      : context_(std::move(context)), checks_host_(checks_host) {}

  mutable std::mutex mutex_;
  std::shared_ptr<ssl_ctx_st> context_;
  const bool checks_host_;
};

}  // namespace jackdaw::net
