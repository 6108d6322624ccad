// The one migration of the cluster metadata. It turns an old, imported or restored cluster into a current one, so that
// no other decision has to check a feature level.
#pragma once

#include <string_view>
#include <vector>

#include "jackdaw/metadata/image.hpp"

namespace jackdaw::controller {

// The records that must precede any other decision, in one entry. Empty if the cluster is current or does not exist
// yet. `session_key` is stored if the cluster has none. Release 0.5.0 accepts all of these records. A
// config_changed record, which turns the default backups off, comes first.
std::vector<metadata::record> upgrade_metadata(const metadata::image& image, std::string_view session_key);

}  // namespace jackdaw::controller
