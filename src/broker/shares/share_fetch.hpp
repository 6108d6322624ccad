// One ShareFetch (KIP-932) from its request to its answer: hands in what it acknowledges, and asks the owners of its
// session's partitions for records, one after the other, until it has enough.
//
//   asking --records, an error, or no time to wait--> asked --acknowledgements stored--> answered
//     ^ '--nothing--> waiting --time over--> asked
//     '--there may be some---'
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "entry/request.hpp"
#include "jackdaw/base/timer_queue.hpp"
#include "jackdaw/protocol/messages/share_fetch.hpp"
#include "share_acks.hpp"

namespace jackdaw::broker {

// Lives in share_groups::fetches of the connection's shard until it is answered or its connection closes.
class share_fetch {
 public:
  share_fetch(std::uint64_t id, request_ptr r) : id_(id), r_(std::move(r)) {}

  static void start(request_ptr r);
  // Takes an owner's answer to the fetch that asked, if that still exists.
  static void take_back(shard_state& shard, share_fetch_job_ptr filled, shard_id owner);
  connection_id connection() const noexcept { return r_->connection(); }
  // The number of the share session by which it acquires records; 0 before it is known.
  std::uint64_t session() const noexcept { return holder_ ? holder_->session.fetch_id : 0; }

  // There may be records where there were none, or the session has ended.
  void look_again();
  // Ends the watches at the partitions' owners.
  void stop_waiting();

 private:
  // What the answer says of a partition.
  struct row {
    protocol::error_code error = protocol::error_code::none;
    file_slice records{};
    std::vector<acquired_records> acquired{};
    bool has_acks = false;
    protocol::error_code ack_error = protocol::error_code::none;
    std::string ack_message{};
  };
  struct stop {
    shard_id owner;
    std::vector<share_fetch_item> items;
  };

  bool begin();
  protocol::error_code check() const;
  protocol::error_code open_session();
  void hand_in_acks();
  void plan();
  void ask(std::int64_t min_bytes);
  void ask_next();
  void on_filled(share_fetch_job_ptr filled);
  void end_round();
  void wait();
  void answer_if_done();
  void answer();
  void add_row(const partition_key& key, row& found);
  void finish_fetch();  // destroys *this
  bool wants_records() const noexcept;
  bool has_session() const;

  std::uint64_t id_;
  request_ptr r_;
  protocol::share_fetch_request request_;
  protocol::share_fetch_response answer_;
  std::vector<file_slice> slices_;  // in the order of the answer's rows
  std::string group_;
  std::shared_ptr<const share_holder> holder_;
  std::vector<partition_key> partitions_;  // in the order in which they have their turn
  std::map<partition_key, row> rows_;
  std::vector<stop> stops_;
  std::size_t next_stop_ = 0;
  std::int64_t records_left_ = 0;
  std::int64_t bytes_left_ = 0;
  std::int64_t min_bytes_ = 1;        // of this round
  std::int64_t available_bytes_ = 0;  // at the owners that had less than that
  std::vector<shard_id> watching_;
  time_point give_up_;
  time_point waits_since_;
  timer_queue::handle timer_{};
  bool is_waiting_ = false;
  bool look_again_ = false;  // records may have come while it asked
  bool is_last_round_ = false;
  bool has_asked_ = false;
  bool are_acks_in_ = false;
};

// Sends the job to the owner of its partitions; it comes back by share_fetch::take_back.
void post_share_fetch(shard_state& shard, shard_id owner, share_fetch_job_ptr job);
// Ends the watch of this fetch at `owner`.
void post_unwatch_shares(shard_state& shard, shard_id owner, std::uint64_t id);

}  // namespace jackdaw::broker
