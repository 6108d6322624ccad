// What the checks of static settings, dynamic settings and running clusters share.
#pragma once

#include <map>
#include <optional>

#include "jackdaw/migration/settings_check.hpp"
#include "state/finding_tally.hpp"

namespace jackdaw::migration::checks {

// Also finds the row of listener.name.LISTENER[.MECHANISM].KEY. Null for an unknown key.
const config_key* row_of(config_scope scope, std::string_view key);
// Whether another value can delete records or reduce durability.
bool affects_data(std::string_view key);
bool affects_security(std::string_view key);
// Kafka's and Jackdaw's default directories differ.
bool uses_default_directory(const broker_config& config);
void append(findings& to, findings more);

// A blocker, or a warning if jackdaw.import.kafka.ignore.settings lists `key`.
finding waivable(const broker_config& config, std::string_view key, std::string code, std::string message,
                 const std::string& fix);

// The rules that apply wherever a setting is stored.
findings check_values(const broker_config& config, config_scope scope, const config_map& values);
findings check_dynamic_broker_values(const broker_config& config, const config_map& values);
std::optional<finding> check_kafka_3(std::int16_t metadata_version);
findings check_unclean_election(const config_map& values);
finding zookeeper_mode();

// Reports equal findings of many nodes or topics once.
class merged_findings {
 public:
  void add(std::string_view owner, const findings& found);
  findings summary() const;

 private:
  std::map<std::string, finding_tally> by_message_;
};

}  // namespace jackdaw::migration::checks
