// Kerberos as the pure modules see it: the options of Krb5LoginModule, and interfaces to the GSS-API library.
// net/kerberos.hpp implements the interfaces. Their calls read files, so they belong on workers.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "jackdaw/base/result.hpp"
#include "jackdaw/security/jaas.hpp"

namespace jackdaw::security {

inline constexpr std::string_view gssapi_mechanism = "GSSAPI";
// The DER contents of 1.2.840.113554.1.2.2, the Kerberos V5 mechanism (RFC 1964).
inline constexpr std::string_view kerberos_oid = "\x2a\x86\x48\x86\xf7\x12\x01\x02\x02";

struct kerberos_login {
  std::string principal;     // empty: that of the ticket cache; "*": a server accepts every principal in its keytab
  std::string keytab;        // a path; empty: the library's default keytab
  std::string ticket_cache;  // empty: the library's default cache
  std::string service_name;  // Kafka's serviceName option
  bool uses_keytab = false;
  bool uses_ticket_cache = false;
};

// The options of the first Krb5LoginModule, or nothing if there is none.
std::optional<kerberos_login> kerberos_login_of(const jaas_modules& modules);
// The serviceName option or `configured`, the value of sasl.kerberos.service.name. Empty if neither is set. As in
// Kafka, two different names are an error.
result<std::string> kerberos_service_name(const kerberos_login& login, std::string_view configured);

// An established security context. One thread uses it at a time. Messages have integrity protection only.
class gss_context {
 public:
  virtual ~gss_context() = default;
  virtual result<std::string> wrap(std::string_view message) = 0;
  virtual result<std::string> unwrap(std::string_view token) = 0;
};

struct accepted_ticket {
  std::unique_ptr<gss_context> context;
  std::string response;  // the AP-REP token; empty unless the client requested mutual authentication
  std::string client;    // alice@EXAMPLE.COM
  std::string service;   // kafka/host@EXAMPLE.COM
};

// Validates service tickets with a keytab. Any thread.
class gss_acceptor {
 public:
  virtual ~gss_acceptor() = default;
  // Fails with errc::busy if a new attempt can succeed: for a replay, or a ticket that is not yet valid.
  virtual result<accepted_ticket> accept(std::string_view token) const = 0;
  // From krb5.conf; empty if it has none.
  virtual const std::string& default_realm() const noexcept = 0;
};

}  // namespace jackdaw::security
