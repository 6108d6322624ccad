// Caches and renews credentials that expire, and sends the requests that obtain them.
#pragma once

#include <condition_variable>
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include "rest_client.hpp"

namespace jackdaw::store {

// An OAuth 2.0 bearer token.
struct access_token {
  std::string value;
  std::string source;  // for messages
  std::optional<wall_time> expires_at = {};

  bool operator==(const access_token&) const = default;
};
// Called by one thread at a time, with the store's connections.
using token_source = std::function<result<access_token>(http_pool&)>;

// A metadata service is on the host's own network, and outside its cloud nothing responds at that address.
constexpr auto metadata_timeout = std::chrono::seconds(2);

// The backoff after the given number of failed attempts, the last with this HTTP status. Nothing: do not retry.
using backoff_rule = std::optional<duration> (*)(int status, int failures);

// Adds the host header, and returns the body of a 200 response. Understands XML and OAuth error bodies, and removes
// `secret` from errors. Without `retries`, it makes one attempt.
result<std::string> fetch_credentials(http_pool& http, const net::web_address& server, net::http_question request,
                                      duration timeout, std::string_view secret, backoff_rule retries = nullptr);
// Posts `form` to `server.path`, or to "/" if that is empty.
result<std::string> post_form(http_pool& http, const net::web_address& server, const query_parameters& form,
                              std::string_view secret);
// Reads `access_token` and `expires_in`, which can be a number or a string. An error in `body` is returned with
// "Failed to get an access token from SOURCE: " in front.
result<access_token> parse_access_token(const result<std::string>& body, const std::string& source);

// When to load again. Within the margin before expiry, a provider can fail or keep returning the same credentials.
wall_time next_renewal(std::optional<wall_time> expires_at, wall_time now);

// `Credentials` has ==, `source` and `expires_at`, like access_token. Thread-safe: one caller at a time loads
// credentials, while the others continue with the current ones.
template <class Credentials>
class renewing_credentials {
 public:
  // `service` is the product's name, for messages.
  renewing_credentials(std::string_view service, std::function<result<Credentials>()> load, notice_function notice)
      : service_(service), load_(std::move(load)), notice_(std::move(notice)) {}

  result<Credentials> get(wall_time now) {
    std::unique_lock lock(mutex_);
    const bool has_clock_moved_back = now < loaded_at_ - std::chrono::minutes(1);
    if (!is_loading_ && (now >= reload_at_ || has_clock_moved_back)) reload(lock, now);
    loaded_.wait(lock, [&] { return !is_loading_ || is_usable(now); });
    // New credentials are used even if they appear expired, because this host's clock can be wrong.
    if (failure_ && !is_usable(now)) return *failure_;
    return *current_;
  }

  // The server rejected these credentials. Returns whether different ones are available.
  bool replace(const Credentials& rejected, wall_time now) {
    std::unique_lock lock(mutex_);
    loaded_.wait(lock, [&] { return !is_loading_; });
    if (current_ == rejected && std::exchange(replaced_at_, now) != now) reload(lock, now);
    return current_ != rejected;
  }

 private:
  bool is_usable(wall_time now) const { return current_ && now < current_->expires_at.value_or(wall_time::max()); }

  void reload(std::unique_lock<std::mutex>& lock, wall_time now) {
    is_loading_ = true;
    lock.unlock();
    auto loaded = load_();
    lock.lock();
    is_loading_ = false;
    loaded_.notify_all();
    if (loaded) {
      if (!current_ || failure_)
        notice_(notice_level::info, "Using " + service_ + " credentials from " + loaded->source);
      current_ = std::move(*loaded);
      failure_.reset();
    } else {
      if (current_ && !failure_ && loaded.error().code != errc::closed)
        notice_(notice_level::warning,
                "Failed to renew the " + service_ +
                    " credentials; using the current ones until they expire: " + loaded.error().detail);
      failure_ = loaded.error();
    }
    loaded_at_ = now;
    reload_at_ = current_ ? next_renewal(current_->expires_at, now) : now + std::chrono::seconds(1);
  }

  std::string service_;
  std::function<result<Credentials>()> load_;
  notice_function notice_;
  std::mutex mutex_;
  std::condition_variable loaded_;
  bool is_loading_ = false;
  std::optional<Credentials> current_;
  std::optional<error> failure_;  // of the last load
  wall_time loaded_at_;
  wall_time reload_at_;
  wall_time replaced_at_;
};

}  // namespace jackdaw::store
