#include "credentials.hpp"

#include <algorithm>

namespace jackdaw::store {
namespace {

constexpr std::chrono::seconds renewal_margin = std::chrono::minutes(15);
constexpr std::chrono::seconds reload_interval_min{1};
constexpr std::chrono::seconds reload_interval = std::chrono::minutes(1);

// Within the margin, a provider can fail or keep returning the same credentials.
wall_time next_reload(const std::optional<credentials>& current, wall_time now) {
  if (!current) return now + reload_interval_min;
  if (!current->expires_at) return now + reload_interval;
  const auto remaining = *current->expires_at - now;
  return now + std::max(remaining - renewal_margin, std::clamp(remaining / 2, reload_interval_min, reload_interval));
}

}  // namespace

bool is_header_value(std::string_view text) {
  constexpr std::size_t length_max = 32 * 1024;
  return text.size() <= length_max && std::ranges::all_of(text, [](char c) { return c >= ' ' && c <= '~'; });
}

result<credentials> validated(credentials keys) {
  for (auto* value : {&keys.access_key_id, &keys.secret_access_key, &keys.session_token})
    *value = std::string(trim(*value));
  const auto invalid = [&](const char* cause) {
    return fail(errc::invalid_argument, "Invalid S3 credentials from " + keys.source + ": " + cause);
  };
  if (keys.access_key_id.empty()) return invalid("the access key ID is missing");
  if (keys.secret_access_key.empty()) return invalid("the secret access key is missing");
  if (!is_header_value(keys.access_key_id) || !is_header_value(keys.session_token))
    return invalid("the access key ID and the session token must each be one line of ASCII");
  return keys;
}

void credential_cache::reload(std::unique_lock<std::mutex>& lock, wall_time now) {
  is_loading_ = true;
  lock.unlock();
  auto loaded = load_();
  lock.lock();
  is_loading_ = false;
  loaded_.notify_all();
  if (loaded) {
    if (!current_ || failure_) notice_(notice_level::info, "Using S3 credentials from " + loaded->source);
    current_ = std::move(*loaded);
    failure_.reset();
  } else {
    if (current_ && !failure_ && loaded.error().code != errc::closed)
      notice_(notice_level::warning,
              "Failed to renew the S3 credentials; using the current ones until they expire: " + loaded.error().detail);
    failure_ = loaded.error();
  }
  loaded_at_ = now;
  reload_at_ = next_reload(current_, now);
}

result<credentials> credential_cache::get(wall_time now) {
  std::unique_lock lock(mutex_);
  const bool has_clock_moved_back = now < loaded_at_ - reload_interval;
  if (!is_loading_ && (now >= reload_at_ || has_clock_moved_back)) reload(lock, now);
  loaded_.wait(lock, [&] { return !is_loading_ || is_usable(now); });
  // New credentials are used even if they appear expired, because this host's clock can be wrong.
  if (failure_ && !is_usable(now)) return *failure_;
  return *current_;
}

bool credential_cache::replace(const credentials& rejected, wall_time now) {
  std::unique_lock lock(mutex_);
  loaded_.wait(lock, [&] { return !is_loading_; });
  if (current_ == rejected && std::exchange(replaced_at_, now) != now) reload(lock, now);
  return current_ != rejected;
}

}  // namespace jackdaw::store
