// Finds the healthy leaders that a decision would replace. These leaders need a handover first, or their
// unreplicated records are lost.
#pragma once

#include <span>
#include <vector>

#include "jackdaw/metadata/image.hpp"
#include "jackdaw/metadata/records.hpp"

namespace jackdaw::controller {

struct planned_move {
  broker_id leader;
  uuid topic;
  partition_id partition;
  leader_epoch epoch;
  auto operator<=>(const planned_move&) const noexcept = default;
};

// Sorted. Includes the moves that follow when `records` start a controlled shutdown. Omits failed leaders and replicas,
// and brokers that do not support handovers.
std::vector<planned_move> planned_moves(const metadata::image& image, std::span<const metadata::record> records);
// The moves in `prepared` that are neither in `wanted` nor in progress in `image`. All lists are sorted.
std::vector<planned_move> abandoned_moves(const metadata::image& image, std::span<const planned_move> prepared,
                                          std::span<const planned_move> wanted);

}  // namespace jackdaw::controller
