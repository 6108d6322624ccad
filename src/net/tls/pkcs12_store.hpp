// Stores in the format PKCS12 (RFC 7292), as Java reads them.
#pragma once

#include "key_store.hpp"

namespace jackdaw::net {

result<key_store> read_pkcs12_store(const tls_store& store, store_use use);

}  // namespace jackdaw::net
