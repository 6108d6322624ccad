#include "active_controller.hpp"

#include "jackdaw/base/assert.hpp"
#include "jackdaw/metadata/compact_records.hpp"

namespace jackdaw::broker {

void active_controller::submit(decide_function decide, unique_function<void(result<void>)> done,
                               const events::origin& from) {
  if (is_abandoned_) return done(fail(errc::not_leader, "this node is not the active controller"));
  if (!quorum_.is_open()) return done(fail(errc::closed, "the broker is shutting down"));
  // Refused before anything is decided: so the caller can be sure that nothing was done, and ask another node.
  if (!quorum_.takes_proposals())
    return done(fail(errc::not_leader, "metadata quorum leadership is being transferred"));
  // Without `newest_` no entry is in flight: the committed state has all decisions.
  JD_ASSERT(newest_ || state_.committed()->position().index >= last_proposed_, last_proposed_.value());
  if (!newest_) newest_ = std::make_unique<metadata::image_builder>(state_.committed());
  auto records = decide(newest_->current(), shard_.random);
  if (records.empty()) {
    drop_newest_if_idle();
    if (in_flight_.empty()) return done({});
    in_flight_.push_back({in_flight_.back().index, std::move(done)});
    return;
  }
  if (const auto& trouble = quorum_.disk_trouble()) {
    drop_newest_if_idle();
    return done(error(*trouble));
  }
  auto derived = derive_cluster_events({newest_->current(), shard_.config().settings, stopping_}, records, from);
  records = metadata::compact_records(newest_->current(), std::move(records));
  auto proposed = outbox_.propose(metadata::encode(records), std::move(derived));
  if (!proposed) {
    drop_newest_if_idle();
    return done(proposed.error());
  }
  for (const auto& r : records) {
    const auto applied = newest_->apply(r);
    JD_ASSERT(applied, name_of(r));
  }
  JD_ASSERT(proposed->index > last_proposed_, proposed->index.value(), last_proposed_.value());
  JD_ASSERT(proposed->index == quorum_.raft()->last_index(), proposed->index.value());
  last_proposed_ = proposed->index;
  in_flight_.push_back({proposed->index, std::move(done)});
}

void active_controller::wait_for(raft_index index, unique_function<void(result<void>)> done) {
  if (is_abandoned_) return done(fail(errc::not_leader, "this node is not the active controller"));
  JD_ASSERT(in_flight_.empty() || in_flight_.back().index <= index, in_flight_.back().index.value(), index.value());
  in_flight_.push_back({index, std::move(done)});
}

// Once no entry is in flight `newest_` equals the committed state, and would only take memory.
void active_controller::drop_newest_if_idle() {
  if (state_.committed()->position().index >= last_proposed_) newest_.reset();
}

void active_controller::applied(raft_index up_to) {
  JD_ASSERT(up_to == state_.committed()->position().index, up_to.value(), state_.committed()->position().index.value());
  drop_newest_if_idle();
}

void active_controller::published(raft_index up_to) {
  JD_ASSERT(up_to <= state_.committed()->position().index, up_to.value(), state_.committed()->position().index.value());
  while (!in_flight_.empty() && in_flight_.front().index <= up_to) {
    auto done = std::move(in_flight_.front().done);
    in_flight_.pop_front();
    done({});
  }
}

std::deque<active_controller::submission> active_controller::take_committed() {
  std::deque<submission> committed;
  while (!in_flight_.empty() && in_flight_.front().index <= state_.committed()->position().index) {
    committed.push_back(std::move(in_flight_.front()));
    in_flight_.pop_front();
  }
  return committed;
}

void active_controller::abandon(const error& why) {
  JD_ASSERT(!is_abandoned_, in_flight_.size());
  is_abandoned_ = true;
  newest_.reset();
  for (auto& s : std::exchange(in_flight_, {})) s.done(why);
  abandon_handovers(why);
}

}  // namespace jackdaw::broker
