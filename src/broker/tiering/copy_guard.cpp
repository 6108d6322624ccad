#include "copy_guard.hpp"

#include <fmt/format.h>

#include <utility>
#include <vector>

#include "jackdaw/tier/restart_grace.hpp"
#include "tiering_pools.hpp"

namespace jackdaw::broker {

task<> copy_guard::load() {
  const auto directory = shard_.storage().metadata_directory();
  origin_ = co_await on_worker(shard_, work_class::bulk, [&] { return read_disk_origin(shard_.disk(), directory); });
}

task<> copy_guard::confirm(tier::root_view view) {
  log_suspended_deletions(view);
  if (!has_identity_ && shard_.now.steady >= identity_retries_.retry_at()) {
    const auto directory = shard_.storage().metadata_directory();
    const auto written =
        co_await on_worker(shard_, work_class::bulk, [&] { return write_disk_identity(shard_.disk(), directory); });
    identity_retries_.record(shard_, "Writing the disk identity", "directory=" + directory, written);
    has_identity_ = static_cast<bool>(written);
  }
  // This broker had only lagged behind a restart of its own cluster. An original would store its dispute again.
  std::vector<std::string> keys;
  for (const auto& [key, restart_token] : disputed_) {
    if (restart_token == view.claim.restart_token) keys.push_back(key);
  }
  if (keys.empty()) co_return;
  const auto store = shard_.server().remote_store;
  log_deletions(shard_, keys, "the disputed claim is this cluster's");
  const auto removed = co_await on_worker(shard_, work_class::remote_control, [&] { return store->remove(keys); });
  dispute_retries_.record(shard_, "Remote deletion", "key=" + keys[0], removed);
  if (!removed) co_return;
  for (const auto& key : keys) disputed_.erase(key);
}

task<> copy_guard::dispute(tier::root_view view, tier::remote_claim rival) {
  const auto key = tier::dispute_key(view.root, view.claim, rival);
  // Without a controller, the rival can be this cluster's own claim.
  if (!shard_.controller.is_known() || !tier::may_be_copy_of(view.claim, rival) ||
      tier::contains_disputes(tiering_pools_of(shard_).remote_root.lock()->dispute, key))
    co_return;
  const auto store = shard_.server().remote_store;
  const bool is_first = disputed_.emplace(key, rival.restart_token).second;
  const auto content = view.root + '\n';
  const auto stored = co_await on_worker(shard_, work_class::remote_control,
                                         [&] { return tier::put_bytes(*store, key, as_bytes(content)); });
  dispute_retries_.record(shard_, "Remote root dispute", "key=" + key, stored);
  if (!is_first) co_return;
  shard_.log(log_level::warning,
             fmt::format("Disputing the remote root (key={}): its owner may be a copy of this cluster. The dispute "
                         "stops that cluster's deletions",
                         key));
}

void copy_guard::log_suspended_deletions(const tier::root_view& view) {
  const auto grace_ms = shard_.dynamic.remote.restart_grace_ms;
  if (tier::is_in_restart_grace(view.claim, grace_ms) &&
      std::exchange(logged_restart_, view.claim.restarted_from) != view.claim.restarted_from) {
    shard_.log(log_level::info,
               fmt::format("Remote deletions postponed (root={} remaining_ms={}): all brokers were restarted, and this "
                           "cluster may be a copy. Uploads continue. See jackdaw.remote.storage.restart.grace.ms",
                           view.root, grace_ms - view.claim.since_restart_ms));
  }
  const auto key = open_dispute(shard_);
  if (key.empty() || std::exchange(logged_dispute_, key) == key) return;
  shard_.log(log_level::warning,
             fmt::format("Remote root is disputed (key={}): another cluster was started from the same disks and may be "
                         "the original, so this cluster deletes no remote objects. Run: jackdaw cluster explain",
                         key));
}

}  // namespace jackdaw::broker
