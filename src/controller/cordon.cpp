#include "jackdaw/controller/cordon.hpp"

#include "jackdaw/base/config_lookup.hpp"

namespace jackdaw::controller {

bool has_cordon(const metadata::config_map& configs) {
  return configs.contains(cordon_key) &&
         setting<config_list>(config_scope::broker, cordon_key, {.dynamic_broker = &configs}) == config_list{"*"};
}

bool is_cordoned(const metadata::image& image, broker_id id) {
  return has_cordon(image.configs(metadata::config_resource::broker, std::to_string(id.value())));
}

}  // namespace jackdaw::controller
