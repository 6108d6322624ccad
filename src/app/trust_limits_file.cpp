#include "trust_limits_file.hpp"

#include <fmt/format.h>
#include <algorithm>

#include "jackdaw/base/bytes.hpp"
#include "jackdaw/disk/posix_disk.hpp"
#include "jackdaw/disk/whole_file.hpp"
#include "jackdaw/net/log.hpp"
#include "jackdaw/net/tls_settings.hpp"

namespace jackdaw::app {
namespace {

constexpr const char* trust_limits_name = "/tls-restrictions";
constexpr std::size_t parsed_truststores_max = 64;

bool has_dynamic_config(const config_map& tls, const listener_config& l, const std::string& key_prefix) {
  const auto own_prefix = listener_prefix(l.name) + key_prefix;
  return std::ranges::any_of(tls, [&](const auto& entry) {
    return entry.first.starts_with(key_prefix) || entry.first.starts_with(own_prefix);
  });
}

// Reads no keystore, so that an unusable keystore cannot hide a restriction.
result<net::tls_options> read_selected_options(const broker_config& config, const listener_config& l,
                                               const std::string& key_prefix) {
  const auto settings = net::listener_ssl_settings(config, l);
  return net::read_tls_options(
      [&](const std::string& key) { return key.starts_with(key_prefix) ? settings(key) : std::string(); });
}

}  // namespace

result<void> trust_limits_file::load(const broker_config& config, const std::vector<listener_config>& listeners) {
  disk::posix_disk d;
  const auto has_log = [&d](const std::string& directory) { return d.exists(directory + "/__cluster_metadata-0"); };
  const auto holder = std::ranges::find_if(config.log_dirs, has_log);
  set_directory(holder == config.log_dirs.end() ? config.metadata_log_dir : *holder);
  if (!d.exists(path_)) return {};
  const auto text = disk::whole_file(path_);
  if (!text) return fail(text.error().code, "Failed to read TLS restrictions: " + text.error().detail);
  auto limits = decode_trust_limits(*text);
  if (!limits) {
    return fail(errc::corrupt, fmt::format("Corrupt TLS restrictions file: {}: {}. Make sure that server.properties "
                                           "has the current truststores and ssl.client.auth, then delete the file",
                                           path_, limits.error().detail));
  }
  written_ = *limits;
  for (const auto& l : listeners) {
    const auto recorded = limits->find(l.name);
    if (recorded == limits->end()) continue;
    if (const auto cas = cas_of(config, l)) apply_static_removals(recorded->second, *cas);
  }
  at_startup_ = limits_ = std::move(*limits);
  return {};
}

void trust_limits_file::set_directory(const std::string& metadata_directory) {
  path_ = metadata_directory + trust_limits_name;
}

std::optional<ca_set> trust_limits_file::cas_in(const net::tls_store& store) {
  for (const auto& [known, cas] : parsed_) {
    if (known == store) return cas;
  }
  const auto cas = net::ca_fingerprints(store);
  if (!cas) return std::nullopt;
  if (parsed_.size() == parsed_truststores_max) parsed_.clear();
  return parsed_.emplace_back(store, ca_set(cas->begin(), cas->end())).second;
}

std::optional<ca_set> trust_limits_file::cas_of(const broker_config& config, const listener_config& l) {
  const auto options = read_selected_options(config, l, "ssl.truststore.");
  if (!options) return std::nullopt;
  return cas_in(options->trust);
}

bool trust_limits_file::update(const broker_config& static_config, const broker_config& effective,
                               const config_map& tls, const std::vector<listener_config>& listeners,
                               bool is_caught_up) {
  trust_limits next;
  if (tls.empty() && is_caught_up) {
    dynamic_cas_.clear();
  } else if (!tls.empty() || !limits_.empty() || !dynamic_cas_.empty()) {
    auto before = limits_;
    auto at_startup = at_startup_;
    for (const auto& l : listeners) {
      const bool has_truststore = has_dynamic_config(tls, l, "ssl.truststore.");
      trust_observation now{is_caught_up, {}, dynamic_cas_[l.name], cas_of(effective, l)};
      if (has_truststore) now.static_cas = cas_of(static_config, l).value_or(ca_set());
      if (now.cas) dynamic_cas_[l.name] = has_truststore ? *now.cas : ca_set();
      if (has_dynamic_config(tls, l, "ssl.client.auth")) {
        if (const auto options = read_selected_options(effective, l, "ssl.client.auth"))
          now.dynamic_client_auth = options->from_clients;
      }
      auto limit = next_trust_limit(before[l.name], at_startup[l.name], now);
      if (limit != trust_limit()) next.emplace(l.name, std::move(limit));
    }
  }
  const bool has_changed = next != limits_;
  limits_ = std::move(next);
  if (limits_ != written_) write();
  return has_changed;
}

void trust_limits_file::write() {
  disk::posix_disk d;
  const auto text = encode_trust_limits(limits_);
  // The removal need not be durable: a file that reappears only restricts the node until it has caught up.
  const auto done = limits_.empty() ? d.remove(path_) : log::replace_file(d, path_, as_bytes(text), true);
  if (done || (limits_.empty() && done.error().code == errc::not_found)) {
    written_ = limits_;
    has_write_failed_ = false;
  } else if (!std::exchange(has_write_failed_, true)) {
    net::log_of(net::log_component::security)
        .error("Failed to write TLS restrictions (file={}): {}. Retrying. Update server.properties before a restart",
               path_, done.error().detail);
  }
}

void trust_limits_file::apply(const std::string& listener, net::tls_options& options) {
  const auto found = limits_.find(listener);
  if (found == limits_.end()) return;
  const auto& limit = found->second;
  // Unaffected options stay equal, so that the listener keeps its connections when the limits are lifted.
  const auto cas = cas_in(options.trust);
  for (const auto& ca : limit.removed_cas) {
    if (!cas || cas->contains(ca)) options.excluded_cas.push_back(ca);
  }
  if (options.excluded_cas.empty() && options.from_clients >= limit.min_client_auth) return;
  options.from_clients = std::max(options.from_clients, limit.min_client_auth);
  if (!warned_listeners_.insert(listener).second) return;
  net::log_of(net::log_component::security)
      .warn(
          "TLS restrictions apply until the node has caught up (listener={} removed_cas={}): config changes removed "
          "these CAs or raised ssl.client.auth. If the cluster now uses one of these CAs or a lower ssl.client.auth, "
          "and the node cannot join the quorum, stop it and delete {}",
          listener, fmt::join(options.excluded_cas, ","), path_);
}

}  // namespace jackdaw::app
