#include <fmt/format.h>

#include <algorithm>

#include "context/calls.hpp"
#include "jackdaw/base/quorum_recovery.hpp"
#include "jackdaw/protocol/messages/list_offsets.hpp"
#include "jackdaw/protocol/partition_rows.hpp"
#include "jackdaw/tier/copy_uploads.hpp"
#include "jackdaw/tier/deletion_queue.hpp"
#include "jackdaw/tier/discovery.hpp"
#include "led_log.hpp"
#include "partitions/partition_store.hpp"

namespace jackdaw::broker {
namespace {

result<void> result_of_commit(commit_outcome outcome) {
  if (outcome == commit_outcome::unknown) return uncommitted_error();
  if (outcome == commit_outcome::rejected) return fail(errc::closed, "the remote log or its leader changed");
  return {};
}

task<result<void>> run_partition_cleanup(led_log* led, tier::cleanup_job job) {
  return run_cleanup(led->shard, &led->partitions.tiering_counters(), led->key.topic_id, std::move(job));
}

// The start mark is not left to the deletion, because a restore to an earlier time would not see it.
task<result<void>> queue_expired_objects(led_log* led, offset start, std::int64_t size_bytes) {
  if (const auto allowed = check_deletions_allowed(led->shard); !allowed) co_return allowed;
  const auto where = led->location();
  const tier::queued_deletion entry{.topic = where.topic,
                                    .generation = where.generation,
                                    .partition = where.partition,
                                    .recoveries = recovery_generation(led->epoch),
                                    .end = start,
                                    .size_bytes = size_bytes};
  const bool needs_mark = led->marked_start < start;
  const auto key = tier::start_mark_key(where, {start, entry.recoveries});
  const store_job put = [&](tier::object_store& store) {
    const auto marked = needs_mark ? tier::put_bytes(store, key, as_bytes(key)) : result<void>();
    return marked ? tier::enqueue_deletion(store, where.roots.back(), entry) : marked;
  };
  const auto outcome = co_await run_upkeep_job(led->shard, put);
  if (outcome) led->roots_when_queued = where.roots.size();
  if (outcome && needs_mark) led->marked_start = std::max(led->marked_start, start);
  co_return outcome;
}

task<result<void>> delete_expired_now(led_log* led, offset start) {
  const auto where = led->location();
  const auto roots = writable_roots(led->shard);
  const tier::start_mark start_mark{start, recovery_generation(led->epoch)};
  for (const auto root : roots) {
    const bool needs_mark = root == where.own_root() && led->marked_start < start;
    const auto job = needs_mark ? tier::cleanup_job::of_expired_with_mark(where, start_mark)
                                : tier::cleanup_job::of_expired(where, root, start);
    const auto deleted = co_await run_partition_cleanup(led, job);
    if (!deleted) co_return deleted;
    if (needs_mark) led->marked_start = start;
  }
  co_return result<void>();
}

bool matches_local_log(const partition& p, const metadata::remote_range& segment) {
  const auto epoch = p.log().epochs().epoch_at(offset{segment.end.value() - 1});
  return segment.end <= p.last_stable_offset() && (!epoch || *epoch == segment.last_epoch);
}

// Stops at the first segment that doesn't continue the remote log.
task<result<void>> commit_discovered(led_log* led, const tier::discovered_segments* found) {
  for (const auto& segment : found->segments) {
    const auto* p = led->partition();
    if (p == nullptr) break;
    if (segment.end <= std::max(found->log_start, led->remote().end)) continue;
    const auto log_start = std::max(tier::required_start(led->remote(), led->view_of(*p)), found->log_start);
    if (!matches_local_log(*p, segment)) break;
    if (segment.base > led->remote().end && segment.base <= log_start) {
      const metadata::advance_start skip{segment.base};
      const auto skipped = co_await led->commit(skip);
      if (skipped != commit_outcome::committed) co_return result_of_commit(skipped);
    }
    if (segment.base != led->remote().end) break;
    const metadata::append_range append{segment};
    const auto appended = co_await led->commit(append);
    if (appended != commit_outcome::committed) co_return result_of_commit(appended);
  }
  // The commit of this start was lost too, and the objects below it may have been deleted.
  const metadata::advance_start recorded{std::min(found->log_start, led->remote().end)};
  if (recorded.start <= led->remote().start) co_return result<void>();
  const auto advanced = co_await led->commit(recorded);
  co_return result_of_commit(advanced);
}

// A follower's fetches don't tell this: its log start offset can be below its first local record, and an idle fetch
// session omits the partition. The response also shows that the follower is running.
task<bool> follower_has_offset(led_log* led, broker_id follower, offset wanted) {
  constexpr broker_id any_replica{-2};
  constexpr std::int64_t earliest_local_timestamp = -4;
  constexpr std::int16_t version = 8;
  const auto image = led->shard.image;
  const auto* topic = image->find_topic(led->key.topic_id);
  if (topic == nullptr) co_return false;
  protocol::list_offsets_request request;
  request.replica_id = any_replica;
  auto& row = protocol::add_partition(request, topic->name(), led->key.partition);
  row.current_leader_epoch = led->epoch;
  row.timestamp = earliest_local_timestamp;
  const auto deadline = led->shard.now.steady + std::chrono::seconds(2);
  const auto response = co_await call(led->shard, to_other_broker(follower), with_version(version, request), deadline);
  if (!response || response->body.topics.empty() || response->body.topics[0].partitions.empty()) co_return false;
  const auto& found = response->body.topics[0].partitions[0];
  const bool is_known = found.error_code == protocol::error_code::none && found.offset != no_offset;
  co_return (is_known && found.offset <= wanted);
}

}  // namespace

task<result<void>> commit_expiry(led_log* led, metadata::advance_start change, const char* reason) {
  const auto old_start = led->remote().start;
  const auto expired = tier::expired_by(led->remote(), change);
  const auto outcome = co_await led->commit(change);
  if (outcome != commit_outcome::committed || expired.segments <= 0) co_return result_of_commit(outcome);
  led->shard.log(
      log_level::info,
      fmt::format("Remote segments expired ({} reason={} segments={} bytes={} old_start_offset={} new_start_offset={})",
                  led->subject, reason, expired.segments, expired.bytes, old_start.value(), change.start.value()));
  co_return result_of_commit(outcome);
}

task<result<void>> load_oldest_manifest(led_log* led, metadata::remote_range manifest) {
  std::vector<metadata::remote_range> children;
  const store_job load = [&, where = led->location()](tier::object_store& store) -> result<void> {
    auto loaded = tier::load_manifest(store, where, manifest);
    if (!loaded) return loaded.error();
    children = std::move(*loaded);
    return {};
  };
  const auto outcome = co_await run_read_job(led->shard, load);
  if (manifest.end <= led->remote().start) co_return result<void>();
  if (outcome) led->manifests.add(manifest, std::move(children));
  co_return outcome;
}

task<result<void>> spill_to_manifest(led_log* led) {
  const auto planned = tier::plan_spill(led->remote().ranges);
  const std::vector children(planned.begin(), planned.end());
  const auto id = led->new_upload_id();
  metadata::spill_ranges spill;
  const store_job write = [&, where = led->location()](tier::object_store& store) -> result<void> {
    if (led->has_ended) return result_of_commit(commit_outcome::rejected);
    const auto manifest = tier::store_manifest(store, where, children, led->epoch, id);
    if (!manifest) return manifest.error();
    spill.manifest = *manifest;
    return {};
  };
  auto outcome = co_await run_upkeep_job(led->shard, write);
  if (outcome) {
    const auto committed = co_await led->commit(spill);
    if (committed == commit_outcome::rejected) led->discard(spill.manifest);
    outcome = result_of_commit(committed);
  }
  led->request_sweep(children.back().base);
  co_return outcome;
}

task<result<void>> recommit_segments(led_log* led) {
  const auto known = led->remote();
  const auto* p = led->partition();
  if (p == nullptr) co_return result_of_commit(commit_outcome::rejected);
  const auto where = led->location();
  const tier::search_scope scope{where.own_root(), p->log().local_log_start_offset()};
  const auto claim = led->shard.image->claim();
  const tier::local_offsets local{p->log().local_log_start_offset(), p->log().log_end_offset()};
  tier::discovered_segments found;
  const store_job discover = [&](tier::object_store& store) -> result<void> {
    auto discovered = tier::discover_in_roots(store, where, known, scope);
    if (!discovered) return discovered.error();
    const auto checked = tier::keep_records_deleted_by_copy(store, where, known, claim, local, *discovered);
    if (!checked) return checked.error();
    found = std::move(*discovered);
    return {};
  };
  auto outcome = co_await run_read_job(led->shard, discover);
  if (outcome) outcome = co_await commit_discovered(led, &found);
  p = led->partition();
  if (!outcome || p == nullptr) co_return outcome;
  const auto end = std::max(led->remote().end, tier::required_start(led->remote(), led->view_of(*p)));
  if (end < p->log().local_log_start_offset()) {
    const auto next = std::ranges::upper_bound(found.segments, end, {}, &metadata::remote_range::base);
    auto resumes_at = p->log().local_log_start_offset();
    if (next != found.segments.end()) resumes_at = std::min(resumes_at, next->base);
    led->missing_until = resumes_at;
    co_return fail(errc::not_found,
                   fmt::format("offsets {} to {} are in neither the local log nor the store. Start a replica that has "
                               "them, or restore their objects. If no copy is left, see Corrupt or missing objects in "
                               "docs/operations/tiered-storage.md (the next readable offset is {})",
                               end.value(), resumes_at.value() - 1, resumes_at.value()));
  }
  led->request_sweep(known.end);
  led->shard.log(log_level::info, fmt::format("Remote segments committed again ({} from={} to={})", led->subject,
                                              known.end.value(), end.value()));
  co_return outcome;
}

task<result<void>> transfer_leadership(led_log* led, offset gap_start) {
  auto& shard = led->shard;
  const auto* state = shard.image->find_partition(led->key.topic_id, led->key.partition);
  const auto isr = state != nullptr ? state->isr : metadata::broker_list{};
  for (const broker_id id : isr) {
    if (id == shard.node_id()) continue;
    const bool has_records = co_await follower_has_offset(led, id, gap_start);
    if (led->has_ended) break;
    if (!has_records) continue;
    shard.log(log_level::info, fmt::format("Transferring partition leadership ({} offset={} broker={}): that replica "
                                           "has records that this replica and the store lack",
                                           led->subject, gap_start.value(), id.value()));
    const auto outcome = co_await led->commits.transfer_leader(led->key.topic_id, led->key.partition, led->epoch, id);
    co_return result_of_commit(outcome);
  }
  co_return result<void>();
}

task<result<void>> commit_search_mark(led_log* led) {
  const metadata::mark_searched mark{recovery_generation(led->shard.image->position().term)};
  const auto outcome = co_await led->commit(mark);
  co_return result_of_commit(outcome);
}

task<result<void>> remove_uploaded_tail(led_log* led) {
  const auto outcome = co_await led->commits.remove_restored_tail(led->key.topic_id, led->key.partition);
  co_return result_of_commit(outcome);
}

task<result<void>> delete_expired_objects(led_log* led) {
  const metadata::mark_deleted mark{led->remote().start};
  const auto counted = led->undeleted;
  const bool includes_inherited = first_writable_root(led->shard) == 0;
  auto deletion = deletion_schedule_of(led->shard).has_undo_period()
                      ? queue_expired_objects(led, mark.deleted_to, counted.bytes)
                      : delete_expired_now(led, mark.deleted_to);
  const auto deleted = co_await std::move(deletion);
  if (!deleted) co_return deleted;
  if (includes_inherited) led->inherited_deleted_to = mark.deleted_to;
  led->undeleted.bytes -= counted.bytes;
  led->undeleted.segments -= counted.segments;
  const auto outcome = co_await led->commit(mark);
  co_return result_of_commit(outcome);
}

task<result<void>> sweep_orphans(led_log* led, offset local_start, offset high_watermark) {
  const auto from = led->sweep_from.value_or(offset{0});
  // Objects above the tiered end can become orphans later.
  led->sweep_from = led->remote().end;
  led->sweep_at = time_point::max();
  // A sweep would delete the expired segments too, possibly before their start mark is stored.
  if (tier::has_expired_objects(led->remote())) {
    led->request_sweep(from);
    co_return result<void>();
  }
  if (led->shard.now.steady < led->late_writes_until) led->request_sweep(from);
  const auto where = led->location();
  // Without ownership, another cluster's objects would look like orphans.
  auto schedule = deletion_schedule_of(led->shard);
  if (led->shard.image->claim().sequence == 0) schedule.store_time = timestamp_ms{-1};
  const tier::sweep_view view{led->remote(), led->epoch, local_start, high_watermark, schedule};
  tier::sweep_remainder kept;
  const auto job = tier::cleanup_job::of_orphans(where, view, from, kept);
  auto outcome = co_await run_partition_cleanup(led, job);
  // Most of them are queued and counted already, but a late upload is not.
  if (outcome && kept.has_expired) outcome = co_await queue_expired_objects(led, view.remote.start, 0);
  if (!outcome) led->request_sweep(from);
  if (kept.young_from) led->request_sweep(*kept.young_from);
  if (kept.before_recovery != 0 && from == offset{0}) {
    led->shard.log(
        log_level::warning,
        fmt::format("Remote segments from before a quorum recovery are not in the log ({} segments={} prefix={}): they "
                    "may contain acknowledged records, and are kept until their offsets expire",
                    led->subject, kept.before_recovery, tier::partition_prefix(where, where.own_root())));
  }
  co_return outcome;
}

}  // namespace jackdaw::broker
