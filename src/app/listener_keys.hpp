// Keys and certificates of listeners: made from the ssl.* settings, and renewed while the process runs.
#pragma once

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/base/result.hpp"
#include "jackdaw/broker/shard_options.hpp"
#include "jackdaw/net/tls.hpp"
#include "trust_limits_file.hpp"

namespace jackdaw::app {

// The certificate that a listener shows to clients, or this node to other nodes' listeners of the same name.
struct keys_in_use {
  listener_config listener;
  bool is_for_peers = false;
  net::tls_options made_of;
  std::shared_ptr<net::tls_context> context;
};
// Errors name the listener and the setting. config.dynamic.tls, which a Kafka import sets, overrides the static
// settings.
result<keys_in_use> open_keys(const broker_config& config, const listener_config& l, bool is_for_peers);
// net::check_client_truststore, if these are the server keys of a Kafka listener.
result<void> check_truststore(const broker_config& config, const keys_in_use& keys);

// Uses new keys within seconds after their files or settings changed. If they can't be used, the log says so, and the
// old ones stay. Warns of certificates that expire soon.
class key_watch {
 public:
  key_watch(const broker_config& config, std::vector<keys_in_use> all);
  ~key_watch();
  key_watch(const key_watch&) = delete;
  key_watch& operator=(const key_watch&) = delete;

  // Applies the restrictions that the previous process recorded. Call it before the first connection.
  result<void> load_trust_limits();
  // Call it before the first settings_changed.
  void set_metadata_directory(const std::string& directory);
  // Until the node has caught up, this applies the settings to client listeners immediately, so that the static
  // settings cannot admit a client that the dynamic settings reject. Returns the listeners whose connections must be
  // closed. Reads files, and writes the trust limits if they change. Any thread.
  std::vector<std::string> settings_changed(const dynamic_config& now);
  // The same for the controller listeners and outgoing connections, once the node's metadata is current.
  std::vector<std::string> metadata_caught_up();
  // Whether the node has dynamic TLS configs, but has not caught up with the quorum since it started. Any thread.
  bool may_be_stale();
  // Whether each listener whose settings change can use the new ones (dynamic_config::tls). Reads files. Any thread.
  result<void> check(const config_map& tls);
  // The certificates that listeners show now. Any thread.
  std::vector<broker::shown_certificate> shown() const;

 private:
  using clock = std::chrono::steady_clock;
  struct watched {
    keys_in_use keys;
    net::tls_options seen;  // as at the last look
    std::string complaint;  // the last complaint in the log
    clock::time_point reminded{};
    bool has_reloaded = false;  // since reload_all last reported it
  };
  enum class key_use : std::uint8_t { clients, quorum };

  void run();
  std::vector<listener_config> distinct_listeners() const;
  key_use use_of(const watched& one) const;
  // Requires both mutexes. Returns whether the limits changed.
  bool update_trust_limits(const broker_config& config);
  // Requires reload_mutex_. Returns the listeners that may have connections from other keys than the current ones.
  std::vector<std::string> reload_all(const broker_config& config, bool includes_quorum);
  broker_config config_with(const config_map& tls) const;
  result<net::tls_options> options_for(const broker_config& config, const watched& one);
  void look_at(const broker_config& config, watched& one);
  void reload_now(const broker_config& config, watched& one);
  static void remind(watched& one);

  const broker_config static_config_;
  std::mutex reload_mutex_;  // protects all_, except the listeners' names and the contexts
  std::vector<watched> all_;
  trust_limits_file limits_;  // protected by reload_mutex_
  std::mutex mutex_;
  std::condition_variable ended_;
  config_map set_;                    // over the settings of static_config_
  bool is_caught_up_;                 // changed under both mutexes
  bool has_dynamic_configs_ = false;  // at any time before the node caught up
  bool has_metadata_directory_ = false;
  bool is_over_ = false;
  std::thread thread_;
};

}  // namespace jackdaw::app
