// Kerberos through MIT's GSS-API library, which is loaded at first use.
#pragma once

#include <memory>

#include "jackdaw/base/result.hpp"
#include "jackdaw/security/kerberos.hpp"

namespace jackdaw::net {

// Points the library to the file in -Djava.security.krb5.conf=PATH, if KAFKA_OPTS has that option. This sets an
// environment variable, so call it before the process starts threads.
void use_krb5_conf_of_kafka_opts();

// Fails if the library, the keytab or the principal's key is missing. The acceptor reads the keytab again for each
// ticket, and never contacts the KDC.
result<std::shared_ptr<const security::gss_acceptor>> make_gss_acceptor(const security::kerberos_login& login);

}  // namespace jackdaw::net
