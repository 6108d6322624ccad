// Brings one partition's remote log from a snapshot up to date with the bucket.
#pragma once

#include <span>

#include "jackdaw/restore/survey.hpp"
#include "jackdaw/tier/keys.hpp"

namespace jackdaw::restore {

// `listed` has the partition's objects under all roots, sorted by key.
result<restore_point> find_restore_point(tier::object_store& store, const tier::log_location& where,
                                         const metadata::remote_log& known, std::span<const tier::object_info> listed);

}  // namespace jackdaw::restore
