#include "cluster_member.hpp"

#include <fmt/format.h>

#include "cluster_seeder.hpp"
#include "context/waits.hpp"
#include "first_users.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/base/large_allocations.hpp"
#include "quorum_recovery.hpp"

namespace jackdaw::broker {
namespace {

// A restarted broker contacts only the active controller. Any other one would fence it after a controller failover.
void note_restarts(peer_liveness& liveness, const metadata::image& before, const metadata::image& after) {
  for (const broker_id id : std::set(liveness.down())) {
    const auto* was = before.find_broker(id);
    const auto* is = after.find_broker(id);
    if (is != nullptr && (was == nullptr || was->epoch != is->epoch)) liveness.mark_alive(id);
  }
}

}  // namespace

cluster_member::cluster_member(shard_context& control_shard, cluster_state::publish_function publish,
                               moved_function moved, active_coordinator::marker_function markers,
                               peer_liveness::shard_functions shards)
    : shard_(control_shard),
      publication_(control_shard, std::move(publish)),
      state_([this](auto change, auto applied) { publication_.publish(state_, std::move(change), std::move(applied)); },
             [this](const metadata::image_ptr& image) { published(image); },
             [this](const auto& before, const auto& topic) { publication_.note_deletion(before, topic); }),
      quorum_(control_shard, *this),
      liveness_(control_shard, quorum_, state_, lifecycle_, pause_, roles_, std::move(shards)),
      snapshots_(control_shard, quorum_, state_),
      lifecycle_(control_shard, quorum_, registrar_, [this] { return liveness_.is_quorum_down(); }),
      voter_registration_(control_shard, quorum_),
      pause_(
          control_shard, quorum_,
          [this](raft_index index, unique_function<void()> done) { when_published(index, std::move(done)); },
          [this](auto done) { confirm_lead(std::move(done)); }),
      schema_reader_(control_shard, state_, nullptr),
      schema_checker_(control_shard, state_, nullptr),
      moved_(std::move(moved)),
      markers_(std::move(markers)) {
  shard_.find_quorum_leader = [this]() -> std::optional<peer_address> {
    if (raft() == nullptr || raft()->leader() == broker_id{} || raft()->leader() == shard_.node_id())
      return std::nullopt;
    return address_of(raft()->leader());
  };
}

void cluster_member::start(unique_function<void(result<void>)> ready) {
  auto restored = quorum_.open();
  if (!restored) return ready(restored.error());
  snapshots_.found(restored->size_bytes);
  clock_.begin(quorum_.newest_entry_time(), shard_.now);
  auto users = records_of_first_users(shard_);
  if (!users) return ready(users.error());
  first_users_ = std::move(*users);
  if (auto valid = records_of_initial_credential(shard_.config(), shard_.random); !valid) return ready(valid.error());
  const bool is_broker = shard_.config().is_broker;
  if (is_broker) lifecycle_.start(std::exchange(ready, nullptr));
  state_.restore(std::move(restored->image), std::move(restored->parts));
  report_broken_records();
  drop_omitted_state();
  recorder_.start({quorum_.raft()->last_index(), quorum_.raft()->term()});
  // Without a quorum no entry may follow the snapshot, but its users and ACLs are needed to recover one.
  if (const auto index = committed()->position().index; index > raft_index{0} && index == raft()->commit_index())
    state_.publish_restored();
  quorum_.begin();
  liveness_.silence().begin();
  if (needs_seed(shard_, *committed())) tasks_.spawn(seed_cluster(shard_, &quorum_, &state_, first_users_));
  if (is_broker) return;
  // A node that is only a controller has no clients that would have to wait until it knows the state.
  if (ready) ready({});
}

void cluster_member::close(unique_function<void(bool)> done) {
  quorum_.close([this, done = std::move(done)](bool clean) mutable {
    give_up_roles(fail(errc::closed, "the broker is shutting down"));
    recorder_.flush();
    done(clean);
  });
}

// ---- deciding

void cluster_member::submit(decide_function decide, unique_function<void(result<void>)> done,
                            const events::origin& from) {
  if (!roles_) return done(fail(errc::not_leader, "this node is not the active controller"));
  roles_->submit(std::move(decide), std::move(done), from);
}

void cluster_member::submit_planned(decide_function decide, unique_function<void(result<void>)> done,
                                    const events::origin& from) {
  if (!roles_) return done(fail(errc::not_leader, "this node is not the active controller"));
  roles_->submit_planned(std::move(decide), std::move(done), from);
}

void cluster_member::change_voters(const voter_change& change, unique_function<void(result<void>)> done,
                                   const events::origin& from) {
  if (!roles_) return done(fail(errc::not_leader, "this node is not the active controller"));
  const auto proposed = quorum_.change_voters(change);
  if (!proposed) return done(proposed.error());
  if (change.what != voter_change::kind::update) {
    // In the next entry, which can only be committed if the change is.
    using enum events::event_type;
    events::event changed(change.what == voter_change::kind::add ? voter_added : voter_removed);
    roles_->outbox.add(changed.with("voter", change.voter.id.value()).with(from));
    roles_->outbox.flush();
  }
  roles_->controller.wait_for(proposed->index, [done = std::move(done)](result<void> outcome) mutable {
    if (!outcome && outcome.error().code == errc::not_leader) {
      outcome = fail(errc::timed_out,
                     "the active controller changed before the voter change was committed; check the current voters "
                     "and retry if needed");
    }
    done(std::move(outcome));
  });
}

void cluster_member::end_coordinating() {
  if (roles_) const auto gone = std::move(roles_->coordinator);
}

void cluster_member::take_up_roles() {
  JD_ASSERT(!roles_ && quorum_.raft()->is_leader());
  compare_clocks();
  roles_ = std::make_unique<controller_roles>(shard_, quorum_, state_, clock_, quorum_.raft()->term(), liveness_.down(),
                                              liveness_.stopping(), markers_);
  roles_->coordinator->report_sessions(quorum_, roles_->outbox, sessions_.inherit(shard_.now.steady));
  quorum_recovery(*this).skip_lost_ids();
  // Any decision upgrades the metadata first, but an idle cluster would make none.
  roles_->submit([](const metadata::image&, random_source&) { return std::vector<metadata::record>(); },
                 [](const result<void>&) {});
  // The last coordinator may have ended before it removed the offsets of deleted topics.
  roles_->coordinator->cluster_changed(state_.committed(), topics_effect::deleted);
  for (const broker_id id : liveness_.silence().just_silent()) roles_->watch.leave_out(id);
  lifecycle_.controller_is(shard_.node_id());
  announce_controller();
  voter_registration_.leader_changed();
}

// A caller that hears of the end may ask again at once, and must find no roles then.
void cluster_member::give_up_roles(const error& why) {
  const auto gone = std::move(roles_);
  if (!gone) return;
  gone->coordinator.reset();
  // What is committed is done, though not every shard has it yet.
  if (why.code == errc::not_leader) {
    for (auto& s : gone->controller.take_committed())
      when_published(s.index, [done = std::move(s.done)]() mutable { done({}); });
  }
  gone->controller.abandon(why);
  gone->appends.abandon(why);
  gone->checks.abandon(why);
  announce_controller();
}

void cluster_member::announce_controller() {
  const auto* raft = quorum_.raft();
  controller_location at;
  if (raft != nullptr) at.id = raft->leader();
  at.is_here = roles_ != nullptr;
  if (at.id != broker_id{} && at.id != shard_.node_id()) at.elsewhere = quorum_.address_of(at.id);
  if (at == announced_controller_) return;
  // Shards trust their metadata while they know a controller, so requests must be held before they learn of it.
  if (at.elsewhere && pause_.was_in_vain()) liveness_.cut_off(false);
  announced_controller_ = at;
  moved_(announced_controller_);
}

// ---- what comes out of the quorum

void cluster_member::before_work() {
  if (roles_) roles_->checks.complete_confirmed();
  if (roles_) roles_->appends.before_work();
}

void cluster_member::before_handover() {
  if (roles_) roles_->appends.propose_waiting();
}

void cluster_member::on_leadership(const raft::leadership& now) {
  const bool leads = now.role == raft::node_role::leader;
  // This node may have been deposed and elected again in one go: decisions in flight may be lost.
  if (roles_ && (!leads || now.term != roles_->term))
    give_up_roles(fail(errc::not_leader, "another node became the active controller"));
  if (!leads) {
    lifecycle_.controller_is(now.leader);
    voter_registration_.leader_changed();
    if (on_lead_lost_) (*on_lead_lost_)(true);
  }
  announce_controller();
}

result<void> cluster_member::on_committed(const std::vector<raft::entry>& entries) {
  JD_ASSERT(!entries.empty());
  JD_ASSERT(entries.front().index == state_.committed()->position().index + 1, entries.front().index.value(),
            state_.committed()->position().index.value());
  drop_omitted_state();
  std::vector<cluster_state::committed_entry> committed;
  committed.reserve(entries.size());
  for (const auto& e : entries) {
    cluster_state::committed_entry c{{e.index, e.term}, nullptr, {}};
    if (roles_) c.records = roles_->appends.find(e.position());
    if (c.records == nullptr && e.kind == raft::entry_kind::data) c.bytes = e.bytes();
    committed.push_back(c);
    sessions_.on_committed(e.term, c.bytes);
    if (e.kind == raft::entry_kind::data) recorder_.on_committed(c.position, e.bytes(), quorum_.raft()->is_leader());
    if (e.kind == raft::entry_kind::voters) voter_registration_.voters_changed();
  }
  const auto before = liveness_.down().empty() ? nullptr : state_.committed();
  const auto topics = state_.apply(committed);
  if (!topics) return topics.error();
  if (before) note_restarts(liveness_, *before, *state_.committed());
  report_broken_records();
  const auto& last = entries.back();
  JD_ASSERT(state_.committed()->position().index == last.index, last.index.value());
  if (roles_) {
    if (roles_->coordinator) roles_->coordinator->cluster_changed(state_.committed(), *topics);
    roles_->controller.applied(last.index);
    roles_->watch.applied();
    roles_->exclusions.applied();
    roles_->balancer.applied();
    roles_->appends.committed(last.index);
    if (coordinator() != nullptr && coordinator()->sessions().committed(last.index))
      sessions_.leader_seen(last.term, shard_.now.steady);
  }
  snapshots_.applied(entries);
  // An entry of the leader's own term comes after all entries that were committed before.
  const auto& raft = *quorum_.raft();
  if (roles_ || !raft.is_leader() || last.term != raft.term() || needs_seed(shard_, *state_.committed())) return {};
  // A recovery proposes several entries, and its source may be a broker that is about to hand over.
  if (!raft.is_leaving() && (raft.voters().forks.empty() || last.index == raft.last_index())) take_up_roles();
  return {};
}

void cluster_member::on_installed(loaded_snapshot snapshot) {
  JD_ASSERT(!roles_);
  if (state_.groups().is_partial() && !raft()->is_partial())
    shard_.log(log_level::info, "Keeping a full copy of the metadata log");
  sessions_.forget();
  snapshots_.found(snapshot.size_bytes);
  const auto before = state_.committed();
  state_.install(std::move(snapshot.image), std::move(snapshot.parts));
  note_restarts(liveness_, *before, *state_.committed());
  report_broken_records();
  drop_omitted_state();
}

// Offsets and transactions are no longer updated in a partial copy, and must not be mistaken for current ones.
void cluster_member::drop_omitted_state() {
  if (!raft()->is_partial() || state_.groups().is_partial()) return;
  shard_.log(log_level::info, "Keeping a partial copy of the metadata log, without offsets and transactions");
  auto rest = state_.groups().partial_copy();
  shard_.env.run_on_worker(
      work_class::removal,
      [full = std::exchange(state_.groups(), std::move(rest))]() mutable {
        full = {};
        note_large_allocation();
      },
      [] {});
}

void cluster_member::report_broken_records() {
  for (const auto& b : state_.groups().take_broken()) {
    shard_.log(log_level::error,
               fmt::format("Invalid coordinator record skipped (id={} at_or_before_entry={}): {}. Group members will "
                           "rejoin; committed offsets are kept. Please report this line as a bug",
                           b.name, state_.committed()->position().index.value(), b.why));
  }
  report_invalid_records();
}

void cluster_member::on_synced(duration took) {
  if (roles_) roles_->appends.synced(took);
}

void cluster_member::published(const metadata::image_ptr& image) {
  JD_ASSERT(image->position().index <= state_.committed()->position().index, image->position().index.value());
  if (roles_) roles_->controller.published(image->position().index);
  lifecycle_.image_published(*image);
  // Later entries that changed nothing for the shards get no publication of their own.
  published_ = (state_.is_published() ? state_.committed() : image)->position().index;
  while (!wait_for_publication_.empty() && wait_for_publication_.begin()->first <= published_) {
    const auto first = wait_for_publication_.extract(wait_for_publication_.begin());
    first.mapped()();
  }
}

void cluster_member::when_published(raft_index index, unique_function<void()> done) {
  // An entry that changed nothing that shards see is not published by itself.
  const bool is_there = published_ >= index || (state_.is_published() && state_.committed()->position().index >= index);
  if (is_there) return done();
  wait_for_publication_.emplace(index, std::move(done));
}

}  // namespace jackdaw::broker
