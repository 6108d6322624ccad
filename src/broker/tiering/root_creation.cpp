#include "root_creation.hpp"

#include <fmt/format.h>

#include <array>

#include "jackdaw/tier/objects.hpp"

namespace jackdaw::broker {
namespace {

// Requiring a snapshot excludes the marker of a broker that proposed a root at the same time.
std::vector<std::string> predecessor_roots(tier::object_store& store, const std::string& own_root) {
  std::vector<std::string> roots;
  const auto cluster_prefix = own_root.substr(0, own_root.rfind('-') + 1);
  const auto suffixes = store.directories(cluster_prefix);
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

task<> create_root(shard_context& shard, remote_commits* commits) {
  const auto store = shard.server().remote_store;
  const auto earlier = shard.image->remote_roots();
  const auto current = earlier.empty() ? std::string() : earlier.back();
  const auto root = tier::make_root(shard.image->cluster_id(), shard.random.next());
  const std::array keys{tier::marker_key(root)};
  store_retries retries;
  while (shard.image->remote_roots() == earlier) {
    auto outcome =
        co_await on_worker(shard, work_class::remote_control, [&] { return tier::store_marker(*store, root); });
    if (outcome) {
      co_await commits->propose_root(current, root);
      if (shard.image->remote_roots() == earlier) outcome = uncommitted_error();
    }
    retries.record(shard, "Remote store initialization", "url=" + store->url(), outcome);
    if (!outcome) co_await pause_until(shard, retries.retry_at());
  }
  if (shard.image->remote_roots()[earlier.size()] == root) {
    if (earlier.empty())
      co_await warn_of_predecessors(shard, root);
    else
      shard.log(log_level::info, fmt::format("Moved to a new remote root (root={} previous_root={})", root, current));
    co_return;
  }
  // Another broker was first. A restore would take this marker for a second cluster.
  log_deletions(shard, keys, "another broker created the root");
  for (;;) {
    const auto removed = co_await on_worker(shard, work_class::remote_control, [&] { return store->remove(keys); });
    retries.record(shard, "Remote deletion", "key=" + keys[0], removed);
    if (removed) break;
    co_await pause_until(shard, retries.retry_at());
  }
}

}  // namespace jackdaw::broker
