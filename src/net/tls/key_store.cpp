#include "key_store.hpp"

#include <openssl/err.h>
#include <openssl/pem.h>

#include "java_key_store.hpp"
#include "pkcs12_store.hpp"

namespace jackdaw::net {
namespace {

// Asked for a password where none was given, OpenSSL would read from the terminal.
int give_password(char* to, int size, int, void* from) {
  const auto& password = *static_cast<const std::string*>(from);
  const auto n = std::min(password.size(), static_cast<std::size_t>(size));
  password.copy(to, n);
  return static_cast<int>(n);
}

bool is_key(std::string_view name) { return name.ends_with("PRIVATE KEY"); }

result<void> take_block(const tls_store& store, std::string_view name, const std::string& block, key_store& to) {
  owned_bio in(BIO_new_mem_buf(block.data(), static_cast<int>(block.size())));
  if (name == "CERTIFICATE" || name == "TRUSTED CERTIFICATE" || name == "X509 CERTIFICATE") {
    owned_certificate c(PEM_read_bio_X509(in.get(), nullptr, nullptr, nullptr));
    if (!c) return fail(errc::corrupt, "cannot parse a certificate: " + take_openssl_error());
    to.certificates.push_back(std::move(c));
  } else if (is_key(name) && !to.key) {
    auto password = key_password_of(store);
    to.key.reset(PEM_read_bio_PrivateKey(in.get(), nullptr, give_password, &password));
    if (!to.key) {
      const std::string why = take_openssl_error();
      const bool is_locked = name.starts_with("ENCRYPTED") || block.find("Proc-Type: 4,ENCRYPTED") != std::string::npos;
      return fail(errc::invalid_argument, is_locked ? "cannot decrypt the private key with ssl.key.password"
                                                    : "cannot parse the private key: " + why);
    }
  }
  return {};
}

// One block after the other, whatever stands between them.
result<key_store> read_pem(const tls_store& store, store_use use) {
  constexpr std::string_view begin = "-----BEGIN ";
  key_store out;
  const std::string_view text = store.bytes;
  for (auto at = text.find(begin); at != std::string_view::npos; at = text.find(begin, at + 1)) {
    const auto name_end = text.find("-----", at + begin.size());
    if (name_end == std::string_view::npos) break;
    const std::string name(text.substr(at + begin.size(), name_end - at - begin.size()));
    const std::string last = "-----END " + name + "-----";
    const auto end = text.find(last, name_end);
    if (end == std::string_view::npos) return fail(errc::corrupt, "the PEM data is truncated inside a " + name);
    const std::string block = std::string(text.substr(at, end + last.size() - at)) + '\n';
    if (use == store_use::trust && is_key(name)) continue;
    if (auto taken = take_block(store, name, block, out); !taken) return taken.error();
  }
  if (!out.key && out.certificates.empty())
    return fail(errc::corrupt, std::string("not a PEM, PKCS12 or JKS store: no ") +
                                   (use == store_use::keys ? "key or " : "") + "certificate found");
  return out;
}

}  // namespace

std::string take_openssl_error() {
  // The first is the cause, the others are what followed from it.
  const auto code = ERR_get_error();
  ERR_clear_error();
  const char* reason = code == 0 ? nullptr : ERR_reason_error_string(code);
  return reason == nullptr ? "unknown OpenSSL error" : reason;
}

result<owned_certificate> certificate_in_der(std::string_view bytes) {
  const auto* at = reinterpret_cast<const unsigned char*>(bytes.data());
  owned_certificate c(d2i_X509(nullptr, &at, static_cast<long>(bytes.size())));
  if (!c) return fail(errc::corrupt, "cannot parse a certificate: " + take_openssl_error());
  return c;
}

result<owned_key> key_in_der(std::string_view bytes) {
  const auto* at = reinterpret_cast<const unsigned char*>(bytes.data());
  const owned_pkcs8 info(d2i_PKCS8_PRIV_KEY_INFO(nullptr, &at, static_cast<long>(bytes.size())));
  owned_key key(info ? EVP_PKCS82PKEY(info.get()) : nullptr);
  if (!key) return fail(errc::corrupt, "cannot parse the private key: " + take_openssl_error());
  return key;
}

result<key_store> read_key_store(const tls_store& store, store_use use) {
  ERR_clear_error();
  if (is_java_key_store(store.bytes)) return read_java_key_store(store, use);
  if (store.bytes.starts_with("\xCE\xCE\xCE\xCE"))
    return fail(errc::unsupported,
                "JCEKS is not supported: convert the store with `keytool -importkeystore -deststoretype PKCS12`");
  constexpr char der_sequence = 0x30;
  return store.bytes.starts_with(der_sequence) ? read_pkcs12_store(store, use) : read_pem(store, use);
}

}  // namespace jackdaw::net
