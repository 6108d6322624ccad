// One fetch, from its request to its response.
//
//   reading --enough, an error, or nothing to wait for--> responded
//   reading --too little--> waiting --cursors push rows--> responded
//   waiting --partitions are due, or max.wait.ms is over--> reading again --> responded
//   reading --nothing but records in tiered storage--> waiting, until remote.fetch.max.wait.ms is over as well
//   reading, waiting --a replica's next fetch of that session--> responded, with nothing
//   queued --the earlier fetches of a follower's window have responded--> reading
//
// A fetch reads the partitions that are due in its session. Those that it reads and does not return are due again.
#pragma once

#include <cstdint>
#include <forward_list>
#include <map>
#include <memory>
#include <vector>

#include "clients/fetch_session.hpp"
#include "entry/request.hpp"
#include "entry/shard_state.hpp"
#include "jackdaw/base/timer_queue.hpp"
#include "jackdaw/protocol/arrival_time.hpp"
#include "jackdaw/protocol/fetch_window.hpp"
#include "jackdaw/protocol/messages/fetch.hpp"
#include "partitions/requests/partition_jobs.hpp"

namespace jackdaw::broker {

using position_list = std::vector<std::pair<session_slot, fetch_target>>;

// Lives in shard_state::fetches of the connection's shard until it is answered or its connection closes.
class fetch_operation {
 public:
  fetch_operation(std::uint64_t id, request_ptr r) : id_(id), r_(std::move(r)) {}

  static void start(request_ptr r);

  // A read came back from the owner of some of the partitions.
  void on_read(read_job_ptr filled, shard_id owner);
  // Call it for a request that is no part of a window.
  static void end_windows(shard_state& shard, connection_id connection);
  // False if the fetch cannot use this pushed row.
  bool take_row(read_item& row, std::size_t expected_rows);
  // Has resume() called when the batch of events ends, so that one response has the news of all owners.
  void data_arrived(std::int64_t bytes);
  void resume();
  // The follower has sent its session's next fetch, which reads what this one waits for.
  void superseded();
  // Called after the response, or when the connection closes.
  void stop_waiting();

 private:
  void begin();
  void start_reading();
  bool open_session();
  void begin_session(bool by_id);
  void use_unlisted_session(bool by_id);
  void update_session();
  bool is_named(const fetch_session::entry& e) const { return e.rank < order_.size() && order_[e.rank] == e.slot; }
  void forget_partitions();
  void forget(fetch_session::entry& e);
  void close_cursor(const fetch_target& target);
  void follow_on();
  bool take_acknowledgement(const protocol::fetch_request::fetch_topic& topic, const fetch_target& target);
  void send_acknowledgements();
  template <class F>
  void send_to_owners(position_list& positions, F apply);
  void enter_window();
  void take_turn();
  void leave_window();
  bool streams(const read_item& item) const { return is_windowed_ && item.can_stream && item.records.size != 0; }
  read_terms terms() const;
  bool wants_to_wait() const { return request_.max_wait_ms > 0 && request_.min_bytes > 0; }
  bool is_replica() const;
  bool is_jackdaw_client() const;
  bool is_consumer() const;  // neither a follower nor a replica comparison
  bool may_read(std::string_view topic) const;
  protocol::error_code why_not_read(fetch_session::entry& e);
  void collect_targets();
  bool can_use_pushed_rows();
  void give_back();
  void settle();
  void read_again(bool may_wait = false);
  void read(bool may_wait);
  void next_pass();
  void end_reads();
  void read_for_follower();
  void arm_read_deadline();
  void watch_for_stalled_owners();
  void abandon_reads();
  void note(const read_item& item);
  void round_done();
  void adjust_out_of_range(read_item& item) const;
  bool extend_wait_for_store();
  void report_remote_misses();
  bool must_answer_now() const;
  bool has_enough_arrived() const;
  void wait();
  void wait_until(time_point end);
  bool lingers();
  void end_wait();
  void limit_by_quota();
  void trim();
  void add_empty_batches(std::int64_t left);
  bool is_over_quota();
  void answer_throttled();
  void charge_answer();
  void answer();
  void answer_error(protocol::error_code code);
  static bool is_news(const read_item& item, const fetch_session::entry& sent);
  void add_rows();
  protocol::fetch_response::partition_data& add_row(const fetch_session::entry& e);
  void add_row(const fetch_session::entry& e, read_item& item);
  bool sends_removal_mark(const read_item& item) const;
  void finish_fetch();  // destroys *this

