// Reads the files in which people keep keys and certificates.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "jackdaw/base/result.hpp"
#include "jackdaw/net/tls.hpp"
#include "owned.hpp"

namespace jackdaw::net {

struct key_store {
  owned_key key;                                // null: there is none
  std::vector<owned_certificate> certificates;  // in the order of the file
};

// The private keys of a trust store aren't opened: they may have passwords of their own.
enum class store_use : std::uint8_t { keys, trust };

// Of several private keys the first counts, as in Kafka. Errors name the way out, never a secret.
result<key_store> read_key_store(const tls_store& store, store_use use);

// For the readers of the formats. The key is one of PKCS8, not encrypted.
result<owned_certificate> certificate_in_der(std::string_view bytes);
result<owned_key> key_in_der(std::string_view bytes);
// ssl.key.password, else the store's.
inline const std::string& key_password_of(const tls_store& store) {
  return store.key_password.empty() ? store.password : store.key_password;
}

}  // namespace jackdaw::net
