// Keeps a mirror's transactions apart when compaction at the source may have removed their markers.
//
// A cleaner removes a marker only after all batches of its transaction. So if the source still has one of them after
// it returned a gap, the marker was not in that gap. If it has none, the mirrored records were aborted or superseded,
// and the mirror aborts them with a marker of its own at an unused offset.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "jackdaw/protocol/record_batch.hpp"

namespace jackdaw::link {

struct open_transaction {
  producer_id producer;
  producer_epoch epoch;
  std::int32_t coordinator_epoch = -1;
  offset first;
};

class missed_markers {
 public:
  // `batches` are complete, continue the mirror at `mirror_end`, and outlive this object.
  missed_markers(bytes_view batches, offset mirror_end, offset source_start, const std::vector<open_transaction>& open);

  // Where to fetch next from the leader that returned the batches. Nothing once the search is complete.
  std::optional<offset> next_probe() const;
  // False if the records do not advance the search.
  bool on_probe(bytes_view records);

  // The rest requires a complete search.
  // The first offset of the oldest transaction that needs an abort marker.
  std::optional<offset> first_removed() const;
  // The batches with those markers. Nothing if the gaps have too few offsets before the producers' next batches.
  std::optional<std::vector<std::byte>> with_abort_markers() const;

 private:
  struct suspect {
    open_transaction transaction;
    offset next_batch{INT64_MAX};   // of its producer
    bool has_empty_marker = false;  // that batch is a marker whose record Kafka's cleaner has removed
  };

  bytes_view batches_;
  offset mirror_end_;
  offset searched_to_;
  std::vector<suspect> suspects_;  // ordered by `next_batch`
};

}  // namespace jackdaw::link
