// Authenticates requests to Azure Blob Storage, and interprets its errors.
#pragma once

#include "azure_settings.hpp"

namespace jackdaw::store {

class azure_service final : public rest_service {
 public:
  azure_service(azure_settings settings, notice_function notice);

  std::string_view name() const override { return "Azure"; }
  std::string url_of(const std::string& key) const override;
  // A call with the parameter restype=service goes to the account instead of the container.
  result<signed_request> prepare(const rest_call& call) override;
  std::optional<rest_error> find_error(const net::http_answer& response) const override;

  const azure_settings& settings() const noexcept { return settings_; }
  http_pool& http() noexcept { return http_; }

 private:
  const azure_settings settings_;
  const notice_function notice_;
  http_pool http_{settings_};
  const token_source token_source_ = azure_token_source(notice_);
  renewing_credentials<access_token> tokens_{"Azure", [this] { return token_source_(http_); }, notice_};
};

}  // namespace jackdaw::store
