// The segments whose last batches may be missing, and with them the markers of earlier records. It has copies of the
// segments, so that a worker can verify them.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "segment.hpp"

namespace jackdaw::log {

class unverified_ends {
 public:
  unverified_ends() = default;
  explicit unverified_ends(std::span<const segment> all) {
    for (const segment& one : all) {
      if (one.gap() != gap_state::none) segments_.emplace_back(one).release_files();
    }
  }

  struct verdict {
    result<void> outcome{};            // errc::corrupt takes precedence over a read error
    const segment* corrupt = nullptr;  // the first that has lost its last batches
  };
  verdict verify(disk& d, const std::string& directory) const {
    verdict out;
    for (const segment& one : segments_) {
      auto verified = one.check_end(d, directory);
      if (!verified && verified.error().code == errc::corrupt) return {std::move(verified), &one};
      if (out.outcome) out.outcome = std::move(verified);
    }
    return out;
  }

 private:
  std::vector<segment> segments_;
};

}  // namespace jackdaw::log
