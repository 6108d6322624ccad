// Parts of a Kafka configuration that restrict access and that Jackdaw cannot enforce. A node does not start with them,
// unless jackdaw.import.kafka.ignore.settings lists them.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/base/result.hpp"
#include "jackdaw/security/jaas.hpp"

namespace jackdaw::security {

struct unenforced_restriction {
  std::string name;  // of the setting, login module, system property or environment variable
  std::string problem;
  std::string fix;
};
using unenforced_restrictions = std::vector<unenforced_restriction>;

// Java plugins. A setting for a listener, protocol or mechanism that this node does not use restricts nothing.
unenforced_restrictions unenforced_in_settings(const broker_config& config);
// Login modules, JVM options and Strimzi's environment variables.
unenforced_restrictions unenforced_outside_settings(
    const broker_config& config, const jaas_entries& jaas,
    const std::vector<std::pair<std::string, std::string>>& environment);

bool is_loss_accepted(const broker_config& config, std::string_view name);
// The error has one line for each restriction whose loss is not accepted.
result<void> reject_unenforced(const broker_config& config, const unenforced_restrictions& found);

}  // namespace jackdaw::security
