// The records that a source deleted before its link copied them.
#pragma once

#include <string_view>
#include <vector>

#include "jackdaw/link/omissions.hpp"
#include "jackdaw/metadata/link_records.hpp"

namespace jackdaw::link {

// One entry for the whole topic, or none if nothing was skipped.
std::vector<omission> skipped_records(std::string_view topic, const metadata::mirror_topic& mirror);

// Adds the offsets from `first` to before `end`. Those in the last range are not counted again, so a retry is safe.
metadata::mirror_skips with_skip(metadata::mirror_skips before, offset first, offset end, timestamp_ms now);

}  // namespace jackdaw::link
