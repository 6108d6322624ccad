#include "signature.hpp"

#include <fmt/format.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/md5.h>
#include <openssl/sha.h>
#include <algorithm>
#include <array>
#include <ctime>
#include "jackdaw/base/buffer.hpp"
#include "jackdaw/base/free_by.hpp"
#include "jackdaw/security/base64.hpp"

namespace jackdaw::store {
namespace {

unsigned char* writable(std::string& text) { return reinterpret_cast<unsigned char*>(text.data()); }

std::string to_hex(std::string_view bytes) {
  std::string hex;
  for (const char c : bytes) hex += fmt::format("{:02x}", static_cast<unsigned char>(c));
  return hex;
}

std::string sha256_hex(std::string_view text) {
  std::string digest(SHA256_DIGEST_LENGTH, '\0');
  EVP_Digest(text.data(), text.size(), writable(digest), nullptr, EVP_sha256(), nullptr);
  return to_hex(digest);
}

std::string hmac_sha256(const std::string& key, std::string_view text) {
  std::string digest(SHA256_DIGEST_LENGTH, '\0');
  HMAC(EVP_sha256(), key.data(), static_cast<int>(key.size()), reinterpret_cast<const unsigned char*>(text.data()),
       text.size(), writable(digest), nullptr);
  return digest;
}

std::string amz_date(wall_time time) {
  const std::time_t seconds = time.time_since_epoch().count();
  std::tm fields{};
  ::gmtime_r(&seconds, &fields);
  std::array<char, 32> text{};
  return {text.data(), std::strftime(text.data(), text.size(), "%Y%m%dT%H%M%SZ", &fields)};
}

}  // namespace

std::string encode_query(const query_parameters& parameters) {
  std::string query;
  for (const auto& [name, value] : parameters) query += (query.empty() ? "" : "&") + name + '=' + uri_encode(value);
  return query;
}

void sign(net::http_question& request, const credentials& keys, const std::string& region, wall_time now) {
  const auto date = amz_date(now);
  const auto payload = request.source ? "UNSIGNED-PAYLOAD" : sha256_hex(request.body);
  request.headers.emplace_back("x-amz-date", date);
  request.headers.emplace_back("x-amz-content-sha256", payload);
  if (!keys.session_token.empty()) request.headers.emplace_back("x-amz-security-token", keys.session_token);
  std::ranges::sort(request.headers);
  std::string names;
  std::string lines;
  for (const auto& [name, value] : request.headers) {
    names += (names.empty() ? "" : ";") + name;
    lines += name + ':' + value + '\n';
  }
  auto target = split(request.target, '?');
  target.resize(2);
  const auto canonical =
      fmt::format("{}\n{}\n{}\n{}\n{}\n{}", request.method, target[0], target[1], lines, names, payload);
  const auto scope = fmt::format("{}/{}/s3/aws4_request", date.substr(0, 8), region);
  auto key = "AWS4" + keys.secret_access_key;
  for (const auto& part : split(scope, '/')) key = hmac_sha256(key, part);
  const auto signature =
      hmac_sha256(key, fmt::format("AWS4-HMAC-SHA256\n{}\n{}\n{}", date, scope, sha256_hex(canonical)));
  request.headers.emplace_back("authorization",
                               fmt::format("AWS4-HMAC-SHA256 Credential={}/{}, SignedHeaders={}, Signature={}",
                                           keys.access_key_id, scope, names, to_hex(signature)));
}

result<std::string> content_md5(std::uint64_t size_bytes, const tier::object_source& source) {
  constexpr std::uint64_t block_bytes = 256 * 1024;
  // MD5 is only a checksum here, so it can come from outside the FIPS provider.
  const std::unique_ptr<EVP_MD, free_by<EVP_MD_free>> md5(EVP_MD_fetch(nullptr, "MD5", "-fips"));
  const std::unique_ptr<EVP_MD_CTX, free_by<EVP_MD_CTX_free>> context(EVP_MD_CTX_new());
  if (!md5 || !context || EVP_DigestInit(context.get(), md5.get()) != 1)
    return fail(errc::invalid_argument, "S3 uploads need MD5: enable OpenSSL's default provider in openssl.cnf");
  buffer block;
  for (std::uint64_t position = 0; position < size_bytes; position += block.size()) {
    block.resize(std::min(size_bytes - position, block_bytes));
    if (auto filled = source(block.span(), position); !filled) return filled.error();
    EVP_DigestUpdate(context.get(), block.data(), block.size());
  }
  std::string digest(MD5_DIGEST_LENGTH, '\0');
  EVP_DigestFinal(context.get(), writable(digest), nullptr);
  return security::to_base64(digest);
}

result<std::string> content_md5(std::string_view body) {
  return content_md5(body.size(), [body](mutable_bytes into, std::uint64_t position) -> result<void> {
    std::memcpy(into.data(), body.data() + position, into.size());
    return {};
  });
}

}  // namespace jackdaw::store
