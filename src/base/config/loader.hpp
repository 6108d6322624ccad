// What the parts of the loader share: settings with their origins, and the problems found so far.
#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/base/config_broker.hpp"

namespace jackdaw::config_loader {

struct origin_value {
  std::string value;
  std::string origin;
};

// Known keys that were set, and what is wrong with them.
class settings {
 public:
  // Takes one setting as it was written: keeps it, warns, or notes a problem.
  void add(const config_setting& setting, bool unknown_is_error);
  // After the last add(): unknown keys give warnings or, with jackdaw.config.strict, problems.
  void settle_unknown();
  // Sets a key that isn't in the configuration.
  void fill_in(std::string_view key, std::string value);

  bool has(std::string_view key) const { return values_.find(key) != values_.end(); }
  // The value, parsed: what was set, or the default.
  config_value get(std::string_view key) const;
  std::int64_t integer(std::string_view key) const { return get(key).integer(); }
  // Empty for null.
  std::string text(std::string_view key) const;
  config_list list(std::string_view key) const;
  // The beginning of a message: where the key was set, or that its value is the default.
  std::string origin(std::string_view key) const;

  // "server.properties:7: Invalid configuration listeners=...: what is wrong"
  void problem(std::string_view key, std::string_view what);
  void problem(std::string sentence) { problems_.push_back(std::move(sentence)); }
  void warn(std::string sentence) { warnings_.push_back(std::move(sentence)); }

  const std::vector<std::string>& problems() const { return problems_; }
  std::vector<std::string>& warnings() { return warnings_; }
  config_map plain() const;

 private:
  void add_known(const config_key& key, const config_setting& setting);
  void add_unknown(const config_setting& setting, bool unknown_is_error);

  std::map<std::string, origin_value, std::less<>> values_;
  std::vector<std::string> problems_;
  std::vector<std::string> warnings_;
  std::vector<std::string> unknown_;  // a sentence for each key that settle_unknown() decides on
};

// False for a file that exists but cannot be read.
inline bool is_missing(const std::string& path, read_file_function read_file) {
  const auto text = read_file(path);
  return !text && text.error().code == errc::not_found;
}

// listeners, advertised.listeners, the protocol map, and which listeners are for controllers and between brokers.
void read_listeners(settings& from, broker_config& to);
// In lower case: this node's own listeners, and those of other nodes that it connects to.
std::set<std::string, std::less<>> listener_names(const settings& from, const broker_config& config);
// Once `config` is complete: fails startup for each key that is a near miss of a known one.
void reject_misspelled_keys(settings& from, const std::vector<config_setting>& given, const broker_config& config);
// After read_listeners: keys that are written for a listener, and not read there.
void warn_of_unread_keys(settings& from, const broker_config& config);
// Rejects a new node that is configured as one of several brokers of a ZooKeeper cluster.
void check_zookeeper_settings(settings& from, const std::vector<config_setting>& given, const broker_config& config,
                              read_file_function read_file);
// http://HOST:PORT and https://HOST:PORT, all under one `name`.
std::vector<listener_config> read_http_listeners(settings& from, std::string_view key, const std::string& name);

}  // namespace jackdaw::config_loader
