// JKS, the format in which Java kept keys and certificates before PKCS12.
#pragma once

#include <string_view>

#include "key_store.hpp"

namespace jackdaw::net {

bool is_java_key_store(std::string_view bytes) noexcept;
result<key_store> read_java_key_store(const tls_store& store, store_use use);

}  // namespace jackdaw::net
