// The fetches of a shard's followers: one link to each broker that leads partitions that this shard follows, with one
// session for all of them. A leader holds back its answer until there is something to tell; a second request, which
// says what is new here meanwhile, ends that wait.
//
//   idle --something to ask--> waiting --answer--> (what it says is done) --> waiting for the next
//     ^                           |  | news here: one more request
//     '-- pause <--no answer------'
//
// follower_steps decides what a partition does with its answers.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>

#include "context/shard_context.hpp"
#include "follower_session.hpp"
#include "jackdaw/base/buffer.hpp"
#include "jackdaw/base/timer_queue.hpp"
#include "jackdaw/base/unique_function.hpp"
#include "jackdaw/metrics/recent_sum.hpp"

namespace jackdaw::broker {

// One shard's thread only.
class replica_fetcher {
 public:
  using row = protocol::fetch_response::partition_data;
  // What a leader says of a partition that is being fetched. `row` lies in a buffer of the call's own, whose bytes may
  // be changed; it is gone afterwards.
  using take_row = unique_function<void(const partition_key&, const row&)>;

  replica_fetcher(shard_context& shard, take_row take) : shard_(shard), take_(std::move(take)) {}

  void fetch(broker_id leader, const partition_key& key, const fetch_position& at);
  // Answers for the partition that are still on their way don't count.
  void leave(broker_id leader, const partition_key& key);
  // Sends the fetches that are due.
  void end_of_batch();
  void close();
  // Requests to the leader that is asked least, over the last minute; nothing if no leader is asked.
  std::optional<double> least_requests_per_second(time_point now);

 private:
  struct link {
    explicit link(broker_id id);

    broker_id leader;
    follower_session session;
    std::size_t unanswered = 0;
    std::uint64_t life = 0;  // answers of an earlier one come too late
    std::uint32_t failures = 0;
    timer_queue::handle pause{};
    timer_queue::handle patience{};  // until an answer is overdue
    metrics::recent_sum requests;
    broker_epoch epoch{};  // of this broker's registration when the session began
  };

  bool may_send(const link& l) const noexcept;
  void send(link& l);
  void answered(broker_id leader, std::uint64_t life, follower_session::request_number number,
                const result<std::shared_ptr<buffer>>& answer);
  void apply_response(link& l, follower_session::request_number number, buffer& frame);
  void begin_anew(link& l);
  void failed(link& l);
  void be_patient(link& l);

  shard_context& shard_;
  take_row take_;
  std::map<broker_id, std::unique_ptr<link>> links_;
  std::uint64_t last_life_ = 0;
  bool is_closed_ = false;
};

}  // namespace jackdaw::broker
