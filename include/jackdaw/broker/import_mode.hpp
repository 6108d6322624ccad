// The broker's part in the first start after a Kafka import (jackdaw/migration/import_session.hpp).
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/log/disk.hpp"
#include "jackdaw/metadata/image.hpp"
#include "jackdaw/migration/staged_log.hpp"

namespace jackdaw::broker {

// A node in this mode opens no metadata log. It authenticates its peers and serves only ImportMetadata.
struct import_mode {
  metadata::image_ptr image;                                 // supplies users and ACLs
  std::function<std::vector<std::byte>(bytes_view)> handle;  // request payload to response payload; called on workers
};

// The metadata log of the data directory `directory`. `d` outlives it.
std::unique_ptr<migration::staged_log> open_staged_log(log::disk& d, const std::string& directory);

// The ssl.* settings of this broker that `image` overrides.
config_map dynamic_tls_settings(const metadata::image& image, const broker_config& config);

}  // namespace jackdaw::broker
