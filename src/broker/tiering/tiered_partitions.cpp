#include "tiered_partitions.hpp"

#include <algorithm>

#include "backup_leaders.hpp"
#include "backup_recovery.hpp"
#include "jackdaw/base/streams_topics.hpp"
#include "jackdaw/log/tiered.hpp"
#include "jackdaw/metadata/remote_updates.hpp"
#include "jackdaw/tier/backup.hpp"
#include "jackdaw/tier/reconciliation.hpp"
#include "leader_reconciler.hpp"
#include "partitions/topic_settings.hpp"
#include "remote_leaders.hpp"
#include "remote_reads.hpp"
#include "restored_tails.hpp"
#include "store_jobs.hpp"
#include "tiered_logs.hpp"
#include "tiering.hpp"
#include "tiering_pools.hpp"
#include "upload_recovery.hpp"

namespace jackdaw::broker {
namespace {

struct backup_hold final : partition_attachment {
  offset from{0};
  time_point until = time_point::min();
};

// Another in-sync replica may then have committed records that are not uploaded. After a restore, none has.
bool lacks_own_uploads(const metadata::image& image, const partition& p) {
  // A topic restore copies its ranges to the cluster's own root.
  if (find_restored_tail(image, p.key()) != nullptr && is_restored_topic(*image.find_topic(p.topic_id()))) return false;
  const auto* remote = image.find_remote_log(p.topic_id(), p.name().partition);
  return remote != nullptr && !remote->ranges.empty() &&
         remote->ranges.back().root.value() >= tier::first_root_of_cluster(image.remote_roots()).value() &&
         !tier::continues_remote_log(p.log(), *remote);
}

}  // namespace

void hold_removals_for_backup(partition& p, offset from, time_point until) {
  auto& hold = p.attachment<backup_hold>();
  hold.from = from;
  hold.until = until;
}

tiered_partitions::tiered_partitions(shard_context& shard, partition_store& partitions, tiering* store)
    : shard_(shard), partitions_(partitions), store_(store), retention_(shard, partitions) {
  partitions.attach(*this);
  partitions.sources().remote = this;
}

tiered_partitions::~tiered_partitions() = default;

void tiered_partitions::apply(const metadata::delta& change) {
  for (const auto& [topic_id, index] : change.remote_logs) {
    if (auto* p = partitions_.find_open({topic_id, index})) apply_remote_start(shard_, *p);
  }
}

restart_loader& tiered_partitions::loader() {
  if (!loader_) loader_ = std::make_unique<restart_loader>(shard_, partitions_);
  return *loader_;
}

// ---- roles

std::optional<std::string_view> tiered_partitions::obstacle_to(replica::role role, partition& p) {
  const auto& image = *shard_.image;
  if (role != replica::role::leading) return std::nullopt;
  if (backup_recovery::is_needed(shard_, p)) {
    if (backup_recovery::must_report_loss(p)) partitions_.report_lost_records(p);
    return "this replica is recovering from its backup";
  }
  if (!upload_recovery::is_needed(image, p) && leader_reconciler::is_reconciled(image, p)) return std::nullopt;
  if (lacks_own_uploads(image, p) &&
      partitions_.has_other_in_sync(*image.find_partition(p.topic_id(), p.name().partition)))
    partitions_.report_lost_records(p);
  return "this replica is recovering from tiered storage";
}

task<> tiered_partitions::prepare(partition_key key, leader_epoch epoch) {
  if (!reconciler_) {
    const partition_extension& self = *this;
    auto* commits = store_ != nullptr ? store_->commits.get() : nullptr;
    reconciler_ = std::make_unique<leader_reconciler>(shard_, partitions_, self, loader(), commits);
    backup_recovery_ = std::make_unique<backup_recovery>(shard_, *reconciler_);
    upload_recovery_ = std::make_unique<upload_recovery>(shard_, *reconciler_, commits);
  }
  const auto* p = partitions_.find_open(key);
  if (p != nullptr && backup_recovery::is_needed(shard_, *p)) return backup_recovery_->take_step(key, epoch);
  if (p != nullptr && upload_recovery::is_needed(*shard_.image, *p)) return upload_recovery_->take_step(key, epoch);
  return reconciler_->take_step(key, epoch);
}

offset tiered_partitions::initial_high_watermark(replica::role role, const partition& p, offset known) const {
  const auto* remote = shard_.image->find_remote_log(p.topic_id(), p.name().partition);
  if (remote == nullptr) return known;
  if (role == replica::role::leading) return std::max(known, remote->end);
  // Consumers must not read diverged records while the leader has not yet told this replica where to truncate.
  const auto relation = tier::relation_to(*remote, p.log().epochs(), p.log().log_end_offset());
  return relation == tier::log_relation::diverged ? p.log().log_start_offset() : known;
}

// ---- deletion

// The leader's log start offset can be its own. A follower may have records that still need to be uploaded.
bool tiered_partitions::update_log_start(partition& p) {
  const bool has_ranges = has_remote_ranges(shard_, p);
  if (has_ranges || !p.is_following()) apply_remote_start(shard_, p);  // a follower calls this for each response
  return has_ranges;
}

// Without a store, this is the only check of tiered logs.
void tiered_partitions::before_retention() {
  if (!shard_.image->remote_topics().empty()) retention_.check();
}

void tiered_partitions::limit(const partition& p, deletion_limits& limits) const {
  if (lacks_restored_records(*shard_.image, p)) limits.keeps_segments = true;
  const auto* hold = p.find_attachment<backup_hold>();
  if (hold != nullptr && p.as_leading() != nullptr && shard_.now.steady < hold->until)
    limits.removals_below = std::min(limits.removals_below, hold->from);
  limits.retention_below = std::min(limits.retention_below, deletable_end(p));
}

// Kafka Streams continually deletes the repartition records that it has processed.
bool tiered_partitions::keeps_unuploaded_records(const partition& p) const {
  return store_ != nullptr && shard_.dynamic.remote.undo_ms > 0 && p.as_leading() != nullptr &&
         !is_repartition_topic(p.name().topic) && !tiering_pools_of(shard_).is_low_on_space(p.directory());
}

// An undo period can only bring back the records that were uploaded before their deletion.
offset tiered_partitions::deletable_end(const partition& p) const {
  constexpr offset unlimited{INT64_MAX};
  if (!keeps_unuploaded_records(p)) return unlimited;
  const auto& config = p.log().config();
  if (!config.remote_storage_enable) {
    const auto* hold = p.find_attachment<backup_hold>();
    return hold != nullptr && shard_.now.steady < hold->until ? std::max(hold->from, p.log().log_start_offset())
                                                              : unlimited;
  }
  if (config.remote_max_local_only_ms < 0 || config.remote_log_copy_disable) return unlimited;
  const auto& remote = metadata::log_or_empty(shard_.image->find_remote_log(p.topic_id(), p.name().partition));
  // No upload can succeed after a gap between the tiers.
  const offset end = std::max(remote.end, p.log().log_start_offset());
  return end < p.log().local_log_start_offset() ? unlimited : end;
}

bool tiered_partitions::awaits_upload(partition& p, offset end) {
  if (!keeps_unuploaded_records(p)) return false;
  const bool is_tiered = p.log().config().remote_storage_enable;
  if (!is_tiered) store_->backups->upload_until(p.key(), end);
  if (end <= deletable_end(p)) return false;
  if (!is_tiered) return true;
  const auto segments = log::local_segments(p.log(), end - 1);
  if (!segments.empty() && segments.front().is_active && p.may_start(operation::roll) &&
      p.maintain([this](log::partition_log& log) { return log.roll(shard_.now.wall); }))
    partitions_.flush(p);
  store_->leaders->check_soon(p.key());
  return true;
}

// ---- the bucket

remote_records tiered_partitions::read(const partition& p, const remote_query& query, const read_terms& terms) {
  return store_ != nullptr ? store_->reads->read(p, query, terms) : remote_records{remote_status::failed};
}

task<result<timestamp_match>> tiered_partitions::search(timestamp_query query, timestamp_match local) {
  if (store_ == nullptr) co_return fail(errc::unreachable, "this broker has no remote store");
  co_return co_await store_->reads->search(query, local);
}

task<result<backed_up_records>> tiered_partitions::read_backup(partition_key key, offset from) {
  const auto image = shard_.image;
  const auto* topic = image->find_topic(key.topic_id);
  if (topic == nullptr || image->remote_roots().empty() || !is_backed_up(*image, shard_.config(), *topic))
    co_return backed_up_records{};
  if (store_ == nullptr) co_return fail(errc::unreachable, "this broker has no remote store");
  const tier::log_location where{image->remote_roots(), key.topic_id, {}, key.partition};
  backed_up_records out;
  const store_job job = [&](tier::object_store& store) -> result<void> {
    auto found = tier::read_backup(store, where, from);
    if (!found) return found.error();
    out = {std::move(found->records), found->end};
    return {};
  };
  const auto outcome = co_await run_read_job(shard_, job, backup_listing_headroom);
  if (!outcome) co_return outcome.error();
  co_return out;
}

task<std::optional<log_truncation>> tiered_partitions::find_restart(partition_key key, leader_epoch epoch,
                                                                    offset earliest) {
  auto point = co_await loader().load(key, epoch, earliest);
  if (!point) co_return std::nullopt;
  co_return log_truncation{point->at, true, "the next records are in tiered storage", std::move(point->prefix)};
}

task<result<void>> tiered_partitions::commit_log_start(partition_key key, offset start) {
  return store_->leaders->commit_start(key, start);
}

}  // namespace jackdaw::broker
