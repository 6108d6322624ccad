#include "remote_snapshots.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "backup_leaders.hpp"
#include "context/node_pools.hpp"
#include "context/waits.hpp"
#include "entry/remote_groups.hpp"
#include "entry/shard_state.hpp"
#include "jackdaw/base/say_once.hpp"
#include "jackdaw/metadata/remote_updates.hpp"
#include "jackdaw/restore/snapshots.hpp"
#include "member/cluster_member.hpp"
#include "partitions/tiering_activity.hpp"
#include "store_jobs.hpp"
#include "tiering_pools.hpp"

namespace jackdaw::broker {
namespace {

constexpr duration snapshot_check_interval = std::chrono::seconds(5);
constexpr duration stale_checkpoint_age = std::chrono::minutes(30);
// A slow leader can pause transactions for at most a twentieth of the time.
constexpr int checkpoint_retry_factor = 20;

struct uploaded_state {
  metadata::image_ptr image;
  std::size_t schema_bytes = 0;
  time_point at;

  // Without these changes, uploaded records would be unknown, undecodable or unprotected after a restore, or a promoted
  // topic would be a mirror again. Enabling or disabling tiering changes a config.
  bool lacks_definitions_of(const uploaded_state& next) const {
    return schema_bytes != next.schema_bytes || image->partition_count() != next.image->partition_count() ||
           !image->all_configs().is_same(next.image->all_configs()) || !image->acls().is_same(next.image->acls()) ||
           !image->credentials().is_same(next.image->credentials()) || !image->links().is_same(next.image->links()) ||
           !image->mirrors().is_same(next.image->mirrors());
  }
  // An estimate, because a renewal can share its log entry with other records.
  bool lacks_only_renewals_of(const uploaded_state& next) const {
    return next.image->position().index - image->position().index <=
           next.image->claim().sequence - image->claim().sequence;
  }
};

// Lasts while this node is the maintenance broker of one root.
struct snapshot_duty {
  std::string root;
  time_point since;
  restore::snapshot_uploader uploader{};
  uploaded_state last{};
  time_point next_checkpoint = time_point::min();
  duration checkpoint_backoff{};
  std::string checkpoint_error{};  // of the last attempt
  std::map<std::pair<uuid, partition_id>, time_point> missing_since{};
  say_once errors{say_once_limits{.again_after = std::chrono::minutes(1)}};
  say_once warnings{say_once_limits{.again_after = std::chrono::hours(1)}};
};

// A broker without a quorum leader may have been replaced, and its stale snapshot would become the newest.
bool can_upload_snapshot(shard_state& s) {
  const auto* node = s.metadata->raft();
  return node != nullptr && node->leader() != broker_id{} && s.metadata->is_up_to_date() &&
         tiering_pools_of(s).remote_marker == marker_state::present;
}

checkpoint_query checkpoint_query_for(shard_state& s, const snapshot_duty& duty) {
  checkpoint_query query;
  query.restorable = duty.uploader.checkpoints().restorable();
  const auto& image = *s.metadata->committed();
  for (const auto& [id, topic] : image.topics()) {
    if (is_backed_up(image, s.config(), *topic)) query.backed_up_topics.push_back(id);
  }
  return query;
}

// While deletions are suspended, the snapshots from before the restart may be the only ones of the original cluster.
// Their timestamps are from other clocks, so only this broker's own uploads are known to be later.
tier::deletion_schedule snapshot_schedule(shard_state& s) {
  auto schedule = deletion_schedule_of(s);
  // The upload's own verification can still find a restart or a dispute.
  const bool is_verified = tiering_pools_of(s).remote_root.lock()->verified_until > s.now.steady;
  schedule.is_suspended = schedule.is_suspended || !is_verified;
  return schedule;
}

// With a checkpoint, or with a partial copy of the metadata log, the groups are not from the image's position. A
// restore tolerates that: it clamps offsets to the restored logs and assigns new producer IDs. Offsets and transactions
// always match each other.
task<result<void>> upload_committed_state(shard_state& s, snapshot_duty* duty, coordinator::group_table groups,
                                          std::optional<restore::timed_checkpoint> cut) {
  const auto image = s.metadata->committed();
  if (image->remote_roots().back() != duty->root) co_return fail(errc::closed, "the cluster has moved to another root");
  auto parts = s.metadata->state().parts().share();
  parts.groups = std::move(groups);
  const restore::record_source others = [&parts](const auto& yield) { parts.for_each_record(yield); };
  const auto now = s.now.wall;
  duty->uploader.set_schedule(snapshot_schedule(s));
  const store_job upload = [&](tier::object_store& store) {
    auto uploaded = duty->uploader.upload(store, *image, others, now, cut ? &*cut : nullptr);
    parts.groups = coordinator::group_table();  // too large to free on shard 0
    return uploaded;
  };
  const job_report report = [&](const result<void>&) {
    log_deletions(s, duty->uploader.take_deleted(), "obsolete metadata snapshot");
    s.partitions.tiering_counters().waiting_snapshot_bytes = duty->uploader.waiting_bytes();
  };
  co_return co_await run_store_job(s, work_class::remote_control, upload, &report);
}

task<result<void>> upload_plain_snapshot(shard_state& s, snapshot_duty* duty) {
  const coordinator::state_filter everything{.include_groups = true, .include_transactions = true};
  auto groups = co_await read_current_groups(s, everything);
  if (!groups) co_return fail(errc::unreachable, "the active controller did not return the offsets and transactions");
  co_return co_await upload_committed_state(s, duty, std::move(*groups), std::nullopt);
}

std::string sampled_partition_name(const metadata::image& image, const tier::log_sample& sample) {
  const auto* topic = image.find_topic(sample.topic);
  return fmt::format("{}-{}", topic != nullptr ? topic->name() : to_string(sample.topic), sample.partition.value());
}

// Without the sample, the checkpoint could be complete although the committed transaction's records are not uploaded.
result<void> check_missing_samples(const fetched_checkpoint& taken) {
  if (std::ranges::none_of(taken.cut.logs, &tier::log_sample::degrades_checkpoint)) return {};
  for (const auto& [id, transaction] : taken.groups.transactions().all()) {
    if (transaction->state != metadata::transaction_state::prepare_commit) continue;
    for (const auto& p : transaction->partitions) {
      const auto* sample = taken.cut.find(p.topic_id, p.partition);
      if (sample != nullptr && sample->degrades_checkpoint())
        return fail(errc::unreachable,
                    fmt::format("partition {}-{} is unavailable, and a transaction is committing there", p.topic,
                                p.partition.value()));
    }
  }
  return {};
}

// A checkpoint does not wait for a partition without a sample. During an election, it would therefore complete without
// the uploads that all other checkpoints wait for, and replace a consistent one.
result<void> check_outage_durations(const shard_state& s, const tier::checkpoint& cut, snapshot_duty& duty) {
  const auto earlier = std::exchange(duty.missing_since, {});
  result<void> outcome;
  for (const auto& sample : cut.logs) {
    if (!sample.degrades_checkpoint()) continue;
    const std::pair key(sample.topic, sample.partition);
    const auto found = earlier.find(key);
    const auto since = duty.missing_since[key] = found != earlier.end() ? found->second : s.now.steady;
    if (!outcome || s.now.steady - since >= duration_of_ms(cut.objective_ms)) continue;
    outcome = fail(errc::unreachable, fmt::format("partition {} is unavailable",
                                                  sampled_partition_name(*s.metadata->committed(), sample)));
  }
  return outcome;
}

// Nothing if no checkpoint could be taken; otherwise the outcome of the upload.
task<std::optional<result<void>>> upload_checkpoint(shard_state& s, snapshot_duty* duty) {
  // Transactions must not pause for a checkpoint that cannot be stored.
  const store_job nothing = [](tier::object_store&) { return result<void>(); };
  auto outcome = co_await run_store_job(s, work_class::remote_control, nothing);
  if (!outcome) {
    duty->checkpoint_error = outcome.error().detail;
    co_return outcome;
  }
  const auto started = s.now.steady;
  auto taken = co_await fetch_checkpoint(s, checkpoint_query_for(s, *duty));
  const auto paused = std::min<duration>(s.now.steady - started, tier::checkpoint_pause_max);
  if (taken) taken->cut.objective_ms = tier::checkpoint_objective_ms(s.config().remote.snapshot_interval_ms);
  outcome = taken ? check_outage_durations(s, taken->cut, *duty) : taken.error();
  if (outcome) outcome = check_missing_samples(*taken);
  const bool is_taken = outcome.has_value();
  if (is_taken) {
    std::optional<restore::timed_checkpoint> cut({std::move(taken->cut), started});
    outcome = co_await upload_committed_state(s, duty, std::move(taken->groups), std::move(cut));
  }
  // Each attempt can pause transactions and start backups, so retries slow down to the normal interval.
  const auto interval = duration_of_ms(s.config().remote.snapshot_interval_ms);
  const auto backoff_time = std::clamp<duration>(2 * duty->checkpoint_backoff, interval / 16, interval);
  duty->checkpoint_backoff = outcome ? duration{} : backoff_time;
  duty->next_checkpoint =
      outcome ? started + interval : std::max(started + backoff_time, s.now.steady + checkpoint_retry_factor * paused);
  duty->checkpoint_error = outcome ? std::string() : outcome.error().detail;
  if (is_taken) co_return outcome;
  s.log(log_component::server, log_level::debug, "Checkpoint abandoned: " + duty->checkpoint_error);
  co_return std::nullopt;
}

std::string stale_checkpoint_cause(const metadata::image& image, const snapshot_duty& duty) {
  if (!duty.checkpoint_error.empty()) return "The last attempt failed: " + duty.checkpoint_error;
  const auto* oldest = duty.uploader.checkpoints().oldest_incomplete();
  if (oldest == nullptr) return "No checkpoint is pending";
  if (oldest->missing.empty()) return "The pending checkpoint waited for a topic that is now deleted";
  const auto& sample = oldest->missing.front();
  return fmt::format("Partition {} is not uploaded up to offset {}", sampled_partition_name(image, sample),
                     sample.end.value());
}

time_point newest_complete_time(const shard_state& s, const snapshot_duty& duty) {
  if (const auto& complete = duty.uploader.checkpoints().newest_complete()) return complete->taken_at;
  const auto listed = duty.uploader.oldest_checkpoint_time();
  if (!listed) return duty.since;
  return s.now.steady - duration_of_ms(std::max<std::int64_t>(subtract_ms(s.now.wall, listed->value).value, 0));
}

void report_checkpoint_age(shard_state& s, snapshot_duty& duty, duration interval) {
  const auto& image = *s.metadata->committed();
  auto& activity = s.partitions.tiering_counters();
  const auto at = newest_complete_time(s, duty);
  const auto age = s.now.steady - at;
  const bool is_stale = age >= stale_checkpoint_age && age / 3 >= interval;
  activity.checkpoint_complete_at = at;
  activity.stale_checkpoint_cause = is_stale ? stale_checkpoint_cause(image, duty) : std::string();
  if (!is_stale || !duty.warnings.should_say({}, s.now.steady)) return;
  s.log(log_component::server, log_level::warning,
        fmt::format("No recent complete checkpoint (age_minutes={}): a restore would lose newer transactions and group "
                    "offsets. {}",
                    std::chrono::duration_cast<std::chrono::minutes>(age).count(), activity.stale_checkpoint_cause));
}

task<> upload_if_due(shard_state& s, snapshot_duty* duty, duration interval) {
  auto& activity = s.partitions.tiering_counters();
  const auto& last = duty->last;
  uploaded_state next{s.metadata->committed(), s.metadata->state().schemas().bytes(), s.now.steady};
  if (!activity.snapshot_current_at || (last.image && last.lacks_only_renewals_of(next)))
    activity.snapshot_current_at = next.at;
  const bool is_due = !last.image || (last.image->position() != next.image->position() &&
                                      (next.at - last.at >= interval || last.lacks_definitions_of(next)));
  std::optional<result<void>> uploaded;
  if (next.at >= duty->next_checkpoint && can_upload_snapshot(s)) uploaded = co_await upload_checkpoint(s, duty);
  if (!uploaded && is_due && can_upload_snapshot(s)) uploaded = co_await upload_plain_snapshot(s, duty);
  if (!uploaded) co_return;
  if (uploaded->has_value()) {
    activity.snapshot_current_at = next.at;
    duty->last = std::move(next);
  } else if (uploaded->error().code != errc::closed) {
    activity.events.add<metrics::metric::remote_snapshot_errors>();
    if (duty->errors.should_say({}, s.now.steady))
      s.log(log_component::server, log_level::warning,
            "Metadata snapshot upload failed; retrying: " + uploaded->error().detail);
  }
}

}  // namespace

task<> upload_snapshots(shard_state& control_shard) {
  auto& s = control_shard;
  const auto interval = duration_of_ms(s.config().remote.snapshot_interval_ms);
  const auto period = std::min(interval, snapshot_check_interval);
  for (std::optional<snapshot_duty> duty;;) {
    co_await pause(s, period);
    const auto& image = *s.metadata->committed();
    if (!s.is_let_in(image) || metadata::maintenance_broker(image) != s.node_id() || image.remote_roots().empty()) {
      duty.reset();
      s.partitions.tiering_counters().snapshot_current_at.reset();
      s.partitions.tiering_counters().checkpoint_complete_at.reset();
      s.partitions.tiering_counters().stale_checkpoint_cause.clear();
      s.partitions.tiering_counters().waiting_snapshot_bytes = 0;
      continue;
    }
    if (!duty || duty->root != image.remote_roots().back())
      duty = snapshot_duty{.root = image.remote_roots().back(), .since = s.now.steady};
    co_await upload_if_due(s, &*duty, interval);
    report_checkpoint_age(s, *duty, interval);
  }
}

}  // namespace jackdaw::broker
