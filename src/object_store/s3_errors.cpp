#include "s3_errors.hpp"

#include <fmt/format.h>
#include <algorithm>

namespace jackdaw::store {
namespace {

bool has_code(const s3_error& failure, std::initializer_list<std::string_view> codes) {
  return std::ranges::find(codes, failure.code) != codes.end();
}

}  // namespace

errc error_code_of(const s3_error& failure) {
  // A 404 alone can come from a load balancer, or mean that the bucket is missing.
  if (failure.code == "NoSuchKey") return errc::not_found;
  const int status = failure.status;
  if (status == 416) return errc::corrupt;
  if (status == 507 || has_code(failure, {"QuotaExceeded", "XMinioAdminBucketQuotaExceeded"})) return errc::no_space;
  if (status == 429 || status == 503 || has_code(failure, {"SlowDown", "Throttling"})) return errc::busy;
  if (status == 408 || status == 504 || failure.code == "RequestTimeout") return errc::timed_out;
  if (status == 501 || failure.code == "AccessDenied") return errc::invalid_argument;
  const bool can_succeed_later =
      status >= 500 || status < 300 ||
      has_code(failure, {"BadDigest", "IncompleteBody", "OperationAborted", "IDPCommunicationError"});
  return can_succeed_later ? errc::io : errc::invalid_argument;
}

bool is_transient(errc code) {
  return code == errc::unreachable || code == errc::timed_out || code == errc::busy || code == errc::io;
}

bool rejects_credentials(const s3_error& failure) {
  return failure.status == 401 || has_code(failure, {"InvalidAccessKeyId", "SignatureDoesNotMatch", "ExpiredToken",
                                                     "InvalidToken", "InvalidTokenId", "TokenRefreshRequired"});
}

std::string describe(const s3_error& failure) {
  return fmt::format("HTTP {}{}{}{}{}", failure.status, failure.code.empty() ? "" : " ", failure.code,
                     failure.message.empty() ? "" : ": ", failure.message);
}

std::string advice_for(const s3_error& failure, std::string_view permission, std::string_view credential_source) {
  if (rejects_credentials(failure)) return fmt::format("Check the credentials from {}", credential_source);
  if (failure.code == "AccessDenied")
    return fmt::format("Check that the credentials from {} are valid and allow {}", credential_source, permission);
  if (failure.code == "NoSuchBucket") return "Create the bucket, or correct jackdaw.remote.storage.url";
  if (failure.code == "RequestTimeTooSkewed") return "Synchronize this host's clock";
  if (failure.code == "InvalidObjectState")
    return "Restore the archived object, and remove the lifecycle rule that archived it";
  if (failure.status / 100 == 3 || failure.code == "AuthorizationHeaderMalformed")
    return "Check jackdaw.remote.storage.region and jackdaw.remote.storage.endpoint";
  if (failure.code.empty() && (failure.status < 300 || error_code_of(failure) == errc::invalid_argument))
    return "Check that the endpoint's scheme, host and port are those of the S3 API";
  return {};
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

}  // namespace jackdaw::store
