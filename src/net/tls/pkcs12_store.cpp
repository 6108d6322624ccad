// A store is a list of safes, plain or encrypted, and a digest of them that may be missing. Safes hold bags: keys,
// which may be encrypted once more, certificates, and further bags.
#include "pkcs12_store.hpp"

#include <openssl/err.h>
#include <openssl/provider.h>

#include <string>
#include <utility>
#include <vector>

namespace jackdaw::net {
namespace {

struct free_lists {
  void operator()(STACK_OF(PKCS7) * all) const noexcept { sk_PKCS7_pop_free(all, PKCS7_free); }
  void operator()(STACK_OF(PKCS12_SAFEBAG) * all) const noexcept {
    sk_PKCS12_SAFEBAG_pop_free(all, PKCS12_SAFEBAG_free);
  }
};

// While it lives this thread has the ciphers of the provider `legacy`, too: Java 8, OpenSSL 1.1 and cert-manager
// encrypt certificates by RC2. Connections never get them.
class old_ciphers {
 public:
  old_ciphers()
      : library_(OSSL_LIB_CTX_new()),
        usual_(OSSL_PROVIDER_load(library_.get(), "default")),
        legacy_(OSSL_PROVIDER_load(library_.get(), "legacy")),
        before_(OSSL_LIB_CTX_set0_default(library_.get())) {}
  ~old_ciphers() { OSSL_LIB_CTX_set0_default(before_); }
  old_ciphers(const old_ciphers&) = delete;
  old_ciphers& operator=(const old_ciphers&) = delete;

  bool are_there() const noexcept { return legacy_ != nullptr; }

 private:
  using owned_provider = std::unique_ptr<OSSL_PROVIDER, free_by<OSSL_PROVIDER_unload>>;
  std::unique_ptr<OSSL_LIB_CTX, free_by<OSSL_LIB_CTX_free>> library_;
  owned_provider usual_;
  owned_provider legacy_;
  OSSL_LIB_CTX* before_;
};

// In DER, which outlives the library context that decrypted it.
struct bag_contents {
  std::string key;                                         // PKCS8; empty: there is none
  bool has_key = false;                                    // though it isn't opened
  std::vector<std::pair<std::string, bool>> certificates;  // each with is_entry()
};

template <class T>
std::string encoded_by(int (*encode)(const T*, unsigned char**), const T* object) {
  unsigned char* bytes = nullptr;
  const int size = object == nullptr ? 0 : encode(object, &bytes);
  if (size <= 0) return {};
  std::string out(reinterpret_cast<const char*>(bytes), static_cast<std::size_t>(size));
  OPENSSL_clear_free(bytes, static_cast<std::size_t>(size));
  return out;
}

// Whether the certificate is a key's own, or one that Java has marked as trusted.
bool is_entry(const PKCS12_SAFEBAG& bag) {
  const std::unique_ptr<ASN1_OBJECT, free_by<ASN1_OBJECT_free>> trusted(OBJ_txt2obj("2.16.840.1.113894.746875.1.1", 1));
  return PKCS12_SAFEBAG_get0_attr(&bag, NID_localKeyID) != nullptr ||
         X509at_get_attr_by_OBJ(PKCS12_SAFEBAG_get0_attrs(&bag), trusted.get(), -1) >= 0;
}

class safe_reader {
 public:
  safe_reader(const tls_store& store, store_use use) : store_(store), use_(use), password_(store.password.c_str()) {}

  result<bag_contents> read(PKCS12& file) {
    if (PKCS12_mac_present(&file) == 1 && !is_digest_right(file)) {
      // Without a password Java takes what isn't encrypted, and looks at no digest.
      if (!store_.password.empty()) return wrong_password();
      leaves_out_encrypted_ = true;
    }
    const std::unique_ptr<STACK_OF(PKCS7), free_lists> safes(PKCS12_unpack_authsafes(&file));
    if (!safes) return fail(errc::corrupt, "cannot read the PKCS12 store: " + take_openssl_error());
    for (int i = 0; i < sk_PKCS7_num(safes.get()); ++i) {
      if (auto taken = take_safe(*sk_PKCS7_value(safes.get(), i)); !taken) return taken.error();
    }
    if (leaves_out_encrypted_ && found_.certificates.empty()) return wrong_password();
    return std::move(found_);
  }

 private:
  error wrong_password() const {
    ERR_clear_error();
    return fail(errc::invalid_argument,
                std::string("wrong password for the PKCS12 store: check ") +
                    (use_ == store_use::keys ? "ssl.keystore.password" : "ssl.truststore.password"));
  }

  // Makers write the empty password in two ways.
  bool is_digest_right(PKCS12& file) {
    if (PKCS12_verify_mac(&file, password_, -1) == 1) return true;
    if (!store_.password.empty() || PKCS12_verify_mac(&file, nullptr, 0) != 1) return false;
    password_ = nullptr;
    return true;
  }

