#include "rest_client.hpp"

#include <fmt/format.h>
#include <openssl/evp.h>
#include <openssl/md5.h>
#include <algorithm>
#include <cstring>
#include "jackdaw/base/base64.hpp"
#include "jackdaw/base/buffer.hpp"
#include "jackdaw/base/free_by.hpp"
#include "jackdaw/base/random.hpp"
#include "pacing.hpp"

namespace jackdaw::store {
namespace {

result<std::string> source_md5(std::uint64_t size_bytes, const tier::object_source& source) {
  constexpr std::uint64_t block_bytes = 256 * 1024;
  // MD5 is only a checksum here, so it can come from outside the FIPS provider.
  const std::unique_ptr<EVP_MD, free_by<EVP_MD_free>> md5(EVP_MD_fetch(nullptr, "MD5", "-fips"));
  const std::unique_ptr<EVP_MD_CTX, free_by<EVP_MD_CTX_free>> context(EVP_MD_CTX_new());
  if (!md5 || !context || EVP_DigestInit(context.get(), md5.get()) != 1)
    return fail(errc::invalid_argument, "Uploads need MD5: enable OpenSSL's default provider in openssl.cnf");
  buffer block;
  for (std::uint64_t position = 0; position < size_bytes; position += block.size()) {
    block.resize(std::min(size_bytes - position, block_bytes));
    if (auto filled = source(block.span(), position); !filled) return filled.error();
    EVP_DigestUpdate(context.get(), block.data(), block.size());
  }
  std::string digest(MD5_DIGEST_LENGTH, '\0');
  EVP_DigestFinal(context.get(), reinterpret_cast<unsigned char*>(digest.data()), nullptr);
  return to_base64(digest);
}

}  // namespace

result<void> rest_client::execute(rest_call& call) {
  using clock = std::chrono::steady_clock;
  constexpr std::uint64_t progress_bytes = 1024 * 1024;
  int corrections_left = 3;  // the region, the clock and the credentials
  int failures = 0;
  auto start = clock::now();
  random_source jitter(static_cast<std::uint64_t>(start.time_since_epoch().count()));
  for (;;) {
    const auto received_before = call.received_bytes;
    const auto failed = attempt(call);
    if (!failed) return {};
    if (call.aborted) return *call.aborted;
    if (http_.cancellation().is_cancelled()) return shut_down_error();
    if (failed->is_corrected && corrections_left-- > 0) continue;
    if (call.received_bytes - received_before >= progress_bytes) {
      failures = 0;
      start = clock::now();
    }
    const auto& [code, detail] = failed->cause;
    const auto backoff =
        retry_backoff(code, ++failures, http_.settings().timeout - (clock::now() - start), jitter.next());
    if (!backoff)
      return fail(code, fmt::format("{} {} failed for {}: {}", service_.name(), call.operation,
                                    service_.url_of(call.key), detail));
    http_.cancellation().sleep_for(*backoff);
  }
}

std::optional<failed_attempt> rest_client::attempt(rest_call& call) {
  const auto prepared = service_.prepare(call);
  if (!prepared) return failed_attempt{prepared.error()};
  const auto response = http_.send(prepared->server, prepared->request, http_.settings().timeout);
  if (!response) return failed_attempt{response.error()};
  call.status = response->status;
  auto failure = service_.find_error(*response);
  if (!failure && call.verify) failure = call.verify(*response);
  if (!failure) return std::nullopt;
  return prepared->classify(*failure, *response);
}

result<void> rest_client::upload(rest_call call, std::uint64_t size_bytes, const tier::object_source& source,
                                 const tier::upload_pacer& pace) {
  if (auto valid = check_key(call.key); !valid) return valid;
  call.request.method = "PUT";
  call.request.source_bytes = size_bytes;
  const auto throttled = paced(source, pace, http_.cancellation());
  call.request.source = [&](mutable_bytes into, std::uint64_t position) {
    return call.abort_on_error(throttled(into, position));
  };
  const auto md5 = source_md5(size_bytes, paced(source, {}, http_.cancellation()));
  if (!md5) return md5.error();
  call.request.headers.emplace_back("content-md5", *md5);
  call.request.headers.emplace_back("content-type", "application/octet-stream");
  // Any web server can return 200, and the broker deletes its local copy after a success.
  const auto verify_more = std::move(call.verify);
  call.verify = [&](const net::http_answer& response) -> std::optional<rest_error> {
    if (response.header("etag").empty() || !trim(response.body).empty())
      return rest_error{.status = response.status, .message = "the response does not confirm the upload"};
    return verify_more ? verify_more(response) : std::nullopt;
  };
  return execute(call);
}

void rest_client::keep_requested(std::vector<tier::object_info>& objects, const std::string& base,
                                 const std::string& prefix, const std::string& after) {
  const auto full_prefix = base + prefix;
  const auto full_after = base + after;
  // Callers delete what is listed, so nothing outside the request may pass. Consoles create keys for folders.
  std::erase_if(objects, [&](const auto& o) {
    return !o.key.starts_with(full_prefix) || o.key <= full_after || o.key.ends_with('/');
  });
  for (auto& object : objects) object.key.erase(0, base.size());
  std::ranges::sort(objects, {}, &tier::object_info::key);
}

std::string describe(const rest_error& failure) {
  return fmt::format("HTTP {}{}{}{}{}", failure.status, failure.code.empty() ? "" : " ", failure.code,
                     failure.message.empty() ? "" : ": ", failure.message);
}

errc error_code_of_status(int status) {
  if (status == 416) return errc::corrupt;
  if (status == 507) return errc::no_space;
  if (status == 429 || status == 503) return errc::busy;
  if (status == 408 || status == 504) return errc::timed_out;
  return status < 300 || (status >= 500 && status != 501) ? errc::io : errc::invalid_argument;
}

bool is_transient(errc code) {
  return code == errc::unreachable || code == errc::timed_out || code == errc::busy || code == errc::io;
}

std::optional<duration> retry_backoff(errc code, int failures, duration time_left, std::uint64_t random) {
  constexpr int attempts_max = 6;
  if (!is_transient(code) || failures >= attempts_max) return std::nullopt;
  const duration half = std::chrono::milliseconds(code == errc::busy ? 125 : 10) * (1 << (failures - 1));
  const auto backoff = half + duration(random % static_cast<std::uint64_t>(half.count()));
  // A stalled connection uses the whole timeout, and a new one usually works.
  if (failures > 1 && backoff > time_left) return std::nullopt;
  return backoff;
}

result<std::string> content_md5(std::string_view body) {
  return source_md5(body.size(), [body](mutable_bytes into, std::uint64_t position) -> result<void> {
    std::memcpy(into.data(), body.data() + position, into.size());
    return {};
  });
}

}  // namespace jackdaw::store
