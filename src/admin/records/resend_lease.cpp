#include "resend_lease.hpp"

#include <charconv>

namespace jackdaw::admin {
namespace {

constexpr std::string_view resend_lease_tag = "lease:";

std::optional<std::int64_t> take_lease_number(std::string_view& text, char terminator) {
  std::int64_t number = 0;
  const auto [end, status] = std::from_chars(text.data(), text.data() + text.size(), number);
  text.remove_prefix(static_cast<std::size_t>(end - text.data()));
  if (status != std::errc{} || number < 0 || !text.starts_with(terminator)) return std::nullopt;
  text.remove_prefix(1);
  return number;
}

}  // namespace

resend_lease_action decide_resend_lease(const std::optional<resend_lease>& stored, producer_id own,
                                        std::int64_t now_ms) noexcept {
  using enum resend_lease_action;
  if (!stored) return acquire;
  const auto left_ms = stored->expires_ms - now_ms;
  // A holder whose clock is far ahead must not block other resends for that long.
  if (stored->holder != own) return left_ms > 0 && left_ms <= 3 * resend_lease_ms ? wait : take_over;
  // A call after the last one repeats a step, which the leaders deduplicate.
  if (stored->expires_ms == 0 || left_ms > resend_lease_ms * 3 / 4) return proceed;
  // Also after it has expired: a caller that is always that slow would otherwise never write.
  return extend;
}

std::string resend_lease_prefix(const resend_lease& lease) {
  return std::string(resend_lease_tag) + std::to_string(lease.holder.value()) + ':' + std::to_string(lease.expires_ms) +
         ';';
}

std::optional<resend_lease> take_resend_lease(std::string_view& metadata) {
  if (!metadata.starts_with(resend_lease_tag)) return std::nullopt;
  auto rest = metadata.substr(resend_lease_tag.size());
  const auto holder = take_lease_number(rest, ':');
  const auto expires_ms = take_lease_number(rest, ';');
  if (!holder || !expires_ms) return std::nullopt;
  metadata = rest;
  return resend_lease{producer_id{*holder}, *expires_ms};
}

}  // namespace jackdaw::admin
