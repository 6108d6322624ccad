// S3 credentials, and the cache that renews them.
#pragma once

#include <condition_variable>
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include "text.hpp"

namespace jackdaw::store {

struct credentials {
  std::string access_key_id;
  std::string secret_access_key;
  std::string session_token;
  std::string source;  // for messages
  std::optional<wall_time> expires_at = {};

  bool operator==(const credentials&) const = default;
};

// Trims the values, and rejects those that are missing or cannot be sent in a header.
result<credentials> validated(credentials keys);
bool is_header_value(std::string_view text);

// Thread-safe. One caller at a time loads credentials, while the others continue with the current ones.
class credential_cache {
 public:
  credential_cache(std::function<result<credentials>()> load, notice_function notice)
      : load_(std::move(load)), notice_(std::move(notice)) {}

  result<credentials> get(wall_time now);
  // The server rejected these credentials. Returns whether different ones are available.
  bool replace(const credentials& rejected, wall_time now);

 private:
  void reload(std::unique_lock<std::mutex>& lock, wall_time now);
  bool is_usable(wall_time now) const { return current_ && now < current_->expires_at.value_or(wall_time::max()); }

  std::function<result<credentials>()> load_;
  notice_function notice_;
  std::mutex mutex_;
  std::condition_variable loaded_;
  bool is_loading_ = false;
  std::optional<credentials> current_;
  std::optional<error> failure_;  // of the last load
  wall_time loaded_at_;
  wall_time reload_at_;
  wall_time replaced_at_;
};

}  // namespace jackdaw::store
