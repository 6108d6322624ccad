// Keeps the keys of the issuers of OAUTHBEARER tokens (sasl.oauthbearer.jwks.endpoint.url): fetches them at the start,
// at regular times, and when a token names an unknown key.
#pragma once

#include <chrono>
#include <condition_variable>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "jackdaw/base/time.hpp"
#include "jackdaw/security/login_policy.hpp"

namespace jackdaw::app {

class key_fetcher {
 public:
  // Fetches keys for those `policies` that have a URL. Has a thread of its own if there are any.
  explicit key_fetcher(const std::vector<security::login_policy>& policies);
  ~key_fetcher();
  key_fetcher(const key_fetcher&) = delete;
  key_fetcher& operator=(const key_fetcher&) = delete;

 private:
  using clock = std::chrono::steady_clock;
  struct issuer {
    security::token_rules rules;
    clock::time_point next{};     // the next regular fetch
    clock::time_point soonest{};  // no fetch before that, even if a key is missing
    clock::time_point fetched{};  // the last successful fetch
    bool is_known_bad = false;
  };
  void run();
  static void fetch(issuer& of, clock::time_point now);

  std::vector<issuer> issuers_;
  std::mutex mutex_;
  std::condition_variable ended_;
  bool is_over_ = false;
  std::thread thread_;
};

}  // namespace jackdaw::app
