#include "listener_keys.hpp"

#include <fmt/format.h>
#include <algorithm>
#include <iterator>
#include <utility>

#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/base/random.hpp"
#include "jackdaw/disk/threads.hpp"
#include "jackdaw/net/certificate_end.hpp"
#include "jackdaw/net/log.hpp"
#include "jackdaw/net/outlets.hpp"
#include "jackdaw/net/tls_settings.hpp"
#include "process.hpp"

namespace jackdaw::app {
namespace {

constexpr duration looked_at_every = std::chrono::seconds(2);
constexpr duration reminded_every = std::chrono::hours(24);

broker_config with_tls_settings(broker_config config, const config_map& tls) {
  for (const auto& [key, value] : tls) config.settings.insert_or_assign(key, value);
  config.dynamic.tls.clear();
  return config;
}

// Only the quorum knows whether the static or the stored dynamic TLS configs are current, so a node tries both in turn
// until it has caught up. The trust limits apply to both. The jitter prevents two nodes from always trying incompatible
// configs at the same time.
class config_alternation {
 public:
  bool uses_static() const noexcept { return uses_static_; }
  // Returns whether this round switches to the other configs.
  bool next_round() noexcept {
    has_switched_ = !has_switched_ || random_.one_in(2);
    if (has_switched_) uses_static_ = !uses_static_;
    return has_switched_;
  }

