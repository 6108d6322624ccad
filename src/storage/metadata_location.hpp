// Which directory has the metadata log, or is to get a new one. Pure.
#pragma once

#include <span>

#include "survey.hpp"

namespace jackdaw::storage {

// One of `all`. errc::invalid_argument if the node should have a metadata log and has none, or has two.
result<const directory_facts*> find_metadata_directory(std::span<const directory_facts> all,
                                                       const broker_config& config);

}  // namespace jackdaw::storage
