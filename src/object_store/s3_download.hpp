// A ranged GetObject that resumes where a failed attempt stopped.
#pragma once

#include "s3_client.hpp"

namespace jackdaw::store {

// `size_bytes` must be positive.
result<void> download(s3_client& client, const std::string& key, std::uint64_t position, std::uint64_t size_bytes,
                      const tier::object_sink& sink);

}  // namespace jackdaw::store