  result<void> take_safe(PKCS7& safe) {
    const bool is_encrypted = PKCS7_type_is_encrypted(&safe);
    if (is_encrypted ? leaves_out_encrypted_ : !PKCS7_type_is_data(&safe)) return {};
    const std::unique_ptr<STACK_OF(PKCS12_SAFEBAG), free_lists> bags(
        is_encrypted ? PKCS12_unpack_p7encdata(&safe, password_, -1) : PKCS12_unpack_p7data(&safe));
    if (!bags) return fail(errc::unsupported, "cannot decrypt the PKCS12 store: " + take_openssl_error());
    return take_bags(bags.get());
  }

  result<void> take_bags(const STACK_OF(PKCS12_SAFEBAG) * bags) {
    for (int i = 0; i < sk_PKCS12_SAFEBAG_num(bags); ++i) {
      const auto* bag = sk_PKCS12_SAFEBAG_value(bags, i);
      const int kind = PKCS12_SAFEBAG_get_nid(bag);
      if (kind == NID_certBag) {
        const owned_certificate c(PKCS12_SAFEBAG_get1_cert(bag));
        if (c) found_.certificates.emplace_back(encoded_by(i2d_X509, c.get()), is_entry(*bag));
        continue;
      }
      const auto taken = kind == NID_safeContentsBag ? take_bags(PKCS12_SAFEBAG_get0_safes(bag)) : take_key(*bag, kind);
      if (!taken) return taken.error();
    }
    return {};
  }

  result<void> take_key(const PKCS12_SAFEBAG& bag, int kind) {
    found_.has_key = found_.has_key || kind == NID_keyBag || kind == NID_pkcs8ShroudedKeyBag;
    if (use_ == store_use::trust || !found_.key.empty()) return {};
    if (kind == NID_keyBag) found_.key = encoded_by(i2d_PKCS8_PRIV_KEY_INFO, PKCS12_SAFEBAG_get0_p8inf(&bag));
    if (kind != NID_pkcs8ShroudedKeyBag) return {};
    // keytool gives the key the store's password, whatever else it is told.
    owned_pkcs8 key(PKCS12_decrypt_skey(&bag, password_, -1));
    if (!key) key.reset(PKCS12_decrypt_skey(&bag, store_.key_password.c_str(), -1));
    if (!key)
      return fail(errc::unsupported,
                  "cannot decrypt the key in the PKCS12 store with ssl.keystore.password or ssl.key.password: " +
                      take_openssl_error());
    found_.key = encoded_by(i2d_PKCS8_PRIV_KEY_INFO, key.get());
    return {};
  }

  const tls_store& store_;
  const store_use use_;
  const char* password_;
  bool leaves_out_encrypted_ = false;
  bag_contents found_;
};

result<bag_contents> contents_of(const tls_store& store, store_use use) {
  const auto* at = reinterpret_cast<const unsigned char*>(store.bytes.data());
  const owned_pkcs12 file(d2i_PKCS12(nullptr, &at, static_cast<long>(store.bytes.size())));
  if (!file)
    return fail(errc::corrupt, "invalid or truncated PKCS12 store (" + take_openssl_error() +
                                   "). Convert a DER certificate to PEM with `openssl x509 -inform DER`, or another "
                                   "store type with `keytool -importkeystore -deststoretype PKCS12`");
  return safe_reader(store, use).read(*file);
}

result<bag_contents> contents_by_old_ciphers(const tls_store& store, store_use use) {
  const old_ciphers ciphers;
  ERR_clear_error();
  auto found = contents_of(store, use);
  if (found || ciphers.are_there()) return found;
  return fail(found.error().code, found.error().detail +
                                      ". This OpenSSL lacks the `legacy` provider, which stores created by Java 8 "
                                      "require: convert the store with Java 17's `keytool -importkeystore`");
}

}  // namespace

result<key_store> read_pkcs12_store(const tls_store& store, store_use use) {
  auto found = contents_of(store, use);
  if (!found && found.error().code == errc::unsupported) found = contents_by_old_ciphers(store, use);
  if (!found) return found.error();
  ERR_clear_error();
  key_store out;
  for (const auto& [bytes, is_an_entry] : found->certificates) {
    auto c = certificate_in_der(bytes);
    if (!c) return c.error();
    const bool is_above_key = use == store_use::trust && found->has_key && !is_an_entry;
    if (!is_above_key) out.certificates.push_back(std::move(*c));
  }
  if (found->key.empty()) return out;
  auto key = key_in_der(found->key);
  if (!key) return key.error();
  out.key = std::move(*key);
  return out;
}

}  // namespace jackdaw::net
