// When a source's committed offsets may be applied. An application commits an input offset after it has written the
// output, so end offsets that are read after the commit cover that output, in whichever topic it is.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "jackdaw/link/switchover.hpp"

namespace jackdaw::link {

// The source's log start and log end offsets, by topic and partition.
using offset_barrier = std::map<std::string, std::vector<source_offsets>, std::less<>>;

struct uncopied_output {
  std::string reason;
  bool needs_repair = false;  // waiting does not help
};

// Nothing once every mirror has the records below the barrier, and the outcome of their transactions.
std::optional<uncopied_output> find_uncopied_output(const metadata::image& image, const offset_barrier& barrier,
                                                    const mirror_progress& progress);

// Fills in the end offsets that were unknown, and stops waiting for records that the source has lost or deleted.
void update_barrier(offset_barrier& barrier, const offset_barrier& later);

}  // namespace jackdaw::link
