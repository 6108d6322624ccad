#include "store_maintenance.hpp"

#include <fmt/format.h>

#include <array>

#include "jackdaw/tier/objects.hpp"
#include "partitions/partition_store.hpp"

namespace jackdaw::broker {
namespace {

// Requiring a snapshot excludes the marker of a broker that proposed a root at the same time.
std::vector<std::string> predecessor_roots(tier::object_store& store, const std::string& own_root) {
  std::vector<std::string> roots;
  const auto cluster_prefix = own_root.substr(0, own_root.rfind('-') + 1);
  const auto suffixes = tier::list_directories(store, cluster_prefix);
  if (!suffixes) return roots;
  for (const auto& suffix : *suffixes) {
    const auto root = cluster_prefix + suffix;
    if (root == own_root || root.size() != own_root.size()) continue;
    const auto snapshots = store.list(tier::metadata_prefix(root), {});
    if (snapshots && !snapshots->objects.empty()) roots.push_back(root);
  }
  return roots;
}

// Nodes that lost all disks can format themselves again and start an empty cluster unnoticed.
task<> warn_of_predecessors(shard_context& shard, std::string own_root) {
  const auto store = shard.server().remote_store;
  const auto roots =
      co_await on_worker(shard, work_class::remote_control, [&] { return predecessor_roots(*store, own_root); });
  for (const auto& root : roots) {
    shard.log(log_level::warning,
              fmt::format("Remote store contains an earlier cluster with this ID (root={0}): this cluster does not use "
                          "its records. If the disks were lost, run: jackdaw storage restore --from {1} --root {0}",
                          root, store->url()));
  }
}

}  // namespace

void store_maintenance::apply(const metadata::delta& change) {
  if (is_stopped_) return;
  const auto& image = *shard_.image;
  const bool was_responsible = std::exchange(is_responsible_, metadata::maintenance_broker(image) == shard_.node_id());
  if (!image.remote_roots().empty()) {
    if (watch_.is_idle()) watch_.spawn(watch_marker());
  } else if (is_responsible_ && creation_.is_idle() && metadata::allows_tiered_storage(image)) {
    creation_.spawn(create_root());
  }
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
  for (auto* tasks : {&watch_, &creation_, &deletions_}) tasks->cancel();
}

// Other jobs check the marker too, but a follower runs none, and leaders run none while it is missing.
task<> store_maintenance::watch_marker() {
  const auto& config = shard_.config().remote;
  const auto subject = "url=" + shard_.server().remote_store->url();
  const store_job only_check;
  store_retries retries;
  while (true) {
    const auto outcome = co_await run_store_job(shard_, work_class::remote_control, only_check);
    retries.record(shard_, "Remote store check", subject, outcome);
    if (!outcome) co_await pause_until(shard_, retries.retry_at());
    const auto next = shard_.now.steady + duration_of_ms(config.sweep_interval_ms);
    while (outcome && shard_.now.steady < next && shard_.pools().remote_marker == marker_state::present)
      co_await pause(shard_, duration_of_ms(config.task_interval_ms));
  }
}

task<> store_maintenance::create_root() {
  const auto store = shard_.server().remote_store;
  const auto root = tier::make_root(shard_.image->cluster_id(), shard_.random.next());
  const std::array keys{tier::marker_key(root)};
  store_retries retries;
  while (shard_.image->remote_roots().empty()) {
    auto outcome =
        co_await on_worker(shard_, work_class::remote_control, [&] { return tier::store_marker(*store, root); });
    if (outcome) {
      co_await commits_.propose_root(root);
      if (shard_.image->remote_roots().empty()) outcome = uncommitted_error();
    }
    retries.record(shard_, "Remote store initialization", "url=" + store->url(), outcome);
    if (!outcome) co_await pause_until(shard_, retries.retry_at());
  }
  if (shard_.image->remote_roots().back() == root) co_await warn_of_predecessors(shard_, root);
  // Another broker was first. A restore would take this marker for a second cluster.
  while (shard_.image->remote_roots().back() != root) {
    const auto removed = co_await on_worker(shard_, work_class::remote_control, [&] { return store->remove(keys); });
    retries.record(shard_, "Remote deletion", "key=" + keys[0], removed);
    if (removed) break;
    co_await pause_until(shard_, retries.retry_at());
  }
}

// A leader that hasn't seen the deletion yet can still upload, so a second pass follows after a grace period.
task<> store_maintenance::delete_generation(metadata::remote_deletion deletion, std::string topic_name) {
  const auto subject = fmt::format("topic={} topic_id={}", topic_name, to_string(deletion.topic));
  store_retries retries;
  bool is_last_pass = false;
  while (shard_.image->remote_deletions().find(deletion) != nullptr) {
    auto outcome = co_await delete_objects(deletion);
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

task<result<void>> store_maintenance::delete_objects(metadata::remote_deletion deletion) {
  const auto roots = shard_.image->remote_roots();
  for (auto root = first_writable_root(shard_); root < roots.size(); ++root) {
    const auto job = tier::cleanup_job::of_generation(roots[root], deletion.topic, deletion.generation);
    const auto deleted = co_await run_cleanup(shard_, &partitions_.tiering_counters(), deletion.topic, job);
    if (!deleted) co_return deleted;
  }
  co_return result<void>();
}

}  // namespace jackdaw::broker
