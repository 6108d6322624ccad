// Takes the place of src/broker/node/features.cpp in programs that link only the core.
#include "node/features.hpp"

std::span<const jackdaw::broker::feature_definition* const> jackdaw::broker::linked_features() noexcept { return {}; }
