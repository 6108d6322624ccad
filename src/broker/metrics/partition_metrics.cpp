#include "partition_metrics.hpp"

#include <algorithm>
#include <chrono>
#include "jackdaw/controller/replication_defaults.hpp"
#include "tiered_trail.hpp"
#include "waiting_writes.hpp"

namespace jackdaw::broker {

partition_metrics::partition_metrics(shard_state& shard, end_gaps& gaps, chosen_samples& out)
    : shard_(shard),
      gaps_(gaps),
      out_(out),
      wants_each_(out.wants_any({metric::log_end_offset, metric::log_start_offset, metric::log_size, metric::replicas,
                                 metric::in_sync_replicas, metric::under_replicated, metric::under_min_isr,
                                 metric::at_min_isr, metric::high_watermark, metric::oldest_offset,
                                 metric::partition_leader, metric::leader_is_preferred})),
      wants_lag_(
          out.wants_any({metric::lag, metric::lag_sum, metric::lag_time, metric::catch_up_time, metric::consumed})) {}

void partition_metrics::add(const metadata::topic& topic) {
  const auto name = out_.keep({topic.name()});
  if (const auto* traffic = shard_.partitions.activity().topics.find(topic.id()))
    traffic->for_each([&](metric m, std::uint64_t count) { out_.add(m, count, name); });
  const bool is_mine = shard_.owner_of(topic.id(), partition_id{0}) == shard_.id();
  if (is_mine && shard_.controller.is_here) out_.add(metric::topic_partitions, topic.partition_count(), name);
}

void partition_metrics::add(const metadata::topic& topic, partition_id id) {
  const auto& state = topic.partition(id);
  const bool has_leader = state.leader.value() >= 0;
  sums_.offline += !has_leader;
  sums_.not_preferred += has_leader && state.leader != state.replicas[0];
  // Before the state lets this process serve, it is about an earlier process of this node.
  const bool is_held = shard_.is_in_service && state.replicas.contains(shard_.node_id());
  const bool is_led = is_held && state.leader == shard_.node_id();
  const bool is_mine_to_tell = is_led || (!has_leader && shard_.controller.is_here);
  if (!is_held && !is_mine_to_tell) return;
  sums_.held += is_held;
  sums_.led += is_led;
  if (is_led && state.isr.size() < state.replicas.size()) {
    ++sums_.under_replicated;
    sums_.under_min_isr += state.isr.size() < min_isr(topic, state);
  }
  if (state.is_unallocated) return;  // it has no series of its own
  const auto place = wants_each_ ? out_.keep({topic.name(), label_value(id.value())}) : label_set{};
  if (is_mine_to_tell) add_state(topic, state, place);
  auto* open = is_held ? shard_.partitions.find_open({topic.id(), id}) : nullptr;
  if (open != nullptr) add_log(*open, place);
}

std::size_t partition_metrics::min_isr(const metadata::topic& topic, const metadata::partition_state& state) {
  return controller::required_isr(state, shard_.partitions.min_insync_replicas(topic));
}

void partition_metrics::add_state(const metadata::topic& topic, const metadata::partition_state& state,
                                  label_set place) {
  const bool has_leader = state.leader.value() >= 0;
  const auto in_sync = state.isr.size();
  const auto wanted = min_isr(topic, state);
  out_.add(metric::replicas, state.replicas.size(), place);
  out_.add(metric::in_sync_replicas, in_sync, place);
  out_.add(metric::under_replicated, in_sync < state.replicas.size(), place);
  out_.add(metric::under_min_isr, in_sync < wanted, place);
  out_.add(metric::at_min_isr, in_sync == wanted, place);
  out_.add(metric::leader_is_preferred, state.leader == state.replicas[0], place);
  if (has_leader) out_.add(metric::partition_leader, state.leader.value(), place);
}

void partition_metrics::add_log(partition& p, label_set place) {
  const auto end = p.log().log_end_offset();
  const auto start = p.log().log_start_offset();
  out_.add(metric::log_end_offset, end.value(), place);
  out_.add(metric::log_start_offset, start.value(), place);
  out_.add(metric::log_size, p.log().size_bytes(), place);
  if (const auto* l = p.as_leading()) {
    sums_.waiting_appends += l->for_all.size() + l->for_sync.size();
    if (const auto oldest = oldest_waiting_write(*l, shard_.now.steady))
      sums_.longest_ack_wait = std::max(sums_.longest_ack_wait, oldest->age);
    out_.add(metric::high_watermark, p.high_watermark().value(), place);
    out_.add(metric::oldest_offset, start.value(), place);
    if (wants_lag_)
      ends_.push_back({p.key(), p.high_watermark(), start, gaps_.of(p), trail_of_both_tiers(*shard_.image, p)});
  } else if (const auto* f = p.as_following()) {
    sums_.replica_lag = std::max(sums_.replica_lag, f->core.lag());
  }
}

void partition_metrics::add_sums() {
  const auto& activity = shard_.partitions.activity();
  const auto add = [this](metric m, std::uint64_t count) { out_.add(m, count); };
  activity.topics.sum().for_each(add);
  activity.changes.for_each(add);
  out_.add_times(metric::log_flush_time, activity.flushes.read(shard_.now.steady));
  out_.add(metric::offline_partitions, sums_.offline);
  out_.add(metric::not_preferred_leaders, sums_.not_preferred);
  out_.add(metric::held_replicas, sums_.held);
  out_.add(metric::led_partitions, sums_.led);
  out_.add(metric::under_replicated_partitions, sums_.under_replicated);
  out_.add(metric::under_min_isr_partitions, sums_.under_min_isr);
  out_.add(metric::uncompactable_logs, shard_.partitions.cleaner().uncleanable_count());
  std::uint64_t corrupt_ranges = 0;
  shard_.partitions.repairer().for_each_range([&](const partition&, const auto&) { ++corrupt_ranges; });
  out_.add(metric::corrupt_ranges, corrupt_ranges);
  out_.add(metric::replica_max_lag, sums_.replica_lag, out_.keep({"Replica"}));
  out_.add(metric::delayed_operations, sums_.waiting_appends, out_.keep({"Produce"}));
  out_.add(metric::acks_wait_max, std::chrono::duration<double>(sums_.longest_ack_wait).count());
  if (wants_lag_) gaps_.look_up_changed(shard_, ends_.size());
}

}  // namespace jackdaw::broker
