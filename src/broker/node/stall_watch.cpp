#include "stall_watch.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <map>

#include "context/calls.hpp"
#include "context/node_pools.hpp"
#include "entry/own_epoch.hpp"
#include "entry/shard_calls.hpp"
#include "jackdaw/metadata/partition_visits.hpp"
#include "metadata_feed.hpp"

namespace jackdaw::broker {
namespace {

constexpr std::size_t stalled_replicas_per_request = 10'000;
constexpr duration stall_logged_every = std::chrono::minutes(1);

struct observed_stall {
  std::uint64_t event_count = 0;
  time_point since;
  time_point next_logged;
};

// Reports the replicas as unwritable. A shard that resumes sees that in the metadata and reports them as usable
// (partitions/replication/lost_replicas.hpp). replica_reports would retry until it saw the change, and could undo that
// repeatedly.
task<> report_stalled_replicas(shard_state& shard, shard_set stalled) {
  if (!shard.is_in_service) co_return;
  protocol::assign_replicas_to_dirs_request request;
  request.broker_id = shard.node_id();
  request.broker_epoch = epoch_of_this_process(shard);
  auto& directory = request.directories.emplace_back();
  directory.id = metadata::read_only_directory;
  std::size_t count = 0;
  visit_allocated_partitions(*shard.image, [&](const metadata::topic& topic, partition_id index, const auto& state) {
    if (count == stalled_replicas_per_request || !stalled.contains(shard.owner_of(topic.id(), index))) return;
    if (!state.isr.contains(shard.node_id()) || !shard.partitions.has_other_in_sync(state)) return;
    auto& topics = directory.topics;
    if (topics.empty() || topics.back().topic_id != topic.id()) topics.emplace_back().topic_id = topic.id();
    topics.back().partitions.emplace_back().partition_index = index;
    ++count;
  });
  if (count == 0) co_return;
  co_await call(shard, to_this_node(), request);
}

}  // namespace

task<> watch_for_stalls(shard_state& control_shard, duration interval) {
  std::map<shard_id, observed_stall> stalls;
  shard_set announced;
  for (;;) {
    co_await pause(control_shard, interval);
    const auto now = control_shard.now.steady;
    shard_set stalled;
    shard_set timed_out;
    for (std::uint32_t i = 1; i < control_shard.shard_count(); ++i) {
      const shard_id id{i};
      if (!control_shard.is_stalled(id)) {
        stalls.erase(id);
        continue;
      }
      // Measured between observations: the process may have been paused, or the batch may be long but progressing.
      const observed_stall current{control_shard.monitor().event_count(id), now, now};
      auto& stall = stalls.try_emplace(id, current).first->second;
      if (stall.event_count != current.event_count) stall = current;
      if (stall.since == now) continue;
      const auto stalled_for = now - stall.since;
      stalled.insert(id);
      if (stalled_for >= duration_of_ms(control_shard.config().broker_session_timeout_ms)) timed_out.insert(id);
      if (now < stall.next_logged) continue;
      stall.next_logged = now + stall_logged_every;
      control_shard.log(log_level::error,
                        fmt::format("Shard is not responding (shard={} duration_ms={}): its partitions and connections "
                                    "are blocked. Other in-sync replicas take over after broker.session.timeout.ms. "
                                    "Check the data disks",
                                    i, stalled_for / std::chrono::milliseconds(1)));
    }
    if (std::exchange(announced, stalled) != stalled)
      post_to_each_shard(control_shard, [stalled](shard_state& s) { s.partitions.fetchers().set_stalled(stalled); });
    if (!stalls.empty()) control_shard.pools().revoke_grants();
    if (!timed_out.empty()) co_await report_stalled_replicas(control_shard, std::move(timed_out));
  }
}

}  // namespace jackdaw::broker
