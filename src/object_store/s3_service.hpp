// Authenticates S3 requests, and corrects the region, the clock and the credentials when the server rejects them.
#pragma once

#include <atomic>
#include <string>
#include "credential_chain.hpp"
#include "renewing_credentials.hpp"

namespace jackdaw::store {

class s3_service final : public rest_service {
 public:
  // Uses Signature Version 4 if `tokens` is empty.
  s3_service(s3_settings settings, notice_function notice, token_source tokens);

  std::string_view name() const override { return is_google() ? "GCS" : "S3"; }
  std::string url_of(const std::string& key) const override;
  result<signed_request> prepare(const rest_call& call) override;
  std::optional<rest_error> find_error(const net::http_answer& response) const override;

  const s3_settings& settings() const noexcept { return settings_; }
  http_pool& http() noexcept { return http_; }

 private:
  struct signing_scope {
    std::string region;
    std::chrono::seconds clock_offset{0};  // the server's time minus this host's
  };

  bool is_google() const { return settings_.scheme == "gs"; }
  result<void> add_signature(signed_request& prepared, const signing_scope& scope, std::string_view permission);
  result<void> add_token(signed_request& prepared, std::string_view permission);
  bool correct_region(const signing_scope& used, const rest_error& failure);
  bool correct_clock(const signing_scope& used, const net::http_answer& response);

  const s3_settings settings_;
  const notice_function notice_;
  const token_source token_source_;
  http_pool http_{settings_};
  credential_chain chain_{settings_, http_};
  renewing_credentials<credentials> credentials_{name(), [this] { return chain_.load(); }, notice_};
  renewing_credentials<access_token> tokens_{name(), [this] { return token_source_(http_); }, notice_};
  guarded<signing_scope> scope_{signing_scope{settings_.region}};
  std::atomic_flag has_reported_clock_;  // servers behind one address can disagree with each other indefinitely
};

}  // namespace jackdaw::store
