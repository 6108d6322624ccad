// A store is: magic, version, count; entries; a digest of all that with the password. An entry is its kind (a key or a
// certificate), its name, its time, then the protected key and its chain, or the certificate. Numbers are big-endian.
//
// A key is protected by a stream of SHA-1 digests that begins with the password and a salt: weak, and not ours to
// choose. The store's own digest isn't looked at, so that certificates can be read without a password, as in Java.
#include "java_key_store.hpp"

#include <openssl/sha.h>

#include <array>
#include <optional>
#include <utility>

#include "jackdaw/base/endian.hpp"
#include "jackdaw/base/utf8.hpp"

namespace jackdaw::net {
namespace {

constexpr std::uint32_t java_magic = 0xFEEDFEED;
constexpr std::uint32_t key_entry = 1;
constexpr std::uint32_t certificate_entry = 2;
constexpr std::size_t time_bytes = 8;

using sha1_digest = std::array<unsigned char, SHA_DIGEST_LENGTH>;

// Gives nothing more once something was missing.
class store_reader {
 public:
  explicit store_reader(std::string_view bytes) : rest_(bytes) {}

  bool is_whole() const noexcept { return is_whole_; }
  std::string_view take(std::size_t n) {
    if (n > rest_.size()) {
      is_whole_ = false;
      rest_ = {};
      return {};
    }
    const auto taken = rest_.substr(0, n);
    rest_.remove_prefix(n);
    return taken;
  }
  template <class T>
  T number() {
    const auto bytes = take(sizeof(T));
    return bytes.empty() ? T{} : load_be<T>(reinterpret_cast<const std::byte*>(bytes.data()));
  }
  std::string_view text() { return take(number<std::uint16_t>()); }
  std::string_view block() { return take(number<std::uint32_t>()); }

 private:
  std::string_view rest_;
  bool is_whole_ = true;
};

// Java digests two bytes for each character. Kafka takes each byte of its settings for one, unless it is an escape.
std::string wide_by_bytes(const std::string& password) {
  std::string out;
  for (const char c : password) out += {'\0', c};
  return out;
}

// Empty: the password isn't UTF-8.
std::string wide_by_characters(const std::string& password) {
  unsigned char* bytes = nullptr;
  int size = 0;
  if (!is_utf8(password) ||
      OPENSSL_utf82uni(password.data(), static_cast<int>(password.size()), &bytes, &size) == nullptr)
    return {};
  std::string out(reinterpret_cast<const char*>(bytes), static_cast<std::size_t>(size) - 2);  // without the last zeros
  OPENSSL_free(bytes);
  return out;
}

sha1_digest digest_of(const std::string& password, std::string_view with) {
  const std::string all = password + std::string(with);
  sha1_digest out{};
  SHA1(reinterpret_cast<const unsigned char*>(all.data()), all.size(), out.data());
  return out;
}

std::string_view view_of(const sha1_digest& digest) {
  return {reinterpret_cast<const char*>(digest.data()), digest.size()};
}

// salt, key XOR stream, digest of the key.
std::optional<std::string> unprotect(std::string_view sealed, const std::string& secret) {
  if (sealed.size() < 2 * SHA_DIGEST_LENGTH) return std::nullopt;
  std::string key(sealed.substr(SHA_DIGEST_LENGTH, sealed.size() - 2 * SHA_DIGEST_LENGTH));
  auto stream = digest_of(secret, sealed.substr(0, SHA_DIGEST_LENGTH));
  for (std::size_t i = 0; i < key.size(); ++i) {
    const std::size_t at = i % stream.size();
    if (i != 0 && at == 0) stream = digest_of(secret, view_of(stream));
    key[i] = static_cast<char>(key[i] ^ stream[at]);
  }
  const bool is_right = view_of(digest_of(secret, key)) == sealed.substr(sealed.size() - SHA_DIGEST_LENGTH);
  return is_right ? std::optional(std::move(key)) : std::nullopt;
}

result<owned_key> open_key(std::string_view block, const tls_store& store) {
  const auto* at = reinterpret_cast<const unsigned char*>(block.data());
  const owned_signature outer(d2i_X509_SIG(nullptr, &at, static_cast<long>(block.size())));
  if (!outer) return fail(errc::corrupt, "cannot read a key in the JKS store: " + take_openssl_error());
  const ASN1_OCTET_STRING* sealed = nullptr;
  X509_SIG_get0(outer.get(), nullptr, &sealed);
  const std::string_view bytes(reinterpret_cast<const char*>(ASN1_STRING_get0_data(sealed)),
                               static_cast<std::size_t>(ASN1_STRING_length(sealed)));
  const auto& password = key_password_of(store);
  for (const auto& secret : {wide_by_characters(password), wide_by_bytes(password)}) {
    if (const auto key = unprotect(bytes, secret)) return key_in_der(*key);
  }
  return fail(errc::invalid_argument,
              "wrong password for the key in the JKS store: check ssl.key.password and ssl.keystore.password");
}

result<void> take_certificate(store_reader& in, std::vector<owned_certificate>& to) {
  in.text();  // "X.509"
  auto c = certificate_in_der(in.block());
  if (!c) return c.error();
  to.push_back(std::move(*c));
  return {};
}

result<void> take_key(store_reader& in, const tls_store& store, store_use use, bool& has_had_key, key_store& to) {
  const auto block = in.block();
  const bool is_first = !std::exchange(has_had_key, true);
  if (is_first && use == store_use::keys) {
    auto key = open_key(block, store);
    if (!key) return key.error();
    to.key = std::move(*key);
  }
  std::vector<owned_certificate> unused;
  const auto count = in.number<std::uint32_t>();
  for (std::uint32_t i = 0; i < count && in.is_whole(); ++i) {
    auto& of_trust = i == 0 ? to.certificates : unused;
    auto& of_keys = is_first ? to.certificates : unused;
    if (auto taken = take_certificate(in, use == store_use::trust ? of_trust : of_keys); !taken) return taken.error();
  }
  return {};
}

}  // namespace

bool is_java_key_store(std::string_view bytes) noexcept {
  return bytes.size() >= sizeof java_magic &&
         load_be<std::uint32_t>(reinterpret_cast<const std::byte*>(bytes.data())) == java_magic;
}

result<key_store> read_java_key_store(const tls_store& store, store_use use) {
  store_reader in(store.bytes);
  in.number<std::uint32_t>();  // the magic
  in.number<std::uint32_t>();  // the version
  const auto count = in.number<std::uint32_t>();
  key_store out;
  bool has_had_key = false;
  for (std::uint32_t i = 0; i < count && in.is_whole(); ++i) {
    const auto kind = in.number<std::uint32_t>();
    in.text();
    in.take(time_bytes);
    if (!in.is_whole()) break;
    if (kind != key_entry && kind != certificate_entry)
      return fail(errc::unsupported, "the JKS store has an entry of unknown type " + std::to_string(kind));
    const auto taken =
        kind == key_entry ? take_key(in, store, use, has_had_key, out) : take_certificate(in, out.certificates);
    if (!taken) return taken.error();
  }
  if (!in.is_whole()) return fail(errc::corrupt, "the JKS store is truncated");
  return out;
}

}  // namespace jackdaw::net
