// The only file that names the features.
#include "features.hpp"

namespace jackdaw::broker {

std::span<const feature_definition* const> linked_features() noexcept { return {}; }

}  // namespace jackdaw::broker