 private:
  random_source random_{random_seed()};
  bool uses_static_ = true;
  bool has_switched_ = false;
};

// " (ssl.keystore.location=broker.p12)": the key files that are set.
std::string files_of(const net::ssl_settings& settings) {
  std::string named;
  for (const char* key : {"ssl.keystore.location", "ssl.truststore.location"}) {
    if (const auto path = settings(key); !path.empty()) named += (named.empty() ? " (" : ", ") + (key + ('=' + path));
  }
  return named.empty() ? named : named + ')';
}

std::string name_of(const keys_in_use& keys) {
  if (keys.listener.name.empty()) return "outgoing connections to brokers";  // a dedicated controller's
  return (keys.is_for_peers ? "outgoing connections on listener " : "listener ") + keys.listener.name;
}

// Not with fmt/chrono.h, which Clang 22 cannot compile in Debian 13's version.
std::string day_of(timestamp_ms at) {
  const auto time = admin::format_time(at.value);
  return time.substr(0, time.find('T'));
}

result<std::shared_ptr<net::tls_context>> make(const keys_in_use& keys) {
  return keys.is_for_peers ? net::tls_context::for_client(keys.made_of) : net::tls_context::for_server(keys.made_of);
}

result<keys_in_use> open_keys_with(result<net::tls_options> options, const net::ssl_settings& settings,
                                   const listener_config& l, bool is_for_peers) {
  const auto about = [&l](const error& e, const std::string& more = {}) {
    return fail(e.code, fmt::format("Listener {} ({}): {}{}", l.name, name_of(l.security), e.detail, more));
  };
  keys_in_use keys{l, is_for_peers, {}, nullptr};
  if (!options) return about(options.error());
  keys.made_of = std::move(*options);
  auto context = make(keys);
  if (!context) return about(context.error(), files_of(settings));
  keys.context = std::move(*context);
  if (is_for_peers) return keys;
  if (const auto unknown = net::unknown_cipher_suites(keys.made_of); !unknown.empty()) {
    net::log_of(net::log_component::security)
        .warn("Ignoring unsupported ssl.cipher.suites entries (listener={}): {}", l.name, fmt::join(unknown, ", "));
  }
  return keys;
}

}  // namespace

result<keys_in_use> open_keys(const broker_config& config, const listener_config& l, bool is_for_peers) {
  const auto effective = with_tls_settings(config, config.dynamic.tls);
  const auto settings = net::listener_ssl_settings(effective, l);
  return open_keys_with(net::read_tls_options(settings), settings, l, is_for_peers);
}

result<void> check_truststore(const broker_config& config, const keys_in_use& keys) {
  // An HTTP endpoint can use the truststores of the Kafka listeners.
  const bool is_kafka = std::ranges::count(all_listeners(config), keys.listener.name, &listener_config::name) != 0;
  return is_kafka && !keys.is_for_peers ? net::check_client_truststore(keys.made_of, keys.listener) : result<void>();
}

// A Kafka import has already applied its dynamic settings.
key_watch::key_watch(const broker_config& config, std::vector<keys_in_use> all)
    : static_config_(config), set_(config.dynamic.tls), is_caught_up_(!set_.empty()) {
  for (auto& keys : all) {
    auto& one = all_.emplace_back();
    one.seen = keys.made_of;
    one.keys = std::move(keys);
  }
  if (!all_.empty()) thread_ = disk::start_essential_thread("certificate reloading", [this] { run(); });
}

key_watch::~key_watch() {
  {
    const std::lock_guard lock(mutex_);
    is_over_ = true;
  }
  ended_.notify_one();
  if (thread_.joinable()) thread_.join();
}

result<void> key_watch::load_trust_limits() {
  const std::lock_guard lock(mutex_);
  const std::lock_guard reloading(reload_mutex_);
  if (all_.empty()) return {};
  if (auto loaded = limits_.load(static_config_, distinct_listeners()); !loaded) return loaded;
  if (limits_.empty() || is_caught_up_) return {};
  has_dynamic_configs_ = true;
  reload_all(static_config_, true);
  for (const auto& one : all_) {
    if (!one.complaint.empty()) return fail(errc::invalid_argument, one.complaint);
  }
  return {};
}

void key_watch::set_metadata_directory(const std::string& directory) {
  const std::lock_guard lock(mutex_);
  const std::lock_guard reloading(reload_mutex_);
  limits_.set_directory(directory);
  has_metadata_directory_ = true;
}

std::vector<listener_config> key_watch::distinct_listeners() const {
  std::vector<listener_config> listeners;
  for (const auto& one : all_) {
    if (std::ranges::count(listeners, one.keys.listener.name, &listener_config::name) == 0)
      listeners.push_back(one.keys.listener);
  }
  return listeners;
}

bool key_watch::update_trust_limits(const broker_config& config) {
  return has_metadata_directory_ && limits_.update(static_config_, config, set_, distinct_listeners(), is_caught_up_);
}

// The limits are written here, not in the next round, so that a crash after the change does not lose them.
std::vector<std::string> key_watch::settings_changed(const dynamic_config& now) {
  const std::lock_guard lock(mutex_);
  if (std::exchange(set_, now.tls) == now.tls) return {};
  const auto config = config_with(set_);
  const std::lock_guard reloading(reload_mutex_);
  const bool have_limits_changed = update_trust_limits(config);
  if (is_caught_up_) return {};
  has_dynamic_configs_ = true;
  return reload_all(config, have_limits_changed);
}

std::vector<std::string> key_watch::metadata_caught_up() {
  const std::lock_guard lock(mutex_);
  const std::lock_guard reloading(reload_mutex_);
  is_caught_up_ = true;
  if (!has_dynamic_configs_) return {};
  const auto config = config_with(set_);
  update_trust_limits(config);
  return reload_all(config, true);
}

bool key_watch::may_be_stale() {
  const std::lock_guard lock(mutex_);
  return has_dynamic_configs_ && !is_caught_up_;
}

key_watch::key_use key_watch::use_of(const watched& one) const {
  const bool is_controller_listener =
      std::ranges::count(static_config_.controller_listeners, one.keys.listener.name, &listener_config::name) != 0;
  return one.keys.is_for_peers || is_controller_listener ? key_use::quorum : key_use::clients;
}

std::vector<std::string> key_watch::reload_all(const broker_config& config, bool includes_quorum) {
  std::vector<std::string> changed;
  for (auto& one : all_) {
    if (use_of(one) == key_use::quorum && !includes_quorum) continue;
    reload_now(config, one);
    if (std::exchange(one.has_reloaded, false) && !one.keys.is_for_peers) changed.push_back(one.keys.listener.name);
  }
  return changed;
}

result<net::tls_options> key_watch::options_for(const broker_config& config, const watched& one) {
  auto options = net::read_tls_options(net::listener_ssl_settings(config, one.keys.listener));
  if (options && !is_caught_up_) limits_.apply(one.keys.listener.name, *options);
  return options;
}

// The files were complete when the settings were accepted, so the reload need not wait for another round.
void key_watch::reload_now(const broker_config& config, watched& one) {
  if (auto options = options_for(config, one)) one.seen = std::move(*options);
  look_at(config, one);
}

broker_config key_watch::config_with(const config_map& tls) const { return with_tls_settings(static_config_, tls); }

result<void> key_watch::check(const config_map& tls) {
  config_map changed;
  {
    const std::lock_guard lock(mutex_);
    std::set_symmetric_difference(set_.begin(), set_.end(), tls.begin(), tls.end(),
                                  std::inserter(changed, changed.end()));
  }
  const auto config = config_with(tls);
  for (const auto& one : all_) {
    const auto& listener = one.keys.listener;
    const bool is_meant = std::any_of(changed.begin(), changed.end(), [&listener](const auto& setting) {
      return setting.first.starts_with("ssl.") || setting.first.starts_with(listener_prefix(listener.name));
    });
    if (!is_meant) continue;
    const auto newer = open_keys(config, listener, one.keys.is_for_peers);
    if (!newer) return newer.error();
    if (auto checked = check_truststore(config, *newer); !checked) return checked;
  }
  return {};
}

std::vector<broker::shown_certificate> key_watch::shown() const {
  std::vector<broker::shown_certificate> out;
  for (const auto& one : all_) {
    if (one.keys.is_for_peers) continue;
    if (const auto until = one.keys.context->shown_until()) out.push_back({one.keys.listener.name, *until});
  }
  return out;
}

void key_watch::run() {
  std::unique_lock reloading(reload_mutex_);
  for (auto& one : all_) remind(one);
  reloading.unlock();
  config_alternation alternation;
  std::unique_lock lock(mutex_);
  while (!ended_.wait_for(lock, looked_at_every, [this] { return is_over_; })) {
    const auto config = config_with(set_);
    const bool is_alternating = has_dynamic_configs_ && !is_caught_up_;
    const bool has_switched = is_alternating && alternation.next_round();
    const auto& quorum_config = is_alternating && alternation.uses_static() ? static_config_ : config;
    reloading.lock();             // before the settings can change, so that outdated settings never replace newer ones
    update_trust_limits(config);  // the truststore files can change without a config change
    lock.unlock();
    for (auto& one : all_) {
      if (use_of(one) == key_use::clients) {
        look_at(config, one);
      } else if (has_switched) {
        reload_now(quorum_config, one);
      } else {
        look_at(quorum_config, one);
      }
      remind(one);
    }
    reloading.unlock();
    lock.lock();
  }
}

// An administrator's tool may still be writing the files, one after the other. So new keys count once the files haven't
// changed for one round.
void key_watch::look_at(const broker_config& config, watched& one) {
  const auto options = options_for(config, one);
  std::string complaint;
  if (!options) {
    complaint = options.error().detail;
  } else if (*options == one.keys.made_of) {
    one.seen = *options;
  } else if (*options != one.seen) {
    one.seen = *options;
    return;
  } else {
    const auto& l = one.keys.listener;
    auto newer = open_keys_with(options, net::listener_ssl_settings(config, l), l, one.keys.is_for_peers);
    if (newer) {
      // A stored dynamic config must still apply: the previous keys may not require certificates at all.
      if (const auto checked = check_truststore(config, *newer); !checked)
        net::log_of(net::log_component::security).error("{}", checked.error().detail);
      one.keys.context->take_up(*newer->context);
      one.keys.made_of = std::move(newer->made_of);
      one.reminded = {};
      one.has_reloaded = true;
      const auto until = one.keys.context->shown_until();
      net::log_of(net::log_component::security)
          .info("TLS keys reloaded for {}{}", name_of(one.keys), until ? ", valid until " + day_of(*until) : "");
    } else {
      complaint = newer.error().detail;
    }
  }
  if (!complaint.empty() && complaint != one.complaint)
    net::log_of(net::log_component::security)
        .error("Failed to reload TLS keys for {}; the previous keys remain in use: {}", name_of(one.keys), complaint);
  one.complaint = std::move(complaint);
}

void key_watch::remind(watched& one) {
  const auto until = one.keys.context->shown_until();
  const auto now = clock::now();
  if (!until || (one.reminded != clock::time_point{} && now - one.reminded < reminded_every)) return;
  one.reminded = now;
  const auto what = net::words_for_end(*until, net::system_now().wall);
  if (!what) return;
  net::log_of(net::log_component::security)
      .warn("TLS certificate for {} {} ({}). Replace it; the new certificate is loaded without a restart",
            name_of(one.keys), *what, day_of(*until));
}

}  // namespace jackdaw::app
