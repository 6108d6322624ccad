#include "leader_reconciler.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "partitions/requests/marker_batch.hpp"

namespace jackdaw::broker {

const metadata::remote_log* leader_reconciler::remote_log_of(const partition& p) const {
  return shard_.image->find_remote_log(p.topic_id(), p.name().partition);
}

bool leader_reconciler::is_reconciled(const metadata::image& image, partition& p) {
  if (must_find_lost_uploads(image, p) || must_load_tail(image, p)) return false;
  const auto* remote = image.find_remote_log(p.topic_id(), p.name().partition);
  if (remote == nullptr) return true;
  if (!tier::continues_remote_log(p.log(), *remote)) return false;
  if (p.is_mirror()) return true;  // the link copies the missing markers again
  // Once only, because a recovery can lose the markers again.
  if (p.find_attachment<progress>() != nullptr &&
      std::exchange(p.attachment<progress>().completed_in, leader_epoch{}) == p.epoch())
    return true;
  return p.log().last_stable_offset(p.log().log_end_offset()) > remote->end ||
         std::ranges::none_of(p.log().describe_producers(),
                              [&](const auto& producer) { return tier::lacks_marker(*remote, producer); });
}

partition* leader_reconciler::find_elected(const partition_key& key) const {
  auto* p = partitions_.find_open(key);
  if (p == nullptr || p->preparer() != &owner_ || partitions_.is_closed()) return nullptr;
  return p->health().has_unreported_fault() ? nullptr : p;
}

task<> leader_reconciler::take_step(partition_key key, leader_epoch epoch) {
  auto* p = find_elected(key);
  if (p == nullptr || is_reconciled(*shard_.image, *p)) co_return;  // for example, tiering was disabled
  const auto* remote = remote_log_of(*p);
  if (must_find_lost_uploads(*shard_.image, *p)) {
    co_await recover_uploads(key, epoch);
  } else if (must_load_tail(*shard_.image, *p) &&
             (remote == nullptr || tier::continues_remote_log(p->log(), *remote))) {
    co_await load_tail(key, epoch);
  } else {
    co_await attempt(key, epoch, remote->end);
  }
}

partition* leader_reconciler::find_idle(const partition_key& key, leader_epoch epoch) const {
  auto* p = find_elected(key);
  return p != nullptr && p->epoch() == epoch && p->may_start(operation::replicate) ? p : nullptr;
}

task<> leader_reconciler::restart_log(partition_key key, leader_epoch epoch,
                                      unique_function<std::optional<log_truncation>(partition&)> plan) {
  auto* p = find_idle(key, epoch);
  if (p == nullptr || !plan(*p)) co_return;
  auto lease = co_await p->reserve(operation::truncation);
  if (!lease || find_elected(key) == nullptr || lease->epoch() != epoch) co_return;
  auto wanted = plan(*lease);
  if (!wanted) co_return;
  [[maybe_unused]] const auto logged = co_await partition::truncate(std::move(lease), std::move(*wanted));
}

partition* leader_reconciler::find_writable(const partition_key& key, leader_epoch epoch, offset tiered_end) const {
  auto* p = find_idle(key, epoch);
  const auto* remote = p == nullptr ? nullptr : remote_log_of(*p);
  return remote != nullptr && remote->end == tiered_end ? p : nullptr;
}

task<> leader_reconciler::attempt(partition_key key, leader_epoch epoch, offset tiered_end) {
  auto* p = find_writable(key, epoch, tiered_end);
  if (p == nullptr) co_return;
  std::optional<tier::restart_point> point = tier::restart_point{tiered_end};
  if (!remote_log_of(*p)->ranges.empty()) point = co_await loader_.load(key, epoch, tiered_end);
  if (!point) co_return;
  unique_function<std::optional<log_truncation>(partition&)> plan =
      [&](partition& current) -> std::optional<log_truncation> {
    const auto* remote = remote_log_of(current);
    if (remote == nullptr || remote->end != point->at || tier::continues_remote_log(current.log(), *remote))
      return std::nullopt;
    return restart_of(current, *point);
  };
  co_await restart_log(key, epoch, std::move(plan));
  p = find_writable(key, epoch, point->at);
  if (p == nullptr || !tier::continues_remote_log(p->log(), *remote_log_of(*p))) co_return;
  if (must_load_tail(*shard_.image, *p)) co_return;  // the tail and its plan decide the open transactions
  if (!p->is_mirror() && !complete_transactions(*p, *point)) co_return;
  p->attachment<progress>().completed_in = epoch;
}

log_truncation leader_reconciler::restart_of(const partition& p, const tier::restart_point& point) const {
  log_truncation restart{.to = point.at, .restarts = true, .reason = "behind the remote log"};
  if (!remote_log_of(p)->ranges.empty()) restart.prefix = point.prefix;
  if (p.log().log_end_offset() < point.at) return restart;
  restart.reason = "diverged from the remote log";
  restart.is_unexpected = !shard_.image->find_partition(p.topic_id(), p.name().partition)->leader_recovering;
  return restart;
}

bool leader_reconciler::complete_transactions(partition& p, const tier::restart_point& point) {
  for (const auto& producer : p.log().describe_producers()) {
    if (!tier::lacks_marker(*remote_log_of(p), producer)) continue;
    const auto outcome = std::ranges::find(point.transactions, producer.id, &tier::transaction_outcome::id);
    const bool is_known = outcome != point.transactions.end();
    // The uploader never saw this transaction, because its first records were deleted. The coordinator completes it.
    if (!is_known && !point.lacks_state) continue;
    const bool commits = is_known && outcome->is_committed;
    if (!append_marker(p, producer, commits)) return false;
    shard_.log(log_level::info,
               fmt::format("Rewrote a lost transaction marker (partition={} producer_id={} result={})",
                           log::directory_name(p.name()), producer.id.value(), commits ? "commit" : "abort"));
  }
  return true;
}

bool leader_reconciler::append_marker(partition& p, const log::producer_description& producer, bool commits) {
  const marker_fields marker{producer.id, producer.epoch, std::max(producer.coordinator_epoch, 0), commits};
  const auto batch = marker_batch(marker, shard_.now.wall);
  return append_replicated(shard_, p, {batch->data(), batch->size()}, log::append_origin::coordinator);
}

task<result<void>> leader_reconciler::read_store(store_read read) {
  const auto store = shard_.server().remote_store;
  if (!store) co_return fail(errc::invalid_argument, "jackdaw.remote.storage.url is not set");
  co_return co_await on_worker(shard_, work_class::remote_control, [&] { return read(*store); });
}

task<> leader_reconciler::report_and_back_off(partition_key key, const char* what, error why, const char* advice) {
  constexpr duration store_backoff_max = std::chrono::seconds(5);
  const auto* p = partitions_.find_open(key);
  if (p == nullptr) co_return;
  const auto name = log::directory_name(p->name());
  if (why.code == errc::corrupt) partitions_.tiering_counters().events.add<metrics::metric::remote_corrupt_objects>();
  // A store outage affects all partitions, so one line is enough.
  const bool is_permanent = tier::is_unusable_object(why);
  if (logged_.should_say(is_permanent ? name + why.detail : std::string(what), shard_.now.steady)) {
    shard_.log(is_permanent ? log_level::error : log_level::warning,
               fmt::format("{} (partition={}): {}. {}", what, name, to_string(why), advice));
  }
  const auto delay = std::min<duration>(duration_of_ms(shard_.config().remote.task_interval_ms), store_backoff_max);
  co_await pause(shard_, delay);
}

}  // namespace jackdaw::broker
