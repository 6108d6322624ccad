// Kerberos tickets for outgoing connections, from MIT's library.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "jackdaw/security/gssapi_client.hpp"

namespace jackdaw::net {

struct kerberos_client_options {
  security::kerberos_login login;  // `service_name` must be set
  // If set, these bytes are the only credential: no keytab file or ticket cache is read.
  std::optional<std::string> keytab_content = {};
  // If set, renewal stops when this object has been destroyed.
  std::optional<std::weak_ptr<const void>> owner = {};
  bool logs_failures = false;
};

// Does no I/O. The first initiate() starts a thread that obtains the tickets and renews them at half their lifetime.
// Only that thread contacts the KDC, and destroying the initiator does not wait for it.
std::shared_ptr<security::gss_initiator> make_gss_initiator(kerberos_client_options options);

}  // namespace jackdaw::net
