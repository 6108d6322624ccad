// After this process stood still (SIGSTOP, a paused container, a suspended machine), or while this node may be cut off
// from the others (peer_silence.hpp), other brokers may lead its partitions. Until it knows what was committed
// meanwhile it would answer clients by an old state: an idempotent producer could hear OUT_OF_ORDER_SEQUENCE_NUMBER,
// and a record could be acknowledged (acks=1) that the new leader never gets. So the shards hold requests of clients
// until this is over:
//
//   begin --the active controller says how far the metadata log is committed--> every shard has that state --> over
//   begin, and this node leads the quorum --an entry is committed--> over
//   begin --no active controller answers for some seconds--> over: clients do better with an older state than with none
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "context/shard_context.hpp"
#include "jackdaw/base/result.hpp"
#include "quorum.hpp"

namespace jackdaw::broker {

// Shard 0's thread only.
class pause_recovery {
 public:
  using when_published_function = unique_function<void(raft_index index, unique_function<void()> done)>;

  // Proposes an entry; `done` runs when every shard has the state as of it.
  using confirm_function = unique_function<void(unique_function<void(result<void>)> done)>;

  // `when_published` as cluster_member's. All outlive this.
  pause_recovery(shard_context& control_shard, const quorum& q, when_published_function when_published,
                 confirm_function confirm)
      : shard_(control_shard), quorum_(q), when_published_(std::move(when_published)), confirm_(std::move(confirm)) {}
  pause_recovery(const pause_recovery&) = delete;
  pause_recovery& operator=(const pause_recovery&) = delete;
  ~pause_recovery() { shard_.timers.cancel(again_); }

  // `why`: what has happened to this node.
  void begin(std::string why);
  // Calls `done` at once, unless this node still has to catch up after a pause.
  void when_over(unique_function<void()> done);
  // The last time no controller answered, and clients are served by what this node knew before.
  bool was_in_vain() const noexcept { return is_over_ && was_in_vain_; }

 private:
  void ask();
  void ask(const peer_address& leader);
  void committed_up_to(raft_index index);
  void end();

  shard_context& shard_;
  const quorum& quorum_;
  when_published_function when_published_;
  confirm_function confirm_;
  std::vector<unique_function<void()>> waiting_;
  std::uint64_t number_ = 0;  // of the pause: answers to questions of an earlier one don't count
  bool is_over_ = true;
  bool was_in_vain_ = false;
  time_point began_{};
  std::string why_;
  timer_queue::handle again_{};
  std::shared_ptr<char> alive_ = std::make_shared<char>();  // for answers that come when this is gone
};

}  // namespace jackdaw::broker
