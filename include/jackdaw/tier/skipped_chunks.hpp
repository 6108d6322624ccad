// The offsets of a remote log in which consumers have found only empty batches. A read that waits for a download starts
// again at its fetch offset, so without this, all chunks of such a run would have to be cached at the same time.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>

#include "jackdaw/base/ids.hpp"

namespace jackdaw::tier {

class skipped_chunks {
 public:
  // Remote offsets keep their content only within a generation.
  void set_generation(std::int32_t generation) noexcept {
    if (generation != generation_) first_by_end_.clear();
    generation_ = generation;
  }

  // `end` is that of a chunk, so there is at most one entry for each.
  void add(offset first, offset end) {
    if (const auto before = first_by_end_.extract(first)) first = before.mapped();
    auto& known = first_by_end_.try_emplace(end, first).first->second;
    known = std::min(known, first);
  }

  // Where a read from `from` continues, if it can skip anything.
  std::optional<offset> end_of_run(offset from) const {
    const auto run = first_by_end_.upper_bound(from);
    return run != first_by_end_.end() && run->second <= from ? std::optional(run->first) : std::nullopt;
  }

 private:
  std::int32_t generation_ = 0;
  std::map<offset, offset> first_by_end_;
};

}  // namespace jackdaw::tier
