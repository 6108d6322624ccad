#include "restart_loader.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "jackdaw/tier/location.hpp"
#include "store_slots.hpp"
#include "tiering_pools.hpp"

namespace jackdaw::broker {
namespace {

constexpr duration unusable_state_backoff_max = std::chrono::seconds(5);

}  // namespace

task<std::optional<tier::restart_point>> restart_loader::load(partition_key key, leader_epoch epoch, offset earliest) {
  const auto* state = shard_.image->find_partition(key.topic_id, key.partition);
  // Leaders come first, because their partitions are offline.
  const std::size_t headroom = state != nullptr && state->leader == shard_.node_id() ? 0 : 1;
  auto slot = co_await acquire_store_slot(shard_, &tiering_pools_of(shard_).remote_restarts, headroom);
  auto loaded = co_await download(key, epoch, earliest);
  slot.reset();
  if (loaded) co_return std::move(*loaded);
  if (tier::is_unusable_object(loaded.error())) {
    const auto backoff =
        std::min<duration>(duration_of_ms(shard_.config().remote.task_interval_ms), unusable_state_backoff_max);
    co_await pause(shard_, backoff);
  }
  co_return std::nullopt;
}

task<result<tier::restart_point>> restart_loader::download(partition_key key, leader_epoch epoch, offset earliest) {
  const auto* p = partitions_.find_open(key);
  const auto where = tier::location_of(*shard_.image, key.topic_id, key.partition);
  const auto remote = shard_.image->share_remote_log(key.topic_id, key.partition);
  if (p == nullptr || p->epoch() != epoch || !where || !remote || remote->ranges.empty() || remote->end < earliest)
    co_return fail(errc::fenced, "no remote segment boundary");
  const tier::restart_request request{earliest, shard_.dynamic.remote.follower_fetch_last_tiered_offset,
                                      p->log().config().remote_allow_missing_state};
  const auto store = shard_.server().remote_store;
  result<tier::restart_point> loaded = fail(errc::invalid_argument, "jackdaw.remote.storage.url is not set");
  if (store) {
    loaded = co_await on_worker(shard_, work_class::remote_control,
                                [&] { return tier::load_restart_point(*store, *where, *remote, request); });
  }
  p = partitions_.find_open(key);
  const auto* current = shard_.image->find_remote_log(key.topic_id, key.partition);
  if (p == nullptr || current == nullptr || shard_.image->remote_generation_of(key.topic_id) != where->generation)
    co_return fail(errc::fenced, "the remote log was deleted");
  const bool may_have_expired = current->start != remote->start && current->start >= earliest;
  if (may_have_expired && (!loaded || loaded->skipped)) co_return fail(errc::fenced, "the remote segment expired");
  report(*p, loaded);
  co_return loaded;
}

void restart_loader::report(const partition& p, const result<tier::restart_point>& loaded) {
  using metrics::metric;
  auto& counters = partitions_.tiering_counters();
  counters.count<metric::remote_state_requests>(p.topic_id());
  const auto failure = loaded ? loaded->skipped : loaded.error();
  const bad_objects::position where{p.topic_id(), p.name().partition, no_offset};
  if (!failure) return tiering_pools_of(shard_).bad_objects.lock()->remove(where);
  if (failure->code == errc::closed) return;
  counters.count<metric::remote_state_errors>(p.topic_id());
  if (failure->code == errc::corrupt) counters.events.add<metric::remote_corrupt_objects>();
  const auto name = log::directory_name(p.name());
  const bool is_missing =
      failure->code == errc::not_found && tiering_pools_of(shard_).remote_marker == marker_state::present;
  if (is_missing || failure->code == errc::corrupt)
    tiering_pools_of(shard_).bad_objects.lock()->add(where, {name + ": " + failure->detail, shard_.now.steady});
  const bool is_permanent = tier::is_unusable_object(*failure);
  if (!loaded && !failures_.should_say(is_permanent ? name : std::string(), shard_.now.steady)) return;
  const char* consequence = "The replica is unavailable until the store responds";
  if (loaded) {
    consequence = loaded->lacks_state ? "Continuing without producer state (jackdaw.remote.allow.missing.state=true)"
                                      : "Using another segment";
  } else if (is_permanent) {
    consequence =
        "The replica is unavailable. Check jackdaw.remote.storage.url, or restore the object. If it is permanently "
        "lost, set jackdaw.remote.allow.missing.state=true on the topic";
  }
  shard_.log(is_permanent ? log_level::error : log_level::warning,
             fmt::format("Failed to load replica state from tiered storage (partition={}): {}. {}", name,
                         to_string(*failure), consequence));
}

}  // namespace jackdaw::broker
