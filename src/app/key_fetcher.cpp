#include "key_fetcher.hpp"

#include <algorithm>

#include "jackdaw/disk/threads.hpp"
#include "jackdaw/net/http_get.hpp"
#include "jackdaw/net/log.hpp"
#include "jackdaw/net/tls_settings.hpp"
#include "jackdaw/net/url_text.hpp"

namespace jackdaw::app {
namespace {

constexpr duration looked_after_every = std::chrono::milliseconds(500);
// However many tokens name unknown keys, this node asks an issuer only so often.
constexpr duration shortest_pause = std::chrono::seconds(2);
constexpr std::int64_t refreshed_after_ms_min = 1000;

// The issuer's certificate is checked against the authorities in the login module's options, else those of the system.
result<std::string> get_keys(const security::token_rules& rules) {
  net::http_get_options o;
  const auto& given = rules.keys_options;
  if (const auto first = given.lower_bound("ssl."); first != given.end() && first->first.starts_with("ssl.")) {
    const auto options = net::read_tls_options([&given](const std::string& key) {
      const auto found = given.find(key);
      if (found != given.end()) return found->second;
      return std::string(key == "ssl.endpoint.identification.algorithm" ? "https" : "");
    });
    if (!options) return options.error();
    auto tls = net::tls_context::for_client(*options);
    if (!tls) return tls.error();
    o.tls = std::move(*tls);
  }
  return net::http_get(rules.keys_url, o);
}

// If a password has a raw '/' or '?', a part of it is parsed as the host or the port, which errors repeat.
std::string detail_without_password(const std::string& url, const error& why) {
  const auto authority_end = url.find_first_of("/?", url.find("://") + 3);
  if (!url.starts_with("http") || url.find('@', authority_end) == std::string::npos) return why.detail;
  return "details are omitted because the URL has an @ after its host; a / or ? in a password must be encoded as %2F "
         "or %3F";
}

}  // namespace

key_fetcher::key_fetcher(const std::vector<security::login_policy>& policies) {
  for (const auto& p : policies) {
    if (!p.serves(security::oauth_mechanism)) continue;
    for (const auto& warning : p.tokens.option_warnings)
      net::log_of(net::log_component::security).warn("OAuth JAAS option (listener={}): {}", p.listener, warning);
    if (p.tokens.keys_url.empty()) {
      net::log_of(net::log_component::security)
          .warn(
              "Listener accepts unsigned OAuth tokens (listener={}). Use this for tests only; set "
              "sasl.oauthbearer.jwks.endpoint.url to verify signatures",
              p.listener);
      continue;
    }
    issuers_.push_back({p.tokens});
  }
  if (!issuers_.empty()) thread_ = disk::start_essential_thread("fetching OAuth signing keys", [this] { run(); });
}

key_fetcher::~key_fetcher() {
  {
    const std::lock_guard lock(mutex_);
    is_over_ = true;
  }
  ended_.notify_one();
  if (thread_.joinable()) thread_.join();
}

void key_fetcher::run() {
  std::unique_lock lock(mutex_);
  while (!is_over_) {
    lock.unlock();
    for (auto& one : issuers_) {
      const auto now = clock::now();
      const bool is_missed = now >= one.soonest && one.rules.source->take_miss();
      if (is_missed || now >= one.next) fetch(one, now);
    }
    lock.lock();
    ended_.wait_for(lock, looked_after_every, [this] { return is_over_; });
  }
}

void key_fetcher::fetch(issuer& of, clock::time_point now) {
  // No client can log in before the first keys are there, so the issuer is asked more often until it answers.
  const duration pause = of.rules.source->keys() ? shortest_pause : looked_after_every;
  of.soonest = now + pause;
  const auto& source = *of.rules.source;
  auto text = get_keys(of.rules);
  auto keys =
      text ? security::issuer_keys::parse(*text) : result<std::shared_ptr<const security::issuer_keys>>(text.error());
  of.next = now + (keys ? duration_of_ms(std::max(of.rules.refresh_ms, refreshed_after_ms_min)) : pause);
  if (!keys && source.keys() && of.rules.keys_expiry_ms > 0 &&
      clock::now() - of.fetched >= duration_of_ms(of.rules.keys_expiry_ms)) {
    of.rules.source->put(nullptr);  // oauth.jwks.expiry.seconds
    of.is_known_bad = false;        // so that the new consequence is logged
  }
  if (keys) {
    of.fetched = now;
    of.rules.source->put(std::move(*keys));
    if (std::exchange(of.is_known_bad, false))
      net::log_of(net::log_component::security)
          .info("OAuth signing keys are available again (url={})", net::redact_user_info(of.rules.keys_url));
  } else if (!std::exchange(of.is_known_bad, true)) {
    net::log_of(net::log_component::security)
        .warn("Failed to fetch OAuth signing keys (url={}): {}; {}", net::redact_user_info(of.rules.keys_url),
              detail_without_password(of.rules.keys_url, keys.error()),
              source.keys() ? "the previous keys remain in use"
                            : "OAUTHBEARER token authentication fails until they are available");
  }
}

}  // namespace jackdaw::app
