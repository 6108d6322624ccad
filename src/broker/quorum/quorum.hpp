// Drives this node's part in the metadata quorum: raft with its log on the disk, its messages, its snapshots. The
// listener gets all that the cluster's state is made of: committed entries, the leader, installed snapshots.
//
//   propose ---> raft ---> write, sync (quorum.cpp) ---> committed ---> listener
//   peers <----> raft      a full or failing disk: quorum_disk.cpp
//                raft <--> snapshots of others: snapshot_transfer.*
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "context/shard_context.hpp"
#include "jackdaw/base/say_once.hpp"
#include "jackdaw/base/unique_function.hpp"
#include "jackdaw/raft/raft_node.hpp"
#include "missing_votes.hpp"
#include "node_claims.hpp"
#include "peer_addresses.hpp"
#include "peer_routes.hpp"
#include "quorum_activity.hpp"
#include "raft_log.hpp"
#include "raft_snapshot.hpp"
#include "release_check.hpp"
#include "release_prober.hpp"
#include "snapshot_transfer.hpp"

namespace jackdaw::broker {

struct voter_change {
  enum class kind : std::uint8_t { add, remove, update };
  kind what = kind::add;
  raft::voter voter;  // of a voter to be removed only the id and the directory count
};

// Shard 0's thread only.
class quorum {
 public:
  // Called on shard 0's thread, by pump() and when a worker's job has ended.
  class listener {
   public:
    // Raft is about to be asked for work: entries that are proposed in this call go along.
    virtual void before_work() = 0;
    // This node is about to hand over the lead: entries that aren't proposed in this call have to wait for the next
    // leader.
    virtual void before_handover() = 0;
    // Role, term or leader changed since the last call; called before the next committed entries.
    virtual void on_leadership(const raft::leadership& now) = 0;
    // The next committed entries, in order. An error: they can't be applied, and the node fails.
    virtual result<void> on_committed(const std::vector<raft::entry>& entries) = 0;
    // A snapshot of another node replaces the state, whatever was committed before.
    virtual void on_installed(loaded_snapshot snapshot) = 0;
    // A sync has ended well that took so long. The entries that it commits are handed out afterwards.
    virtual void on_synced(duration took) = 0;

   protected:
    ~listener() = default;
  };

  // Both outlive this.
  quorum(shard_context& control_shard, listener& out)
      : shard_(control_shard), out_(out), peers_(control_shard), transfer_(control_shard, *this) {}

  // Restores what the disk holds, which is the state that the first committed entries come on top of. No callback comes
  // before begin().
  result<loaded_snapshot> open();
  void begin() {
    look_for_voters();
    pump();
  }

  // Proposes one entry. It is committed when on_committed shows one at this position. errc::not_leader: this node
  // doesn't lead.
  result<raft::log_position> propose(raft::payload_ptr payload);

  // Proposes another set of voters (KIP-853): errc::busy as long as another change isn't committed, or the node isn't
  // caught up; errc::already_exists, errc::not_found.
  result<raft::log_position> change_voters(const voter_change& change);

  // From the outside: a message of raft (empty: a greeting), and what the transport knows of a peer.
  void on_message(const peer_address& from, const peer_origin& origin, bytes_view message,
                  const metadata::image& committed);
  // Sends a request for the metadata log to an address at which the leader may be. The ID may be -1.
  void request_log(const peer_address& at);
  void peer_changed(broker_id id, bool is_up) {
    if (!is_up) claims_.forget(id);
    if (raft_) raft_->peer_changed(id, is_up, shard_.now.steady);
  }
  // The leader says that the node at this address has this node's id. False: that is known, or is over.
  bool id_is_taken(const std::string& by);
  void did_not_listen(duration time) { claims_.did_not_listen(time); }
  // Whether a second process with this id is being turned away.
  bool has_double(broker_id id) const { return claims_.has_double(id, shard_.now.steady); }
  const release_check& releases() const noexcept { return releases_; }
  release_prober& prober() noexcept { return prober_; }

  // As in raft_node; only while the log is open.
  time_point mark_time() noexcept { return raft_->mark_time(shard_.now.steady); }
  void request_echoes() noexcept { raft_->request_echoes(); }

  // Performs what raft wants: writes, syncs on a worker, sends, hands out what is committed.
  void pump();
  void on_wake();
  time_point wake_at() const noexcept { return raft_ ? raft_->wake_at() : time_point::max(); }

  // A leader that no majority hears goes on leading for so long.
  duration election_timeout() const { return settings().election_timeout; }
  // Asks another voter to lead. False: this node doesn't lead, or there is no other voter.
  bool hand_over();

