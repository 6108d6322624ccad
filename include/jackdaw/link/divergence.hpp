// Whether the source still has the mirror's last records. Leader epochs normally show that. But a source's epochs can
// decrease or be missing, and the mirror then stores higher ones, so the records themselves are compared.
#pragma once

#include <optional>
#include <span>

#include "jackdaw/link/fetch_session.hpp"
#include "jackdaw/link/mirror_position.hpp"
#include "jackdaw/link/source_metadata.hpp"
#include "jackdaw/protocol/messages/fetch.hpp"

namespace jackdaw::link {

struct verified_source {
  broker_id broker;
  std::uint64_t connection = 0;
  leader_epoch epoch;
  bool operator==(const verified_source&) const = default;
};

// What a fetcher knows about the leader epochs of one source partition.
struct source_epochs {
  offset fetched_end = no_offset;  // of the last fetched batch
  leader_epoch fetched_epoch{};    // as the source sent it
  leader_epoch unknown_at_source{};
  // Where the mirror is known to continue the source's log. An error or a long pause resets it.
  std::optional<verified_source> verified_in{};
  // The source's leader epoch at the last comparison. It suffices while the source accepts LastFetchedEpoch.
  std::optional<leader_epoch> compared_in{};
  std::optional<time_point> shorter_since{};  // a leader that may be outdated has had a shorter log

  // Whether the mirror stored its last batch with a higher epoch than the source's.
  bool was_raised(const mirror_position& mirror) const noexcept {
    return mirror.log_end <= fetched_end && fetched_epoch < mirror.last_epoch;
  }
  // For LastFetchedEpoch; -1 if the source cannot validate it.
  leader_epoch last_fetched(const mirror_position& mirror, leader_epoch current) const noexcept {
    const bool is_usable = current >= mirror.last_epoch && mirror.last_epoch != unknown_at_source;
    return is_usable && !was_raised(mirror) ? mirror.last_epoch : leader_epoch{};
  }
};

// The mirror's last batch must be compared with the source's before the partition continues.
struct tail_check {
  mirror_key key;
  std::string topic;
  uuid topic_id;  // at the source
  offset mirror_end;
  leader_epoch source_epoch;
  offset diverges_at = no_offset;  // if the source reported a diverging epoch
  bool is_epoch_accepted = false;  // the source got LastFetchedEpoch, and reported no divergence
  broker_id broker{};
};

// `unknown`: retention or compaction has removed the records on one side.
enum class tail_match : std::uint8_t { same, different, unknown };

// A Fetch outside the session for the last batches. It has views into `checks`.
protocol::fetch_request tail_request(std::span<const tail_check> checks, std::int32_t max_bytes,
                                     std::int32_t partition_max_bytes);
// The source's batch for one check. It is empty if the source no longer has the offset. Nothing: fetch it again.
result<std::optional<bytes_view>> source_tail(const tail_check& check, const protocol::fetch_response& response);
// Compares the first batch of each. It may decompress them, so run it on a worker.
// `fork_epoch` is the source's first own epoch if a failback kept the mirror's batch, and otherwise -1.
result<tail_match> compare_tails(bytes_view mirror, bytes_view source, leader_epoch fork_epoch = {});

}  // namespace jackdaw::link
