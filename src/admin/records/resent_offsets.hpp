// Which offsets of one partition were resent to one destination. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "jackdaw/base/ids.hpp"

namespace jackdaw::admin {

// The default of offset.metadata.max.bytes.
inline constexpr std::size_t resent_metadata_bytes_max = 4096;

// Stored as a committed offset, below which everything was resent, and its metadata, which lists the later offsets.
class resent_offsets {
 public:
  struct range {
    offset low;
    offset high;  // exclusive

    bool operator==(const range&) const = default;
  };

  resent_offsets() = default;
  // Ignores the metadata of other programs. Throws if its own is corrupt.
  resent_offsets(offset committed, std::string_view metadata);

  void add(range resent);
  // The parts of `wanted` that are not known to be resent.
  std::vector<range> remainder_of(range wanted) const;
  // Some offsets in this range were resent, but their list did not fit into the metadata.
  std::optional<range> unknown() const noexcept { return unknown_; }

  offset committed() const noexcept { return committed_; }
  // Moves the oldest ranges to `unknown` until the result fits.
  std::string fit_metadata(std::size_t bytes_max = resent_metadata_bytes_max);

 private:
  std::string metadata() const;

  offset committed_{0};
  std::vector<range> ranges_;  // ascending, with gaps between them and after `committed_`
  std::optional<range> unknown_;
};

}  // namespace jackdaw::admin
