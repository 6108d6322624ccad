#include "auto_balancer.hpp"

#include <algorithm>
#include <chrono>

#include "context/waits.hpp"
#include "jackdaw/base/backoff.hpp"
#include "jackdaw/controller/auto_balance.hpp"
#include "self_healer.hpp"

namespace jackdaw::broker {
namespace {

// The interval doubles while nothing changes: small partitions follow each other quickly, and a long wait is cheap.
constexpr backoff balance_intervals(std::chrono::milliseconds(10), std::chrono::seconds(1));

events::event_type balance_event_type(controller::balance_status::phase phase) {
  using enum controller::balance_status::phase;
  switch (phase) {
    case running: return events::event_type::auto_balance_started;
    case paused: return events::event_type::auto_balance_paused;
    case completed: return events::event_type::auto_balance_completed;
    case stopped: break;
  }
  return events::event_type::auto_balance_stopped;
}

events::event balance_event(const controller::balance_status& status, std::size_t remaining) {
  std::string brokers;
  for (const broker_id id : status.brokers)
    brokers.append(brokers.empty() ? "" : ",").append(std::to_string(id.value()));
  events::event e(balance_event_type(status.is));
  e.with("brokers", brokers).with_optional("reason", status.reason);
  if (remaining > 0) e.with("remaining_partitions", static_cast<std::int64_t>(remaining));
  return e;
}

// The previous controller may have failed between this change and the cancellation of its moves.
bool is_healing_set_dynamically(const metadata::image& image) {
  return image.configs(metadata::config_resource::broker, metadata::default_broker_resource)
      .contains(controller::self_healing_key);
}

}  // namespace

struct auto_balancer::progress {
  backoff intervals = balance_intervals;
  std::optional<raft_index> idle_at;  // balancing has nothing to do until a later change
};

auto_balancer::auto_balancer(shard_context& control_shard, const cluster_state& state, active_controller& decides,
                             event_outbox& outbox)
    : shard_(control_shard),
      state_(state),
      decides_(decides),
      outbox_(outbox),
      has_healing_work_(is_healing_set_dynamically(*state.committed())),
      tasks_(control_shard.quorum_scope) {
  wake();
}

void auto_balancer::applied() {
  if (state_.last_change_for_leaders() != last_change_) wake();
}

void auto_balancer::wake() {
  last_change_ = state_.last_change_for_leaders();
  const metadata::image_ptr image = state_.committed();
  if (controller::healing_settings_of(*image, shard_.config()).is_enabled) has_healing_work_ = true;
  if (!tasks_.is_idle() || !(has_healing_work_ || controller::is_auto_balance_enabled(*image, shard_.config()))) return;
  if (!core_) core_ = std::make_shared<controller::balancer>();
  tasks_.spawn(run());
}

task<> auto_balancer::run() {
  const auto& config = shard_.config();
  self_healer healer(shard_, state_, decides_, outbox_);
  controller::disk_samples samples;
  healing_outcome healed;
  progress made;
  while (has_healing_work_ || !made.idle_at || last_change_ > *made.idle_at) {
    duration delay = made.intervals.next();
    if (healed.needs_samples && !healed.has_failed) delay = std::chrono::milliseconds(10);
    co_await pause(shard_, delay);
    const metadata::image_ptr image = state_.committed();
    const auto interval = controller::healing_settings_of(*image, config).interval;
    const bool is_stale = samples.requested_from != controller::active_broker_epochs(*image) ||
                          shard_.now.steady - samples.requested_at >= interval;
    if (healed.needs_samples || (is_stale && controller::has_balance_targets(*image, config)))
      samples = co_await collect_disk_samples(shard_, image);
    healed = {};
    if (has_healing_work_) {
      healed = co_await healer.step(&samples);
      is_healing_stalled_ = healed.is_stalled;
      has_healing_work_ = !healed.is_idle || controller::healing_settings_of(*state_.committed(), config).is_enabled;
      if (healed.has_acted) made.intervals.reset();
    }
    if (!healed.is_busy && (!made.idle_at || last_change_ > *made.idle_at)) co_await balance(&samples, &made);
  }
}

task<> auto_balancer::balance(const controller::disk_samples* samples, progress* made) {
  const auto core = core_;
  const auto& config = shard_.config();
  const metadata::image_ptr image = state_.committed();
  made->idle_at.reset();
  // A broker that joined during the sampling has not reported its disks yet.
  if (controller::has_balance_targets(*image, config) &&
      samples->requested_from != controller::active_broker_epochs(*image))
    co_return;
  const auto step = co_await on_worker(shard_, work_class::bulk, [&] { return core->next(*image, config, *samples); });
  if (step.status) outbox_.add(balance_event(*step.status, step.remaining));
  if (step.is_idle) made->idle_at = image->position().index;
  if (step.actions.empty() && step.balanced.empty()) co_return;
  bool has_records = false;
  const auto decide = [&](const metadata::image& newest, random_source&) {
    auto records = controller::apply_balance_step(newest, config, step);
    has_records = !records.empty();
    return records;
  };
  const auto outcome = co_await wait_for<result<void>>([&](resumer<result<void>> done) {
    decides_.submit_planned(decide, std::move(done), {.reason = "automatic balancing"});
  });
  if (outcome && has_records) made->intervals.reset();
}

}  // namespace jackdaw::broker
