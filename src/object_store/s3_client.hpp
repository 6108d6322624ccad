// Signs and retries S3 requests, and corrects the region, the clock and the credentials when the server rejects them.
#pragma once

#include <atomic>
#include <functional>
#include <optional>
#include <string>
#include "credential_chain.hpp"
#include "s3_errors.hpp"
#include "signature.hpp"

namespace jackdaw::store {

// A request and the state of its attempts.
struct s3_call {
  std::string_view operation;   // for errors
  std::string_view permission;  // for errors
  std::string key = {};         // below the prefix; empty for a request to the bucket
  query_parameters query = {};
  net::http_question request = {};  // without a target; its callbacks can change the headers for the next attempt
  // Examines a response that appears successful.
  std::function<std::optional<s3_error>(const net::http_answer&)> verify = {};

  std::optional<error> aborted = {};  // set by a callback: returned unchanged, without a retry
  std::uint64_t received_bytes = 0;   // that a retry does not request again
  int status = 0;                     // of the last response

  result<void> abort_on_error(result<void> outcome) {
    if (!outcome) aborted = outcome.error();
    return outcome;
  }
};

// Thread-safe.
class s3_client {
 public:
  s3_client(s3_settings settings, notice_function notice);

  result<void> execute(s3_call& call);
  const s3_settings& settings() const noexcept { return settings_; }
  net::cancellation& cancellation() const noexcept { return http_.cancellation(); }
  std::string url_of(const std::string& key) const;

 private:
  struct signing_scope {
    std::string region;
    std::chrono::seconds clock_offset{0};  // the server's time minus this host's
  };
  struct failed_attempt {
    error cause;
    bool is_corrected = false;
  };

  std::optional<failed_attempt> attempt(s3_call& call);
  bool correct_region(const signing_scope& used, const s3_error& failure);
  bool correct_clock(const signing_scope& used, const net::http_answer& response);

  const s3_settings settings_;
  const notice_function notice_;
  http_pool http_{settings_};
  credential_chain chain_{settings_, http_};
  credential_cache credentials_{[this] { return chain_.load(); }, notice_};
  guarded<signing_scope> scope_{signing_scope{settings_.region}};
  std::atomic_flag has_reported_clock_;  // servers behind one address can disagree with each other indefinitely
};

}  // namespace jackdaw::store
