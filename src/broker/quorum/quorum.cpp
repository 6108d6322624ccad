#include "quorum.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "context/node_pools.hpp"
#include "entry_limit.hpp"
#include "first_voters.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/base/initial_controllers.hpp"
#include "jackdaw/protocol/frames.hpp"
#include "jackdaw/raft/wire.hpp"

namespace jackdaw::broker {

namespace {

constexpr const char* metadata_partition = "__cluster_metadata-0";
// Shorter timeouts would end before a busy machine has answered.
constexpr std::int32_t election_timeout_ms_min = 50;
constexpr std::int32_t candidate_timeout_ms_min = 10;
constexpr std::int64_t entry_bytes_usual = 2'000;

// A snapshot frees only whole segments, so one that spans many snapshots would keep entries that are no longer needed.
std::int32_t metadata_segment_bytes(const broker_config& config) {
  constexpr std::int64_t segment_bytes_min = 8 << 20;
  const auto interval = std::max(config.metadata_log_max_record_bytes_between_snapshots, segment_bytes_min);
  return static_cast<std::int32_t>(std::min<std::int64_t>(interval, config.metadata_log_segment_bytes));
}

// Only appends carry the leader's time, so its predecessor's clock must be dropped.
void follow_leadership(leader_clock& clock, const raft::leadership& now) {
  if (now.leader == broker_id{} || now.term == clock.term()) return;
  clock = {};
  if (now.role == raft::node_role::leader) clock.on_message(now.term, {}, {});
}

raft::payload_ptr reduce_to_partial_copy(const raft::payload_ptr& payload) {
  auto rest = metadata::partial_copy_of(*payload);
  return rest ? raft::make_payload(std::move(*rest)) : payload;
}

}  // namespace

// ---- start and end

raft::raft_config quorum::settings() const {
  raft::raft_config c;
  c.self = shard_.node_id();
  c.directory = log_->directory_id();
  const auto& config = shard_.config();
  c.reduce = reduce_to_partial_copy;
  c.accepts_partial_copy = !config.is_controller;
  // Only a leader reads applied entries again.
  if (!config.is_controller) c.cache_bytes_max = 64 << 10;
  const auto at_least = [](std::int32_t ms, std::int32_t least_ms) { return duration_of_ms(std::max(ms, least_ms)); };
  if (config.controller_quorum_fetch_timeout_ms) {
    c.election_timeout = at_least(*config.controller_quorum_fetch_timeout_ms, election_timeout_ms_min);
    c.heartbeat_interval = std::min(c.heartbeat_interval, c.election_timeout / 5);
  }
  if (config.controller_quorum_election_timeout_ms) {
    c.candidate_timeout = at_least(*config.controller_quorum_election_timeout_ms, candidate_timeout_ms_min);
  }
  // Where snapshots come often, they are small, and soon cheaper than the entries before them.
  const auto entries_between = config.metadata_log_max_record_bytes_between_snapshots / entry_bytes_usual;
  c.entries_behind_snapshot = std::clamp<std::int64_t>(entries_between, 10, c.entries_behind_snapshot);
  return c;
}

raft_log::open_options quorum::log_options(raft::voter_set first) const {
  auto& storage = shard_.storage();
  const auto* found = storage.find({"__cluster_metadata", partition_id{0}});
  raft_log::open_options how;
  how.directory = storage.metadata_directory() + '/' + metadata_partition;
  how.clean = found != nullptr && found->clean;
  how.segment_bytes = metadata_segment_bytes(shard_.config());
  how.now = shard_.now.wall;
  how.first_voters = std::move(first);
  how.directory_id = storage.metadata_directory_id();
  return how;
}

result<loaded_snapshot> quorum::open() {
  JD_ASSERT(!raft_ && !log_);
  auto first = first_voters(shard_);
  if (!first) return first.error();
  raft_log::restored restored;
  auto opened = raft_log::open(shard_.disk(), log_options(std::move(*first)), restored);
  if (!opened) return opened.error();
  log_ = std::move(*opened);
  if (!restored.repaired.empty()) shard_.log(log_level::warning, "Metadata log repaired: " + restored.repaired);
  if (restored.lost) {
    if (auto goes_on = go_on_after_loss(restored); !goes_on) return goes_on.error();
  }
  const auto committed = log_->committed().load(restored.state.log.last_index());
  if (!committed) return committed.error();
  restored.state.committed = *committed;
  restored.state.hard_state.is_replaced = !log_->own_directory_id().is_zero();
  if (!restored.state.is_synced) persist_taken_ = persist_wanted_ = 1;
  loaded_snapshot state{restored.state.snapshot, std::move(restored.image), std::move(restored.parts),
                        restored.snapshot_bytes};
  if (restored.state.log.last_index() > raft_index{0}) activity_.last_data = shard_.now.steady;
  activity_.voted_for = restored.state.hard_state.voted_for;
  raft_ = std::make_unique<raft::raft_node>(settings(), std::move(restored.state), *log_,
                                            random_source(shard_.random.next()), shard_.now.steady);
  if (const auto& voters = raft_->voters().voters;
      voters.size() > 1 || !(voters.empty() || raft_->voters().contains(shard_.node_id()))) {
    std::vector<initial_controller> named;
    for (const auto& v : voters) named.push_back({v.id, {v.host, v.port}, v.directory});
    shard_.log(log_level::info, "Metadata quorum voters: " + to_string(named));
  }
  if (restored.unsynced) on_disk_trouble(*restored.unsynced);
  return state;
}

void quorum::close(unique_function<void(bool)> done) {
  if (syncing_ || transfer_.is_busy() || (!disk_trouble_ && !has_failed_ && persist_taken_ != persist_done_)) {
    JD_ASSERT(!closing_, syncing_);
    closing_ = std::move(done);
    return pump();
  }
  JD_ASSERT(!is_pumping_, persist_done_);  // pump() goes on with the log, which would be gone
  shard_.quorum_scope.close();
  bool clean = !has_failed_;
  if (log_) {
    if (auto closed = log_->close(); !closed) {
      shard_.log(log_level::error, fmt::format("Failed to close the metadata log: {}", to_string(closed.error())));
      clean = false;
    }
    raft_.reset();
    log_.reset();
  }
  done(clean);
}

void quorum::go_on_closing() {
  if (closing_ && !syncing_ && !transfer_.is_busy()) close(std::exchange(closing_, nullptr));
}

void quorum::fail(const error& why) {
  if (std::exchange(has_failed_, true)) return;
  shard_.env.fail(jackdaw::fail(why.code, "metadata log failure: " + why.detail));
}

// ---- what raft wants

result<raft::log_position> quorum::propose(raft::payload_ptr payload) {
  if (!is_open()) return jackdaw::fail(errc::closed, "the broker is shutting down");
  if (auto fits = check_entry_size(shard_, *raft_, payload->size()); !fits) return fits.error();
  return raft_->propose({std::move(payload)}, shard_.now.steady);
}

void quorum::on_message(const peer_address& from, const peer_origin& origin, bytes_view message,
                        const metadata::image& committed) {
  if (!raft_) return;
  const auto* registration = committed.find_broker(from.id);
  release_check::sender process{from.id, from.incarnation, origin.protocol_number, registration};
  // A forwarded message has the number of the forwarding node.
  if (origin.protocol_number == 0 && origin.accepts_replies) process.probe = prober_.on_message(from, registration);
  // A leader cannot join an old cluster, and would fence the brokers whose messages it dropped.
  if (process.probe == probe_result::pending && raft_->is_leader()) process.probe = probe_result::unknown;
  if (message.empty()) {
    // Brokers exchange only keepalives, so an old one is logged here. Its address is still needed.
    static_cast<void>(accepts_release(from, process, nullptr));
    return static_cast<void>(judge_sender(from, origin, {}));
  }
  activity_.received(message.size());
  auto m = raft::decode_message(message);
  if (!m) {
    // Such a message comes again and again: the log says it once.
    auto what =
        fmt::format("Failed to decode a metadata quorum message (node={}): {}", from.id.value(), to_string(m.error()));
    if (unreadable_messages_.should_say(what)) shard_.log(log_level::warning, what);
    return;
  }
  if (!accepts_release(from, process, &*m)) return;
  const auto sender = judge_sender(from, origin, raft::disk_of(*m));
  const bool asks_for_log = std::holds_alternative<raft::observe_request>(m->body);
  const bool is_doubtful = sender == node_claims::verdict::is_double || sender == node_claims::verdict::left_to_leader;
  if (is_doubtful && (!asks_for_log || raft_->is_leader())) return;
  if (asks_for_log && m->to == broker_id{}) m->to = shard_.node_id();
  if (asks_for_log && !raft_->is_leader()) return pass_on(from, origin, std::move(*m));
  raft_->step(*m, shard_.now.steady);
  // The event batch may have started before the message was sent, so this reads the clock.
  if (m->leader_time && m->from == raft_->leader() && m->term == raft_->term())
    shard_.pools().leader_clock.lock()->on_message(m->term, *m->leader_time, shard_.env.read_clock());
}

void quorum::tell_of_stranger(broker_id leader) {
  if (!strangers_.should_say(std::to_string(leader.value()))) return;
  const auto at = address_of(leader).value_or(peer_address{});
  shard_.log(
      log_level::error,
      fmt::format(
          "Rejected a quorum leader that lacks committed metadata (node={} address={}:{} local_end_offset={}). "
          "Its log does not continue this node's log: it was bootstrapped separately, restored from a copy of "
          "the data directory, or separated by a quorum recovery. Keep the data of both nodes. Run "
          "`jackdaw quorum recover` to compare the logs, and see Quorum loss in docs/operations/disaster-recovery.md",
          leader.value(), at.host, at.port, raft_->last_index().value()));
}

// ---- other voters, another leader

result<raft::log_position> quorum::change_voters(const voter_change& change) {
  if (!is_open()) return jackdaw::fail(errc::closed, "the broker is shutting down");
  const auto now = shard_.now.steady;
  const auto* known = raft_->voters().find(change.voter.id);
  const bool is_other = known != nullptr && !known->directory.is_zero() && known->directory != change.voter.directory;
  if (change.what == voter_change::kind::remove && is_other && !change.voter.directory.is_zero())
    return jackdaw::fail(errc::not_found,
                         fmt::format("voter {} has a different directory ID", change.voter.id.value()));
  switch (change.what) {
    case voter_change::kind::add: return raft_->add_voter(change.voter, now);
    case voter_change::kind::remove: return raft_->remove_voter(change.voter.id, now);
    case voter_change::kind::update: return raft_->update_voter(change.voter, now);
  }
  JD_ASSERT(false, static_cast<int>(change.what));
}

bool quorum::hand_over() {
  if (!raft_ || !raft_->is_leader()) return false;
  if (takes_proposals()) out_.before_handover();
  return raft_->transfer_leadership(broker_id{}, shard_.now.steady) && raft_->is_leader();
}

void quorum::on_wake() {
  if (!raft_ || shard_.now.steady < raft_->wake_at()) return;
  raft_->tick(shard_.now.steady);
  hand_over_if_hung();
}

// A callback may end here again, by closing for example; the outermost call does the work.
void quorum::pump() {
  if (!raft_ || has_failed_ || std::exchange(is_pumping_, true)) return;
  out_.before_work();
  while (!has_failed_ && raft_->has_ready()) perform(raft_->take());
  if (!has_failed_) begin_sync();
  if (!has_failed_) log_->committed().advance(std::min(raft_->commit_index(), raft_->durable_index()));
  is_pumping_ = false;
}

void quorum::perform(raft::ready r) {
  if (r.stranger && !r.failure) tell_of_stranger(*r.stranger);
  if (r.failure) return fail(*r.failure);
  activity_.note(r, raft_->is_leader(), shard_.now.steady);
  if (r.persist_id != 0) {
    JD_ASSERT(r.persist_id == persist_taken_ + 1, r.persist_id, persist_taken_);
    persist_taken_ = r.persist_id;
    write(&r);
    for (const auto& e : r.append) bytes_since_snapshot_ += e.size_bytes();
    // The disk works while this thread sends, applies and answers what is committed.
    begin_sync();
  }
  for (const auto& m : r.messages) send(m);
  hand_out(r);
  if (has_failed_) return;
  if (r.drop_before) drop_before(*r.drop_before);
  for (const auto& piece : r.snapshot_sends) transfer_.send(piece);
  for (auto& piece : r.snapshot_pieces) transfer_.receive(std::move(piece));
}

std::vector<std::byte> quorum::to_frame(const raft::message& m, const peer_address& reply_to, bool is_stranger) const {
  const auto payload = raft::encode(m);
  auto message = message_from(shard_.server().cluster_id, reply_to);
  message.from_id = m.from;
  message.to_id = m.to;
  message.payload = payload;
  message.is_stranger = is_stranger;
  message.accepts_replies = m.from == shard_.node_id();
  if (m.from == shard_.node_id()) message.wall_clock_ms = shard_.now.wall.value;
  return protocol::encode_sized(message, peer_message_version);
}

// A node that was away while the voters changed may hear which node leads, and not where: a controller apart from
// brokers isn't registered. The other nodes pass its question on.
void quorum::ask_everybody(raft::message m) {
  std::set<broker_id> others;
  for (const auto& v : raft_->voters().voters) others.insert(v.id);
  for (const auto& [id, b] : shard_.image->brokers()) others.insert(id);
  others.erase(shard_.node_id());
  m.to = broker_id{};
  for (const auto id : others) {
    if (const auto at = address_of(id))
      shard_.env.send_to_peer(*at, peer_lane::quorum, to_frame(m, own_address_for(id)));
  }
}

void quorum::send(const raft::message& m) {
  const auto to = address_of(m.to);
  if (!to && std::holds_alternative<raft::observe_request>(m.body)) return ask_everybody(m);
  if (!to) return;
  auto frame = to_frame(m, own_address_for(m.to));
  activity_.sent(frame.size());
  routes_.send(*to, std::move(frame));
}

protocol::peer_message quorum::message_to(broker_id id) const {
  auto m = message_from(shard_.server().cluster_id, own_address_for(id));
  m.to_id = id;
  return m;
}

void quorum::send(const protocol::peer_message& m) {
  const auto to = address_of(m.to_id);
  if (to && !to->host.empty()) routes_.send(*to, protocol::encode_sized(m, peer_message_version));
}

void quorum::hand_out(const raft::ready& r) {
  if (r.leadership) {
    follow_leadership(*shard_.pools().leader_clock.lock(), *r.leadership);
    out_.on_leadership(*r.leadership);
  }
  if (r.committed.empty()) return;
  applied_ = r.committed.back().index;
  if (auto applied = out_.on_committed(r.committed); !applied) fail(applied.error());
}

// The files of dropped entries are removed at once, since no reader needs them.
void quorum::drop_before(raft_index first) {
  log_->drop_before(first, shard_.now.wall);
  auto files = log_->take_removable(shard_.now.wall);
  if (files.empty()) return;
  shard_.env.run_on_worker(
      work_class::removal,
      [files = std::move(files), &disk = shard_.disk()] {
        for (const auto& path : files) static_cast<void>(disk.remove(path));
      },
      [] {});
}

void quorum::snapshot_taken(raft_index last, raft_index first_retainable) {
  raft_->snapshot_taken(last, first_retainable, shard_.now.steady);
  transfer_.remove_old();
  pump();
}

void quorum::installed(loaded_snapshot snapshot) {
  const auto info = snapshot.info;
  JD_ASSERT(info.position.index > raft_->commit_index(), info.position.index.value(), raft_->commit_index().value());
  JD_ASSERT(snapshot.image->position().index == info.position.index, info.position.index.value());
  raft_->snapshot_installed(info, shard_.now.steady);
  out_.on_installed(std::move(snapshot));
  pump();
}

}  // namespace jackdaw::broker
