#include "log_measurement.hpp"

#include <chrono>

#include "entry/shard_calls.hpp"
#include "metrics/end_gaps.hpp"
#include "metrics/tiered_trail.hpp"
#include "metrics/walk_stretch.hpp"

namespace jackdaw::broker {
namespace {

// Opening logs competes with clients. Later requests open the rest.
constexpr std::size_t openings_per_request = 2000;
constexpr duration opening_timeout = std::chrono::milliseconds(200);

struct wanted_log {
  std::size_t topic = 0;
  partition_key key;
  bool is_consumed = false;
};

struct measurement_plan {
  std::vector<std::vector<wanted_log>> by_shard;
  bool has_traffic = false;
  std::size_t openings_per_shard = 0;
};

measurement_plan plan_measurement(const statistics_view& view, closed_logs closed) {
  std::vector<bool> is_consumed(view.topics.size());
  for (const auto& group : view.groups)
    view.for_each_offset(group, [&](std::size_t topic, const auto&...) { is_consumed[topic] = true; });
  const auto shards = view.server->shard_count;
  measurement_plan plan{{}, view.query.include_topics, closed == closed_logs::open ? openings_per_request / shards : 0};
  plan.by_shard.resize(shards);
  for (std::size_t index = 0; index < view.topics.size(); ++index) {
    if (!view.query.include_topics && !is_consumed[index]) continue;
    const auto& topic = *view.topics[index];
    for (std::int32_t i = 0; i < topic.partition_count(); ++i) {
      const partition_id id{i};
      const auto& state = topic.partition(id);
      if (state.is_unallocated || state.leader != view.server->config.node_id) continue;
      plan.by_shard[partition_owner(topic.id(), id, shards).value()].push_back(
          {index, {topic.id(), id}, is_consumed[index]});
    }
  }
  return plan;
}

// Returns the logs that are closed.
task<std::vector<wanted_log>> measure_open(shard_state& shard, const std::vector<wanted_log>* logs,
                                           shard_measurement* out) {
  constexpr std::size_t logs_per_clock_read = 32;
  std::vector<wanted_log> closed;
  walk_stretch stretch(shard);
  auto begun = shard.env.read_clock();
  for (std::size_t i = 0; i < logs->size(); ++i) {
    if (i % logs_per_clock_read == 0 && stretch.is_over()) {
      out->work_time += shard.env.read_clock() - begun;
      co_await stretch.begin_next();
      begun = shard.env.read_clock();
    }
    const auto& wanted = (*logs)[i];
    auto* p = shard.partitions.find_open(wanted.key);
    if (p == nullptr) closed.push_back(wanted);
    if (p == nullptr || p->as_leading() == nullptr) continue;
    partition_end end{wanted.key, p->high_watermark(), p->log().log_start_offset(), {}, {}};
    const auto last_stable = p->last_stable_offset();
    if (wanted.is_consumed) end.gap = end_gaps::on(shard).of(*p);
    if (wanted.is_consumed || last_stable < end.high_watermark) end.trail = trail_of_both_tiers(*shard.image, *p);
    out->logs.push_back({wanted.topic, std::move(end), static_cast<std::int64_t>(p->log().size_bytes()), last_stable});
  }
  out->work_time += shard.env.read_clock() - begun;
  co_return closed;
}

// One at a time, so that a log that a client needs does not queue behind these.
task<> open_for_measurement(shard_state& shard, std::vector<wanted_log> logs) {
  for (const auto& wanted : logs) {
    co_await wait_for<bool>([&](resumer<bool> done) {
      shard.partitions.with_held(wanted.key, [done = std::move(done)](const open_outcome&) mutable { done(true); });
    });
    co_await next_turn(shard);
  }
}

task<shard_measurement> measure_shard(shard_state& shard, std::shared_ptr<const measurement_plan> plan) {
  shard_measurement out;
  if (plan->has_traffic) out.traffic = shard.partitions.activity().topics.recent(shard.now.steady);
  out.traffic_covers = traffic_meter::covered(shard.now.steady);
  const auto& logs = plan->by_shard[shard.id().value()];
  out.logs.reserve(logs.size());
  auto closed = co_await measure_open(shard, &logs, &out);
  closed.resize(std::min(closed.size(), plan->openings_per_shard));
  if (!closed.empty()) {
    co_await wait_no_longer_than(shard, opening_timeout, open_for_measurement(shard, closed));
    co_await measure_open(shard, &closed, &out);
  }
  end_gaps::on(shard).look_up_changed(shard, shard.partitions.open_count());
  co_return out;
}

}  // namespace

task<node_measurement> measure_logs(shard_state& home, statistics_view* view, closed_logs closed) {
  const auto plan = co_await on_worker(home, statistics_workers, [&] {
    const auto begun = home.env.read_clock();
    view->select();
    auto planned = std::make_shared<measurement_plan>(plan_measurement(*view, closed));
    view->work_time += home.env.read_clock() - begun;
    return planned;
  });
  auto walks = gather_from_shards(home, [plan = plan](shard_state& there) { return measure_shard(there, plan); });
  node_measurement measured = co_await std::move(walks);
  for (const auto& part : measured) {
    if (part) view->work_time += part->work_time;
  }
  co_return measured;
}

}  // namespace jackdaw::broker
