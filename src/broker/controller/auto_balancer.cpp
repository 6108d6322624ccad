#include "auto_balancer.hpp"

#include <algorithm>
#include <chrono>

#include "context/waits.hpp"
#include "jackdaw/base/backoff.hpp"
#include "jackdaw/controller/auto_balance.hpp"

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

}  // namespace

auto_balancer::auto_balancer(shard_context& control_shard, const cluster_state& state, active_controller& decides,
                             event_outbox& outbox)
    : shard_(control_shard), state_(state), decides_(decides), outbox_(outbox), tasks_(control_shard.tasks) {
  wake();
}

void auto_balancer::applied() {
  if (state_.last_change_for_leaders() != last_change_) wake();
}

void auto_balancer::wake() {
  last_change_ = state_.last_change_for_leaders();
  if (!tasks_.is_idle() || !controller::is_auto_balance_enabled(*state_.committed(), shard_.config())) return;
  if (!core_) core_ = std::make_shared<controller::balancer>();
  tasks_.spawn(run());
}

task<> auto_balancer::run() {
  const auto core = core_;
  const auto& config = shard_.config();
  for (auto intervals = balance_intervals;;) {
    co_await pause(shard_, intervals.next());
    const metadata::image_ptr image = state_.committed();
    const auto step = co_await on_worker(shard_, work_class::bulk, [&] { return core->next(*image, config); });
    if (step.status) outbox_.add(balance_event(*step.status, step.remaining));
    if (step.is_idle && last_change_ <= image->position().index) co_return;
    if (step.actions.empty() && step.balanced.empty()) continue;
    bool has_records = false;
    const auto decide = [&](const metadata::image& newest, random_source&) {
      auto records = controller::apply_balance_step(newest, config, step);
      has_records = !records.empty();
      return records;
    };
    const auto outcome = co_await wait_for<result<void>>([&](resumer<result<void>> done) {
      decides_.submit(decide, std::move(done), {.reason = "automatic balancing"});
    });
    if (outcome && has_records) intervals.reset();
  }
}

}  // namespace jackdaw::broker
