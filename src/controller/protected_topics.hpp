// Applies deletion protection (jackdaw/base/deletion_protection.hpp) to the controller's decisions.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/controller/decision.hpp"
#include "jackdaw/metadata/image.hpp"

namespace jackdaw::controller {

verdict check_topic_deletion(const metadata::image& image, const broker_config& config, std::string_view topic);

// For a protected mirror: replaces the source's values in `followed` that would discard records with the current ones.
// The verdict reports the first of them.
verdict keep_protected_configs(const metadata::image& image, const broker_config& config, std::string_view topic,
                               config_map& followed);

// Checks the config changes of one request. Changes that are harmless alone can discard records together, such as
// removing a topic's retention and lowering the default.
class protection_guard {
 public:
  protection_guard(const metadata::image& image, const broker_config& config) : image_(image), config_(config) {}

  // `after` has all configs of a topic or broker resource. Later calls assume that an accepted change is applied.
  verdict accept(metadata::config_resource type, std::string_view name, const config_map& after);

 private:
  using resource = std::pair<metadata::config_resource, std::string>;

  const config_map& configs_after(metadata::config_resource type, std::string_view name) const;
  std::vector<std::string> brokers_with_log_configs() const;
  verdict check_topic(std::string_view topic, const std::vector<std::string>& brokers) const;
  verdict check_all_topics() const;

  const metadata::image& image_;
  const broker_config& config_;
  std::map<resource, config_map> accepted_;
};

}  // namespace jackdaw::controller
