// OpenSSL's objects, freed by themselves.
#pragma once

#include <openssl/bio.h>
#include <openssl/evp.h>
#include <openssl/pkcs12.h>
#include <openssl/ssl.h>
#include <openssl/x509.h>

#include <memory>
#include <string>
#include <string_view>

#include "jackdaw/base/free_by.hpp"

namespace jackdaw::net {

using owned_bio = std::unique_ptr<BIO, free_by<BIO_free_all>>;
using owned_key = std::unique_ptr<EVP_PKEY, free_by<EVP_PKEY_free>>;
using owned_certificate = std::unique_ptr<X509, free_by<X509_free>>;
using owned_pkcs12 = std::unique_ptr<PKCS12, free_by<PKCS12_free>>;
using owned_pkcs8 = std::unique_ptr<PKCS8_PRIV_KEY_INFO, free_by<PKCS8_PRIV_KEY_INFO_free>>;
using owned_signature = std::unique_ptr<X509_SIG, free_by<X509_SIG_free>>;
using owned_ssl = std::unique_ptr<SSL, free_by<SSL_free>>;

// For messages: what mends a certificate that is refused as too weak.
inline constexpr std::string_view strong_certificate =
    "a certificate whose entire chain has elliptic-curve keys or RSA keys of 2048 bits or more, and SHA-256 or "
    "stronger signatures";

// What OpenSSL said of this thread's last failure; its list of errors is empty then.
std::string take_openssl_error();

}  // namespace jackdaw::net
