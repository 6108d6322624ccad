// Keeps a node's trust limits in the file `tls-restrictions` in its metadata directory.
#pragma once

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "jackdaw/base/config_broker.hpp"
#include "trust_limits.hpp"

namespace jackdaw::app {

// Not thread-safe. All functions may wait for the disk.
class trust_limits_file {
 public:
  // Runs before the node opens its directories, so that an error leaves them unchanged.
  result<void> load(const broker_config& config, const std::vector<listener_config>& listeners);
  void set_directory(const std::string& metadata_directory);
  bool empty() const noexcept { return limits_.empty(); }

  // `effective` is `static_config` with the dynamic configs `tls` applied. Returns whether the limits changed.
  // A failed write is logged, and the next call retries it.
  bool update(const broker_config& static_config, const broker_config& effective, const config_map& tls,
              const std::vector<listener_config>& listeners, bool is_caught_up);
  void apply(const std::string& listener, net::tls_options& options);

 private:
  std::optional<ca_set> cas_in(const net::tls_store& store);
  std::optional<ca_set> cas_of(const broker_config& config, const listener_config& l);
  void write();

  std::string path_;
  trust_limits at_startup_;
  trust_limits limits_;
  trust_limits written_;
  std::map<std::string, ca_set> dynamic_cas_;  // by listener, at the last update
  // Parsing a PKCS12 file is slow, and the same files are examined every few seconds.
  std::vector<std::pair<net::tls_store, ca_set>> parsed_;
  std::set<std::string> warned_listeners_;
  bool has_write_failed_ = false;
};

}  // namespace jackdaw::app
