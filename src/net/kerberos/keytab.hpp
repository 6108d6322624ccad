// Reads a principal's keys from a keytab.
#pragma once

#include <functional>
#include <string>

#include "gss_library.hpp"

namespace jackdaw::net {

// An empty path means the default keytab.
krb5_error_code open_keytab(krb5_context context, const std::string& path, krb5_keytab& keytab);

// Stops at the first error, including one from `visit`.
krb5_error_code for_each_key(krb5_context context, krb5_keytab keytab, krb5_const_principal principal,
                             const std::function<krb5_error_code(krb5_keytab_entry&)>& visit);

// A keytab in memory with the keys of one principal. A credential that was acquired from it can outlive it.
class principal_keytab {
 public:
  principal_keytab() = default;
  principal_keytab(const principal_keytab&) = delete;
  principal_keytab& operator=(const principal_keytab&) = delete;
  ~principal_keytab();

  // Call it once. Returns the new keytab's name, and fails if the principal has no key.
  result<std::string> load(const std::string& path, const std::string& principal);

 private:
  krb5_context context_ = nullptr;
  krb5_principal principal_ = nullptr;
  krb5_keytab source_ = nullptr;
  krb5_keytab copy_ = nullptr;
};

}  // namespace jackdaw::net