  // Why the disk takes no entries; it is tried again every second. No entry that was written is lost by it.
  const std::optional<error>& disk_trouble() const noexcept { return disk_trouble_; }
  bool is_syncing() const noexcept { return syncing_; }
  bool is_open() const noexcept { return raft_ != nullptr && !closing_; }
  // False: this node doesn't lead, is closing, or is handing over the leadership: no new decision may begin.
  bool takes_proposals() const noexcept { return is_open() && raft_->is_leader() && !raft_->is_transferring(); }
  // Null before open() and after close().
  const raft::raft_node* raft() const noexcept { return raft_.get(); }
  const std::string& directory() const noexcept { return log_->directory(); }
  // The directory id by which this node is a voter, or isn't (KIP-853). Only once the log is open.
  const uuid& directory_id() const { return log_->directory_id(); }
  // Where a node is reached for messages of the quorum and requests to the active controller.
  std::optional<peer_address> address_of(broker_id id) const {
    return raft_ ? peers_.find(id, raft_->voters()) : std::nullopt;
  }
  // As in raft_log; once the log is open.
  std::optional<timestamp_ms> newest_entry_time() { return log_->newest_entry_time(); }
  // As peer_addresses::find_broker.
  std::optional<peer_address> find_broker(const metadata::broker_registered& b) const { return peers_.find_broker(b); }
  // An empty message from this node. Only while the log is open.
  protocol::peer_message message_to(broker_id id) const;
  void send(const protocol::peer_message& m);
  peer_routes& routes() noexcept { return routes_; }
  // The size of the entries since the last snapshot_begins().
  std::uint64_t bytes_since_snapshot() const noexcept { return bytes_since_snapshot_; }
  quorum_activity& activity() noexcept { return activity_; }
  void snapshot_begins() noexcept { bytes_since_snapshot_ = 0; }
  // A durable snapshot of the state after this entry is there: the entries before it may go. Those before
  // `first_retainable` go even if other nodes need them.
  void snapshot_taken(raft_index last, raft_index first_retainable);

  // Waits for syncs in flight, then closes shard_context::quorum_scope and the log. `done` gets whether that succeeded.
  void close(unique_function<void(bool)> done);

 private:
  friend class quorum_recovery;
  friend class snapshot_transfer;

  raft::raft_config settings() const;
  // `is_stranger`: the node to be answered hasn't authenticated itself to this one, which only passes its message on.
  std::vector<std::byte> to_frame(const raft::message& m, const peer_address& reply_to, bool is_stranger = false) const;
  const peer_address& own_address_for(broker_id id) const { return peers_.own_for(id, raft_->voters()); }
  void pass_on(const peer_address& from, const peer_origin& origin, raft::message m);
  void look_for_voters();
  node_claims::verdict judge_sender(const peer_address& from, const peer_origin& origin, const uuid& disk);
  bool accepts_release(const peer_address& from, const release_check::sender& sender, const raft::message* m);
  void tell_double(const peer_address& from, const peer_origin& origin);
  void tell_of_stranger(broker_id leader);
  void ask_everybody(raft::message m);
  raft_log::open_options log_options(raft::voter_set first) const;
  void perform(raft::ready r);
  void send(const raft::message& m);
  void hand_out(const raft::ready& r);
  void drop_before(raft_index first);
  void installed(loaded_snapshot snapshot);
  // quorum_disk.cpp
  result<void> go_on_after_loss(const raft_log::restored& found);
  void write(const raft::ready* r);
  void begin_sync();
  void sync_ended(std::uint64_t id, const raft_log::sync_job& job, const result<void>& outcome);
  void on_disk_trouble(const error& why);
  void hand_over_if_hung();
  void retry();
  task<> repair();
  void begin_truncation();
  void truncation_ended(const result<void>& outcome);
  void go_on_closing();
  // The node ends: it doesn't know what is durable, or can't apply committed entries.
  void fail(const error& why);

  shard_context& shard_;
  listener& out_;
  peer_addresses peers_;
  peer_routes routes_{shard_};
  snapshot_transfer transfer_;
  std::unique_ptr<raft_log> log_;
  std::unique_ptr<raft::raft_node> raft_;
  std::uint64_t persist_taken_ = 0;   // the last persist_id that raft gave out,
  std::uint64_t persist_wanted_ = 0;  // that was written whole,
  std::uint64_t persist_done_ = 0;    // and that is on the disk
  bool syncing_ = false;              // or repairing, or truncating
  raft_index applied_;                // the last entry that the listener has received
  bool is_pumping_ = false;
  bool has_failed_ = false;
  time_point sync_began_{};
  raft_index sync_covers_;  // the end of the log at that time
  std::optional<error> disk_trouble_;
  timer retry_timer_{shard_.timers, shard_.quorum_scope};
  timer search_timer_{shard_.timers, shard_.quorum_scope};
  say_once strangers_;  // nodes that lead another log
  say_once unreadable_messages_;
  node_claims claims_;
  release_check releases_;
  release_prober prober_{shard_, peers_};
  bool knows_id_is_taken_ = false;
  missing_votes missing_;
  std::size_t next_server_ = 0;  // of controller.quorum.bootstrap.servers
  std::uint64_t bytes_since_snapshot_ = 0;
  unique_function<void(bool)> closing_;
  quorum_activity activity_;
  task_scope tasks_{shard_.quorum_scope};
};

}  // namespace jackdaw::broker
