// The budgets of a shard's connections: nodes don't wait for memory that clients hold, and neither of them for
// strangers, who haven't finished their TLS handshake or their login.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>

#include "jackdaw/net/options.hpp"
#include "memory_budget.hpp"

namespace jackdaw::net {

class memory_budgets {
 public:
  explicit memory_budgets(std::size_t shard_bytes)
      : memory_budgets(memory_budget(shard_bytes), memory_budget(of_strangers(shard_bytes))) {}

  memory_budget& of(listener_use use, bool is_stranger) noexcept {
    return all_[static_cast<std::size_t>(use) * 2 + (is_stranger ? 1 : 0)];
  }
  auto begin() noexcept { return all_.begin(); }
  auto end() noexcept { return all_.end(); }

  bool has_waiting() const noexcept {
    return std::any_of(all_.begin(), all_.end(), [](const auto& b) { return b.has_waiting(); });
  }
  // As memory_budget has them.
  bool is_busy() const noexcept {
    return std::any_of(all_.begin(), all_.end(), [](const auto& b) { return b.is_busy(); });
  }
  void set_calm() noexcept {
    for (auto& b : all_) b.set_calm();
  }
  // What all hold together, beside the limit of clients.
  memory_use use() const noexcept;

 private:
  memory_budgets(const memory_budget& known, const memory_budget& strangers)
      : all_{known, strangers, known, strangers, known, strangers} {}

  static std::size_t of_strangers(std::size_t shard_bytes) noexcept {
    constexpr std::size_t some_logins = 1024 * 1024;
    return std::max(shard_bytes / 16, some_logins);
  }

  std::array<memory_budget, 6> all_;  // for each listener_use
};

inline memory_use memory_budgets::use() const noexcept {
  auto sum = all_.front().use();
  for (std::size_t i = 1; i < all_.size(); ++i) {
    sum.used_bytes += all_[i].use().used_bytes;
    sum.refused += all_[i].use().refused;
  }
  return sum;
}

}  // namespace jackdaw::net
