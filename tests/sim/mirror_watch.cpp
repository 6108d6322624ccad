#include "mirror_watch.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "entry/shard_state.hpp"

namespace jackdaw::sim {
namespace {

constexpr std::string_view epoch_rule = "leader epochs never decrease";

const metadata::topic* newest_topic_of(const world& w, log_number log) {
  return w.newest_image()->find_topic(w.topic_of(log).name);
}

}  // namespace

const metadata::partition_state* partition_state_of(const world& w, log_number log) {
  const auto* topic = newest_topic_of(w, log);
  if (topic == nullptr) return nullptr;
  return w.newest_image()->find_partition(topic->id(), partition_id{w.partition_of(log).second});
}

const broker::partition* leader_log_of(world& w, log_number log) {
  const auto* state = partition_state_of(w, log);
  if (state == nullptr || state->leader.value() < 0 || !w.node(state->leader).is_serving()) return nullptr;
  const auto* hosted =
      w.node(state->leader).find_log(newest_topic_of(w, log)->id(), partition_id{w.partition_of(log).second});
  return hosted != nullptr && hosted->as_leading() != nullptr ? hosted : nullptr;
}

bool all_nodes_know(world& w, bool as_mirrors) {
  return std::ranges::all_of(w.scenario().topics, [&](const auto& plan) {
    const auto id = w.newest_image()->find_topic(plan.name)->id();
    return std::ranges::all_of(w.brokers(), [&](const auto& n) {
      if (!n->is_serving()) return true;
      for (std::uint32_t shard = 0; shard < n->shard_count(); ++shard) {
        const auto& image = *n->state(shard).image;
        if (image.find_topic(id) == nullptr || (as_mirrors && !metadata::is_read_only_mirror(image, id))) return false;
      }
      return true;
    });
  });
}

mirror_watch::mirror_watch(world& destination) : world_(destination), logs_(destination.log_count()) {
  world_.facts().add_listener(*this);
  sample_later();
}

const metadata::mirror_topic* mirror_watch::mirror_of(log_number log) const {
  const auto* topic = newest_topic_of(world_, log);
  return topic == nullptr ? nullptr : world_.newest_image()->find_mirror(topic->id());
}

bool mirror_watch::is_stopped() const {
  for (log_number log = 0; log < world_.log_count(); ++log) {
    const auto* mirror = mirror_of(log);
    if (mirror != nullptr && mirror->is_read_only() && mirror->state != metadata::mirror_state::mirroring) return true;
  }
  return false;
}

void mirror_watch::on(const records_acknowledged& f) {
  world_.remember_newest_image();
  if (const auto* mirror = mirror_of(f.log); mirror != nullptr && !mirror->is_read_only()) return;
  world_.violated(rule(), fmt::format("log {} acknowledged record {} before its promotion", f.log, f.first));
}

void mirror_watch::sample_later() {
  world_.time().after(std::chrono::milliseconds(10), [this] {
    sample();
    sample_later();
  });
}

void mirror_watch::sample() {
  world_.remember_newest_image();
  for (log_number log = 0; log < world_.log_count(); ++log) {
    const auto* mirror = mirror_of(log);
    if (mirror == nullptr) continue;
    const auto id = newest_topic_of(world_, log)->id();
    const auto [topic, partition] = world_.partition_of(log);
    if (std::ranges::count(world_.topics(), id, &numbered_topic::id) == 0) world_.adopt_topic(topic, id);
    check_state(log, *mirror, *partition_state_of(world_, log));
    for (const auto& n : world_.brokers()) {
      if (n->is_serving()) sample_replica(log, *n, id, partition_id{partition});
    }
  }
}

void mirror_watch::check_state(log_number log, const metadata::mirror_topic& mirror,
                               const metadata::partition_state& state) {
  const bool is_interrupted = mirror.is_read_only() && mirror.state != metadata::mirror_state::mirroring;
  if (is_interrupted && std::ranges::count(allowed_, mirror.state) == 0) {
    world_.violated("a mirror stops only with cause", fmt::format("topic {} is {}: {}", world_.topic_of(log).name,
                                                                  metadata::name_of(mirror.state), mirror.detail));
  }
  auto& seen = logs_[log];
  const auto skips = mirror.skips_of(partition_id{world_.partition_of(log).second});
  if (std::exchange(seen.skips, skips) != skips) {
    for (offset at = skips.first; at < skips.end; at = at + 1) seen.skipped.insert(at);
  }
  auto known = std::exchange(seen.epoch, state.leader_epoch);
  // Clients that move here at the switchover know the source's epoch.
  const bool has_switched = !std::exchange(seen.was_writable, !mirror.is_read_only()) && !mirror.is_read_only();
  const auto* source = has_switched && compares_epochs_ ? partition_state_of(*world_.peer(), log) : nullptr;
  if (source != nullptr) known = std::max(known, source->leader_epoch);
  if (state.leader_epoch >= known) return;
  world_.violated(epoch_rule, fmt::format("log {} has epoch {}, but clients have seen epoch {}", log,
                                          state.leader_epoch.value(), known.value()));
}

void mirror_watch::sample_replica(log_number log, sim_node& n, const uuid& topic, partition_id p) {
  const auto* hosted = n.find_log(topic, p);
  if (hosted == nullptr || hosted->as_leading() == nullptr) return;
  auto& seen = logs_[log];
  seen.start = std::max(seen.start, hosted->log().log_start_offset());
  seen.end = std::max(seen.end, hosted->log().log_end_offset());
  if (mirror_of(log)->is_read_only()) seen.committed = std::max(seen.committed, hosted->high_watermark());
  if (seen.was_writable && !seen.end_at_switch) seen.end_at_switch = seen.end;
  if (seen.first_committed <= offset{0}) seen.first_committed = seen.committed;
  const auto last = hosted->log().epochs().latest().value_or(leader_epoch{});
  if (last <= hosted->epoch()) return;
  world_.violated(epoch_rule, fmt::format("node {} leads log {} in epoch {}, but has records of epoch {}",
                                          n.id().value(), log, hosted->epoch().value(), last.value()));
}

}  // namespace jackdaw::sim
