#include "store_maintenance.hpp"

#include <fmt/format.h>

#include "backup_sweeper.hpp"
#include "partitions/partition_store.hpp"
#include "tiering_pools.hpp"

namespace jackdaw::broker {

void store_maintenance::apply(const metadata::delta& change) {
  if (is_stopped_) return;
  const auto& image = *shard_.image;
  const bool was_responsible = std::exchange(is_responsible_, metadata::maintenance_broker(image) == shard_.node_id());
  if (!image.remote_roots().empty() && watch_.is_idle()) watch_.spawn(watch_marker());
  if (change.claim || change.features || !change.configs.empty()) root_changes_.wake_all();
  if (!is_responsible_) {
    deletions_.cancel();
    deleting_.clear();
  } else if (change.remote_deletions || !was_responsible) {
    for (const auto& [deletion, topic_name] : image.remote_deletions()) {
      if (deleting_.insert(deletion).second) deletions_.spawn(delete_generation(deletion, topic_name));
    }
  }
}

void store_maintenance::stop() {
  is_stopped_ = true;
  for (auto* tasks : {&watch_, &deletions_}) tasks->cancel();
}

// Other jobs check the marker too, but a follower runs none, and leaders run none while it is missing.
task<> store_maintenance::watch_marker() {
  const auto& config = shard_.config().remote;
  const auto subject = "url=" + shard_.server().remote_store->url();
  store_retries retries;
  while (true) {
    const auto outcome = co_await verify_marker(shard_, work_class::remote_control);
    retries.record(shard_, "Remote store check", subject, outcome);
    if (!outcome) co_await pause_until(shard_, retries.retry_at());
    const auto next = shard_.now.steady + duration_of_ms(config.sweep_interval_ms);
    while (outcome && shard_.now.steady < next && tiering_pools_of(shard_).remote_marker == marker_state::present)
      co_await pause(shard_, duration_of_ms(config.task_interval_ms));
  }
}

// A leader that hasn't seen the deletion yet can still upload, so a second pass follows after a grace period.
task<> store_maintenance::delete_generation(metadata::remote_deletion deletion, std::string topic_name) {
  const auto subject = fmt::format("topic={} topic_id={}", topic_name, to_string(deletion.topic));
  store_retries retries;
  bool is_last_pass = false;
  while (shard_.image->remote_deletions().find(deletion) != nullptr) {
    if (sweeper_.must_wait(deletion)) {
      co_await pause(shard_, duration_of_ms(shard_.config().remote.task_interval_ms));
      continue;
    }
    const bool skips_roots = awaits_inherited_roots();
    auto outcome = co_await delete_generation_objects(shard_, &partitions_.tiering_counters(), deletion);
    if (outcome && is_last_pass && (skips_roots || awaits_inherited_roots())) {
      shard_.log(log_level::info,
                 fmt::format("Remote deletion waits for the takeover of an earlier root ({})", subject));
      while (awaits_inherited_roots()) co_await root_changes_.wait();
      continue;
    }
    if (outcome && is_last_pass) {
      const auto cleared = co_await commits_.clear_deletion(deletion);
      if (cleared != commit_outcome::committed) outcome = uncommitted_error();
    }
    retries.record(shard_, "Remote deletion", subject, outcome);
    if (!outcome) {
      co_await pause_until(shard_, retries.retry_at());
    } else if (!std::exchange(is_last_pass, true)) {
      co_await pause(shard_, duration_of_ms(shard_.config().remote.sweep_interval_ms));
    }
  }
  deleting_.erase(deletion);
}

// Nothing would delete the objects there once the entry is cleared.
bool store_maintenance::awaits_inherited_roots() const {
  return wants_inherited_roots(shard_) ? first_writable_root(shard_) > 0 : !undecided_root(shard_).empty();
}

}  // namespace jackdaw::broker
