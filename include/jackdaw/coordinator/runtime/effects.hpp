// What the coordinator's runtime takes and returns, whatever the kind of a group.
#pragma once

#include <boost/container/small_vector.hpp>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "jackdaw/base/config.hpp"
#include "jackdaw/coordinator/classic/classic_messages.hpp"
#include "jackdaw/coordinator/consumer/consumer_messages.hpp"
#include "jackdaw/coordinator/group_history.hpp"
#include "jackdaw/coordinator/group_messages.hpp"
#include "jackdaw/coordinator/runtime/newest_groups.hpp"
#include "jackdaw/coordinator/share/share_messages.hpp"
#include "jackdaw/coordinator/streams/streams_messages.hpp"
#include "jackdaw/coordinator/transactions/transaction_messages.hpp"
#include "jackdaw/metadata/image.hpp"
#include "jackdaw/metadata/records.hpp"

namespace jackdaw::coordinator {

// The answer to commits and removals: one error for the whole request, or one for each of its items, in their order.
struct rows_answer {
  protocol::error_code error = protocol::error_code::none;
  std::vector<protocol::error_code> rows;
};

using answer = std::variant<join_answer, sync_answer, rows_answer, producer_answer, consumer_answer, streams_answer,
                            share_answer, share_progress_answer>;
// Most calls have one answer.
using answer_list = boost::container::small_vector<std::pair<waiter, answer>, 1>;

// What a call of a group caused besides its return value.
struct group_effects {
  std::vector<std::pair<waiter, answer>> answers;
  // Records to be stored: then the runtime calls ended() with `generation`, and sends the answers in `when_stored`.
  // Without records it sends them once all records are stored that the group has in flight.
  std::vector<metadata::record> records;
  std::int32_t generation = 0;
  std::vector<std::pair<waiter, answer>> when_stored;
};

// Records for the log. The caller appends proposals in this order, and calls finished() for each with its outcome.
struct proposal {
  newest_groups::batch_id id = 0;
  metadata::record_batch records;
};

struct coordinator_effects {
  answer_list answers;
  boost::container::small_vector<proposal, 1> proposals;
  std::vector<marker_order> markers;
  std::vector<rebalance_notice> rebalances;
};

// Turns an answer into a refusal of the same request.
inline void refuse(answer& a, protocol::error_code why) {
  if (auto* join = std::get_if<join_answer>(&a)) {
    *join = refused_join(why, std::move(join->member_id));
  } else if (auto* sync = std::get_if<sync_answer>(&a)) {
    *sync = refused_sync(why);
  } else if (auto* producer = std::get_if<producer_answer>(&a)) {
    *producer = {why};
  } else if (auto* member = std::get_if<consumer_answer>(&a)) {
    *member = {why};
  } else if (auto* streams = std::get_if<streams_answer>(&a)) {
    *streams = refused_heartbeat(why);
  } else if (auto* share = std::get_if<share_answer>(&a)) {
    *share = {why};
  } else if (auto* progress = std::get_if<share_progress_answer>(&a)) {
    *progress = {why};
  } else {
    std::get<rows_answer>(a).error = why;
  }
}

struct group_settings {
  std::int32_t initial_rebalance_delay_ms = 3000;
  std::int32_t max_size = 2147483647;
};

// Intervals that aren't configured are chosen by the load.
struct consumer_settings {
  bool is_on = true;
  std::int32_t session_timeout_ms = 45'000;
  std::int32_t session_timeout_min_ms = 45'000;  // bounds for a group's own setting; so below
  std::int32_t session_timeout_max_ms = 60'000;
  std::optional<std::int32_t> heartbeat_interval_ms{};
  std::int32_t heartbeat_interval_min_ms = 5000;
  std::int32_t heartbeat_interval_max_ms = 15'000;
  std::optional<std::int32_t> assignment_interval_ms{};
  std::int32_t max_size = 2147483647;
  std::vector<std::string> assignors{"uniform", "range"};  // the first one unless members ask for another
  bool may_upgrade = true;                                 // classic groups, when a member of this protocol joins
  bool may_downgrade = true;                               // back, when the last one leaves
};

struct coordinator_settings {
  group_settings classic;
  consumer_settings consumer{};
  transaction_settings transactions;
  std::int32_t session_timeout_min_ms = 6000;
  std::int32_t session_timeout_max_ms = 1800000;
  std::int32_t offset_metadata_max_bytes = 4096;
  bool has_acls = false;  // members may not see all topics
  // The most bytes of a generation's subscriptions and assignments together: a larger one can't be stored.
  std::size_t generation_bytes_max = 16 << 20;
  std::int64_t offsets_retention_ms = 7LL * 24 * 3600 * 1000;
  std::int64_t expiry_interval_ms = 600'000;  // between two looks for offsets that have expired
  // The most memory for the members and offsets of all groups. With more, new members and offsets are refused by an
  // error that clients retry.
  std::size_t memory_max_bytes = std::size_t{1} << 30;
  // A group or transaction whose state breaks an invariant is set aside (group_runtime::contain); if false, it ends the
  // process, as tests want it.
  bool sets_broken_aside = false;
  // What the brokers' files say (broker_settings.hpp); outlives the coordinator. Null: nothing.
  const config_map* broker_configs = nullptr;
};

// What groups that the coordinator assigns need besides their own state.
struct surroundings {
  coordinator_settings settings;
  metadata::image_ptr image = metadata::image::empty();  // the newest committed one; never null
  std::uint64_t topics_version = 0;                      // rises when topics come, go or grow
  std::size_t members = 0;                               // that are told how often to send heartbeats
};

}  // namespace jackdaw::coordinator
