// The client side of SASL/GSSAPI (RFC 4752). net/kerberos_client.hpp implements the interfaces.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "jackdaw/security/kerberos.hpp"
#include "jackdaw/security/sasl_client.hpp"

namespace jackdaw::security {

// A security context whose server has not yet proved its identity.
class gss_pending_context {
 public:
  virtual ~gss_pending_context() = default;
  // Verifies the server's AP-REP token. Call it at most once. It does not block.
  virtual result<std::unique_ptr<gss_context>> finish(std::string_view response) = 0;
};

struct initiated_context {
  std::string token;  // the AP-REQ
  std::unique_ptr<gss_pending_context> pending;
};

// The tickets of one client principal. Any thread.
class gss_initiator {
 public:
  virtual ~gss_initiator() = default;
  // Uses the ticket for SERVICE/`host`. If there is none yet, this waits a few seconds for the KDC.
  virtual result<initiated_context> initiate(std::string_view host) = 0;
};

// The first answer() calls initiate(), so it can block. The others do not.
std::unique_ptr<sasl_client> make_gssapi_client(std::shared_ptr<gss_initiator> initiator, std::string host);

}  // namespace jackdaw::security
