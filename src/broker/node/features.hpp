// The features of this program.
#pragma once

#include <span>

#include "entry/shard_feature.hpp"

namespace jackdaw::broker {

// Defined in features.cpp, which is a library of its own, so that a program can link the core with another list.
std::span<const feature_definition* const> linked_features() noexcept;

}  // namespace jackdaw::broker
