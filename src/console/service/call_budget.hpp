// Charges one call to the console's memory budget, and decides how the call fails if the memory is not available.
#pragma once

#include <memory>
#include <optional>

#include "api/route.hpp"
#include "request_memory.hpp"

namespace jackdaw::console {

class call_budget {
 public:
  call_budget(const std::shared_ptr<console_memory>& budget, std::string owner, route_effect effect)
      : memory_(std::make_shared<request_memory>(budget, std::move(owner))),
        limit_(budget->owner_limit()),
        effect_(effect) {}

  std::size_t limit() const noexcept { return limit_; }
  // Throws api_error 429, or 413 if a retry cannot succeed.
  void reserve(std::size_t bytes);
  // For a Kafka response and its decoded forms. Never fails a change, which may already have been applied.
  bool charge_response(std::size_t wire_bytes);
  // Rejects a read that lost a Kafka response. Only the body stays charged, until it has been sent.
  http::response finish(http::response response);

 private:
  api_error shortage(std::size_t bytes) const;

  std::shared_ptr<request_memory> memory_;
  std::size_t limit_;
  route_effect effect_;
  std::optional<api_error> rejection_;
};

}  // namespace jackdaw::console
