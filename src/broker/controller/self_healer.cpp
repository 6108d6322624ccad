#include "self_healer.hpp"

#include <chrono>

#include "context/calls.hpp"
#include "jackdaw/protocol/block_device_tag.hpp"
#include "jackdaw/protocol/messages/alter_replica_log_dirs.hpp"
#include "jackdaw/protocol/messages/describe_log_dirs.hpp"

namespace jackdaw::broker {
namespace {

constexpr duration log_dirs_timeout = std::chrono::seconds(10);

task<> collect_broker_sample(shard_context& shard, broker_id id, controller::disk_samples* into) {
  protocol::describe_log_dirs_request request;
  request.topics = std::nullopt;
  request.unknown_tags.add({protocol::block_device_tag, {}});
  const auto response = co_await call(shard, to_broker(id), request, into->requested_at + log_dirs_timeout);
  if (response && response->body.error_code == protocol::error_code::cluster_authorization_failed)
    into->unauthorized.insert(id);
  if (!response || response->body.error_code != protocol::error_code::none || response->body.results.empty()) co_return;
  auto sample = co_await on_worker(shard, work_class::bulk, [&] { return controller::sample_of(id, response->body); });
  into->brokers.emplace(id, std::move(sample));
}

task<protocol::error_code> place_in_directory(shard_context& shard, controller::partition_name partition,
                                              controller::replica_location where) {
  protocol::alter_replica_log_dirs_request request;
  auto& directory = request.dirs.emplace_back();
  directory.path = where.directory;
  auto& topic = directory.topics.emplace_back();
  topic.name = partition.first;
  topic.partitions.push_back(partition.second);
  const auto response = co_await call(shard, to_broker(where.broker), request, shard.now.steady + log_dirs_timeout);
  if (!response || response->body.results.empty() || response->body.results[0].partitions.empty())
    co_return protocol::error_code::network_exception;
  co_return response->body.results[0].partitions[0].error_code;
}

events::event healing_status_event(const controller::healing_status& status) {
  using phase = controller::healing_status::phase;
  auto type = events::event_type::self_healing_completed;
  if (status.is == phase::running) type = events::event_type::self_healing_started;
  if (status.is == phase::paused) type = events::event_type::self_healing_paused;
  if (status.is == phase::stalled) type = events::event_type::self_healing_stalled;
  if (status.is == phase::stopped) type = events::event_type::self_healing_stopped;
  events::event e(type);
  e.with_optional("reason", status.reason);
  return e;
}

events::event healing_action_event(const controller::healing_action& action) {
  const auto text = [&](const controller::replica_location& where) {
    const std::string broker = "broker " + std::to_string(where.broker.value());
    return action.is_local() ? where.directory + " on " + broker : broker;
  };
  const bool is_cancel = action.what == controller::healing_action::kind::cancel;
  events::event e(is_cancel ? events::event_type::self_healing_move_cancelled
                            : events::event_type::self_healing_move_started);
  e.with("topic", action.partition.first).with("partition", std::int64_t{action.partition.second.value()});
  if (!is_cancel) e.with("source", text(action.source)).with("destination", text(action.destination));
  e.with("reason", action.reason);
  return e;
}

}  // namespace

task<controller::disk_samples> collect_disk_samples(shard_context& control_shard, metadata::image_ptr image) {
  controller::disk_samples samples{control_shard.now.steady, controller::active_broker_epochs(*image), {}};
  std::vector<task<>> parts;
  for (const auto& entry : samples.requested_from)
    parts.push_back(collect_broker_sample(control_shard, entry.first, &samples));
  if (!parts.empty()) co_await when_all(std::move(parts));
  co_return samples;
}

task<healing_outcome> self_healer::step(const controller::disk_samples* samples) {
  using phase = controller::healing_status::phase;
  const metadata::image_ptr image = state_.committed();
  const auto& config = shard_.config();
  const time_point now = shard_.now.steady;
  const auto next =
      co_await on_worker(shard_, work_class::bulk, [&] { return core_.next(*image, config, *samples, now); });
  if (next.status) outbox_.add(healing_status_event(*next.status));
  healing_outcome out;
  out.needs_samples = next.needs_samples;
  out.is_busy = core_.is_running() || !next.actions.empty();
  out.is_stalled = core_.status().is == phase::stalled;
  out.is_idle = next.is_idle;
  if (!next.actions.empty()) {
    out.has_acted = co_await execute(&next);
    out.has_failed = !out.has_acted;
  }
  for (const auto& placed : next.placements) co_await place_in_directory(shard_, placed.first, placed.second);
  if (next.is_idle) core_ = {};
  co_return out;
}

task<bool> self_healer::execute(const controller::healing_step* next) {
  std::vector<controller::healing_action> applied;
  const auto decide = [&](const metadata::image& newest, random_source&) {
    auto valid = controller::apply_healing_step(newest, shard_.config(), *next);
    applied = std::move(valid.actions);
    return std::move(valid.records);
  };
  const auto outcome = co_await wait_for<result<void>>([&](resumer<result<void>> done) {
    decides_.submit_planned(decide, std::move(done), {.reason = "self-healing"});
  });
  if (!outcome) co_return false;
  bool has_acted = false;
  for (const auto& action : applied) {
    const bool is_cancel = action.what == controller::healing_action::kind::cancel;
    const auto& where = is_cancel ? action.source : action.destination;
    // The destination may not have created a new replica yet. A later step then repeats the request.
    if (action.is_local() || (!is_cancel && !where.directory.empty())) {
      const auto error = co_await place_in_directory(shard_, action.partition, where);
      if (error == protocol::error_code::cluster_authorization_failed && action.is_local())
        core_.directory_move_unauthorized(shard_.now.steady);
      if (error != protocol::error_code::none && action.is_local()) continue;
    }
    outbox_.add(healing_action_event(action));
    has_acted = true;
  }
  co_return has_acted;
}

}  // namespace jackdaw::broker
