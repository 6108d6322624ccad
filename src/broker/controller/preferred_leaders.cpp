#include "preferred_leaders.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "context/waits.hpp"

namespace jackdaw::broker {
namespace {

// Also the time for which a broker must stay in sync, so that one that crashes right after startup leads nothing.
constexpr duration return_pass_interval = std::chrono::seconds(3);

}  // namespace

preferred_leaders::preferred_leaders(shard_context& control_shard, const cluster_state& state,
                                     active_controller& controller)
    : shard_(control_shard), state_(state), controller_(controller) {
  periodic_.spawn(elect_periodically());
  brokers_changed();
}

task<> preferred_leaders::submit(decide_function decide) {
  co_await wait_for<result<void>>(
      [&](resumer<result<void>> done) { controller_.submit_planned(std::move(decide), std::move(done)); });
}

task<> preferred_leaders::elect_periodically() {
  constexpr std::int64_t longest_seconds = 1'000'000'000;
  const auto seconds = std::min(shard_.config().leader_imbalance_check_interval_seconds, longest_seconds);
  std::optional<controller::partition_cursor> next;
  for (;;) {
    const duration delay = next ? duration::zero() : duration_of_ms(seconds * 1000);
    co_await pause(shard_, delay);
    const auto from = std::exchange(next, std::nullopt).value_or(controller::partition_cursor{});
    const auto decide = [&](const metadata::image& image, random_source&) {
      auto decided = controller::balance_leaders(image, shard_.config(), from);
      next = decided.reply.next;
      return std::move(decided.records);
    };
    co_await submit(decide);
  }
}

void preferred_leaders::brokers_changed() {
  if (returning_.is_idle()) returning_.spawn(return_leaderships());
}

// If the records are not committed, the next controller or the periodic election makes up for them.
task<> preferred_leaders::return_leaderships() {
  bool continues = false;
  while (continues || return_.is_needed(*state_.committed(), shard_.config())) {
    const duration delay = std::exchange(continues, false) ? duration::zero() : return_pass_interval;
    co_await pause(shard_, delay);
    const auto before = return_;
    const auto decide = [&](const metadata::image& image, random_source&) {
      return_ = before;
      auto records = return_.step(image, shard_.config());
      continues = return_.is_in_pass();
      return records;
    };
    co_await submit(decide);
  }
}

}  // namespace jackdaw::broker
