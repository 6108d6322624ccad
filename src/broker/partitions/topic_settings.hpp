// The effective settings of topics and of this broker, out of the image and the node's configuration.
#pragma once

#include <string_view>

#include "jackdaw/base/config_lookup.hpp"
#include "jackdaw/metadata/image.hpp"

namespace jackdaw::broker {

// The layers that give a topic (or, with no name, a broker) its settings. Points into `image` and `config`.
config_layers layers_for_topic(const metadata::image& image, const broker_config& config, std::string_view topic);
config_layers layers_for_broker(const metadata::image& image, const broker_config& config);

// Whether deletion protection rejects DeleteRecords for the topic. Such a mirror ignores its source's deletions too.
bool has_protected_records(const metadata::image& image, const broker_config& config, std::string_view topic);

using jackdaw::setting;

// A broker setting as it is now on this broker.
template <class T>
T setting(const metadata::image& image, const broker_config& config, std::string_view name) {
  return setting<T>(config_scope::broker, name, layers_for_broker(image, config));
}

// A setting of `topic` as it is now on this broker.
template <class T>
T setting(const metadata::image& image, const broker_config& config, std::string_view topic, std::string_view name) {
  return setting<T>(config_scope::topic, name, layers_for_topic(image, config, topic));
}

// Whether a topic restore created the topic.
inline bool is_restored_topic(const metadata::topic& topic) noexcept {
  return topic.restored_epoch() > leader_epoch{0};
}

}  // namespace jackdaw::broker
