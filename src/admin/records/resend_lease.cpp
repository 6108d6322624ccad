#include "resend_lease.hpp"

#include <fmt/format.h>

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

// A holder whose clock is far ahead must not block other resends for that long.
bool resend_lease::is_live(std::int64_t now_ms) const noexcept {
  return expires_ms > now_ms && expires_ms - now_ms <= 3 * resend_writing_lease_ms;
}

resend_step_action decide_resend_step(const std::optional<resend_lease>& stored, const planned_resend_step& step,
                                      std::int64_t now_ms) noexcept {
  using enum resend_step_action;
  const bool is_own = stored && stored->holder == step.producer;
  // Only the same records can reuse the sequence numbers of a step that has started.
  if (is_own && step.end == stored->step_end && stored->is_writing) return retry;
  if (is_own && step.end <= stored->step_end) return repeat;
  if (!is_own && stored && stored->is_live(now_ms)) return wait;
  if (!stored && step.overlap == resend_overlap::some && !step.accepts_duplicates) return stop_unleased;
  if (step.overlap != resend_overlap::none) return replan;
  if (is_own && stored->expires_ms - now_ms > 2 * resend_lease_wait_ms) return write;
  return !is_own && stored && stored->is_writing && !step.accepts_duplicates ? stop_abandoned : acquire;
}

std::string resend_lease_prefix(const resend_lease& lease) {
  return fmt::format("{}{}:{}:{}:{}:{:d};", resend_lease_tag, lease.holder.value(), lease.expires_ms,
                     lease.step_end.partition.value(), lease.step_end.at.value(), lease.is_writing);
}

std::optional<resend_lease> take_resend_lease(std::string_view& metadata) {
  if (!metadata.starts_with(resend_lease_tag)) return std::nullopt;
  auto rest = metadata.substr(resend_lease_tag.size());
  const auto holder = take_lease_number(rest, ':');
  const auto expires_ms = take_lease_number(rest, ':');
  const auto partition = take_lease_number(rest, ':');
  const auto at = take_lease_number(rest, ':');
  const auto is_writing = take_lease_number(rest, ';');
  if (!holder || !expires_ms || !partition || *partition > INT32_MAX || !at || !is_writing) return std::nullopt;
  metadata = rest;
  const resend_position step_end{partition_id{static_cast<std::int32_t>(*partition)}, offset{*at}};
  return resend_lease{producer_id{*holder}, *expires_ms, step_end, *is_writing != 0};
}

}  // namespace jackdaw::admin
