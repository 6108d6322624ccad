#include "slow_follower_watch.hpp"

#include <algorithm>
#include <chrono>

#include "context/waits.hpp"

namespace jackdaw::broker {
namespace {

constexpr duration slow_follower_update_interval = std::chrono::milliseconds(100);
constexpr duration slow_follower_report_interval = controller::slow_follower_reports::lifetime / 6;

}  // namespace

void slow_follower_watch::add(std::vector<replica::ack_summary> summaries, time_point at, duration timeout) {
  forget_stopped_brokers();
  if (timeout == duration::zero() || !is_supported_) {
    for (const broker_id id : published_) rule_.forget(id, at);
  } else {
    std::erase_if(summaries, [this](const auto& summary) { return !epochs_.contains(summary.replica); });
    add_own_disk(summaries);
    rule_.add(summaries, at, timeout);
  }
  update();
}

// When a shared volume stalls, one follower's sync is caught first. Producers then wait, so no other replica has a sync
// that would show the stall.
void slow_follower_watch::add_own_disk(std::vector<replica::ack_summary>& summaries) {
  const auto is_suspect = [this](const replica::ack_summary& one) {
    return one.silence > replica::slow_followers::delay_allowed && one.replica != shard_.node_id() &&
           !std::ranges::binary_search(published_, one.replica);
  };
  if (probing_since_) {
    summaries.push_back({.replica = shard_.node_id(), .silence = shard_.now.steady - *probing_since_});
  } else if (std::ranges::any_of(summaries, is_suspect)) {
    for (std::size_t i = 0; i < shard_.storage().directory_count(); ++i) {
      if (!shard_.storage().is_failed(i) && probed_.insert(i).second) tasks_.spawn(probe_own_disk(i));
    }
  }
}

// The first disk that responds ends the silence, because one hung disk of several is no excuse for a follower.
task<> slow_follower_watch::probe_own_disk(std::size_t directory) {
  const auto storage = shard_.server().storage;
  probing_since_ = shard_.now.steady;
  co_await on_worker(shard_, work_class::sync,
                     [&] { static_cast<void>(storage->directory(directory).check_writes()); });
  probing_since_.reset();
  co_await pause(shard_, replica::slow_followers::delay_allowed);
  probed_.erase(directory);
}

// A broker whose session has expired keeps its verdict, because it may return just as slow.
void slow_follower_watch::forget_stopped_brokers() {
  if (checked_brokers_.is_same(shard_.image->brokers())) return;
  checked_brokers_ = shard_.image->brokers();
  is_supported_ = controller::supports_exclusion(*shard_.image);
  const auto before = std::exchange(epochs_, {});
  for (const auto& [id, broker] : checked_brokers_) {
    if (broker->unreachable || (!broker->fenced && !broker->shutting_down)) epochs_.emplace(id, broker->epoch);
  }
  for (const auto& [id, epoch] : before) {
    const auto current = epochs_.find(id);
    if (current == epochs_.end() || current->second != epoch) rule_.forget(id, shard_.now.steady);
  }
}

void slow_follower_watch::update() {
  rule_.end_probations(shard_.now.steady);
  publish(rule_.slow());
  if (published_.empty()) return;
  report();
  if (next_update_.is_set()) return;
  next_update_.set(shard_.now.steady + slow_follower_update_interval, [this] {
    forget_stopped_brokers();
    update();
  });
}

void slow_follower_watch::publish(const std::vector<replica::slow_followers::evidence>& slow) {
  std::vector<broker_id> followers;
  for (const auto& found : slow) {
    followers.push_back(found.follower);
    if (std::ranges::binary_search(published_, found.follower)) continue;
    events::event e(events::event_type::follower_slow);
    e.with("follower", found.follower.value()).with("delay_ms", to_ms(found.delay));
    shard_.report_event(e.with("other_delay_ms", to_ms(found.other_delay)));
  }
  if (followers == published_) return;
  for (const broker_id id : published_) {
    if (!std::ranges::binary_search(followers, id))
      shard_.report_event(events::event(events::event_type::follower_recovered).with("follower", id.value()));
  }
  published_ = std::move(followers);
  next_report_ = time_point::min();
  out_.slow_followers_changed(published_);
}

void slow_follower_watch::report() {
  if (quorum_.raft() == nullptr) return;
  const broker_id controller = quorum_.raft()->leader();
  if (std::exchange(reported_to_, controller) == controller && shard_.now.steady < next_report_) return;
  next_report_ = shard_.now.steady + slow_follower_report_interval;
  for (const broker_id id : published_) {
    const auto epoch = epochs_.at(id);
    const bool is_late = rule_.is_late(id, shard_.now.steady);
    if (controller == shard_.node_id()) {
      out_.on_slow_follower({controller, id, epoch, is_late});
    } else if (controller != broker_id{}) {
      auto message = quorum_.message_to(controller);
      message.slow_follower = id;
      message.slow_follower_epoch = epoch;
      message.slow_follower_is_late = is_late;
      quorum_.send(message);
    }
  }
}

}  // namespace jackdaw::broker