  std::uint64_t id_;
  request_ptr r_;
  std::uint32_t truncate_at_ = UINT32_MAX;  // for an oversized first batch
  protocol::fetch_request request_;
  read_terms terms_;
  protocol::fetch_response answer_;
  std::vector<file_slice> slices_;                                   // in the order of the answer's rows
  std::forward_list<protocol::removal_mark::encoded> marks_;         // the response has views of them
  std::forward_list<protocol::encoded_arrival_time> arrival_times_;  // the same
  std::vector<std::byte> positions_;                                 // the same
  protocol::window_status::encoded window_status_{};                 // the same
  position_list acknowledgements_;                                   // not yet sent to their owners
  std::uint32_t request_number_ = 0;                                 // in its session
  bool is_windowed_ = false;
  bool is_queued_ = false;  // in a window
  bool starts_after_news_ = false;
  bool moves_partitions_ = false;  // the request does more than acknowledge
  std::shared_ptr<fetch_session> session_;
  bool incremental_ = false;                          // the answer names only what changed
  bool is_session_kept_ = true;                       // otherwise it ends with this fetch
  std::vector<session_slot> order_;                   // of a full request
  const fetch_session::topic* last_topic_ = nullptr;  // of the response
  std::vector<read_item> items_;
  std::vector<shard_id> reading_;  // shards whose read is in flight
  timer_queue::handle timer_;      // ends the wait, or a follower's reads
  time_point deadline_;
  int passes_ = 0;  // of the current read (fetch_plan.hpp)
  bool has_sole_owner_ = false;
  std::int64_t available_bytes_ = 0;  // found by the last read
  std::int64_t arrived_bytes_ = 0;    // since that read
  std::int32_t min_bytes_ = 0;        // the fetch waits for so many
  bool is_urgent_ = false;            // an owner found something that the client must act on
  duration try_again_after_{};        // a throttled partition may give more then; 0: none is throttled
  bool has_remote_miss_ = false;      // in the last read
  bool waits_for_store_ = false;      // `deadline_` was extended
  bool was_metadata_stale_ = false;   // possibly, when the last read began
  bool has_read_ = false;
  bool may_wait_ = false;
  bool waiting_ = false;
  bool is_woken_ = false;
  time_point waits_since_;
  bool is_superseded_ = false;
};

// Empties the list, and calls `apply(owner's shard_state, slot, target)` for each position.
template <class F>
void fetch_operation::send_to_owners(position_list& positions, F apply) {
  auto& shard = r_->home();
  std::map<shard_id, position_list> remote;
  for (const auto& [slot, target] : std::exchange(positions, {})) {
    const auto owner = shard.owner_of(target.topic_id, target.partition);
    owner == shard.id() ? apply(shard, slot, target) : void(remote[owner].emplace_back(slot, target));
  }
  for (auto& entry : remote) {
    shard.env.post(entry.first, [apply, all = std::move(entry.second)](broker::shard& s) {
      for (const auto& [slot, target] : all) apply(s.state(), slot, target);
    });
  }
}

// Null if it has completed.
fetch_operation* find_fetch(shard_state& shard, std::uint64_t id);
// For the session or the share fetch with that number.
void take_cursor_news(shard_state& shard, std::uint64_t number, cursor_news& news);
// False if no fetch was woken.
bool resume_fetches(shard_state& shard);
void post_close_cursors(shard_state& shard, shard_id owner, fetch_key reader);

}  // namespace jackdaw::broker
