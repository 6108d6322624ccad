// What an S3 error means, and when to retry it.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include "jackdaw/base/result.hpp"
#include "jackdaw/base/time.hpp"

namespace jackdaw::store {

struct s3_error {
  int status = 0;  // can be 200
  std::string code = {};
  std::string message = {};
  std::string region = {};  // of the bucket, if the server reports it
};

errc error_code_of(const s3_error& failure);
bool is_transient(errc code);
bool rejects_credentials(const s3_error& failure);
// Contains the server's text, so it must be redacted.
std::string describe(const s3_error& failure);
// The fix, or an empty string. `permission` is what the request needs.
std::string advice_for(const s3_error& failure, std::string_view permission, std::string_view credential_source);

// The backoff after `failures` consecutive failed attempts, or nothing to give up. Callers of the store retry with
// their own backoff, so a call must not hold its thread for much longer than the timeout, of which `time_left` remains.
std::optional<duration> retry_backoff(errc code, int failures, duration time_left, std::uint64_t random);

}  // namespace jackdaw::store
