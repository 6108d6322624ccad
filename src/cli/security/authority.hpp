// A certificate authority of one's own, for a cluster that has no other: its key, and the certificates that it signs.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "jackdaw/base/result.hpp"

struct evp_pkey_st;
struct x509_st;

namespace jackdaw::cli {

// PEM text: a private key, and the certificates that go with it, the own one first.
struct issued_keys {
  std::string key;
  std::string certificates;
};

// The hosts that a certificate is for, of the first one in this PEM text; none if it is a client's, or can't be read.
std::vector<std::string> hosts_of(const std::string& certificates);

class authority {
 public:
  // A new one. `name` is what its certificate says.
  static result<authority> make(const std::string& name);
  // As keys() gave it.
  static result<authority> read(const issued_keys& keys);

  result<issued_keys> keys() const;
  // For a server that is reached at `hosts` (names or addresses), or a client, then without any. Signed by this
  // authority, whose certificate stands behind the own one.
  result<issued_keys> issue(const std::string& name, const std::vector<std::string>& hosts) const;

 private:
  authority(std::shared_ptr<evp_pkey_st> key, std::shared_ptr<x509_st> certificate)
      : key_(std::move(key)), certificate_(std::move(certificate)) {}

  std::shared_ptr<evp_pkey_st> key_;
  std::shared_ptr<x509_st> certificate_;
};

}  // namespace jackdaw::cli
