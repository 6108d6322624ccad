#include "store_jobs.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "jackdaw/base/backoff.hpp"
#include "jackdaw/metadata/remote_updates.hpp"
#include "jackdaw/tier/discovery.hpp"
#include "jackdaw/tier/objects.hpp"
#include "jackdaw/tier/restart_grace.hpp"
#include "jackdaw/tier/restricted_store.hpp"
#include "tiering_pools.hpp"

namespace jackdaw::broker {
namespace {

constexpr std::size_t logged_keys_max = 4;

void set_marker_state(shard_context& shard, marker_state state, const std::string& key) {
  if (tiering_pools_of(shard).remote_marker.exchange(state) == state) return;
  const auto fields = fmt::format("url={} key={}", shard.server().remote_store->url(), key);
  if (state == marker_state::present) return shard.log(log_level::info, "Remote store verified (" + fields + ")");
  shard.log(log_level::error,
            "Remote store marker missing (" + fields +
                "): this broker uploads nothing and keeps its local segments. Check that jackdaw.remote.storage.url is "
                "the same on all brokers, and that a directory store is shared and mounted. If you changed the URL, "
                "copy the objects from the old location. If no topic has remote records, creating this key with any "
                "content is enough");
}

bool is_ownership_verified(shard_context& shard, time_point since) {
  const auto& root = shard.image->remote_roots().back();
  const auto status = tiering_pools_of(shard).remote_root.lock();
  return status->view.root == root && status->verified_until > since && root != shard.dynamic.remote.read_only_root;
}

// A listing of the claims fails without the marker, so a recent one verifies both.
bool is_store_verified(shard_context& shard) {
  return tiering_pools_of(shard).remote_marker == marker_state::present && !shard.image->remote_roots().empty() &&
         is_ownership_verified(shard, shard.now.steady);
}

task<result<void>> verify_store(shard_context& shard, work_class workers) {
  const auto marker = co_await verify_marker(shard, workers);
  if (!marker) co_return marker;
  const auto now = shard.now.steady;
  if (tiering_pools_of(shard).remote_owner == owner_state::owned && !is_ownership_verified(shard, now)) {
    const auto listed = co_await read_claims(shard);
    if (!listed) co_return listed.error();
  }
  if (!is_ownership_verified(shard, now))
    co_return fail(errc::closed, "this cluster has not verified that it owns its root in the store");
  co_return result<void>();
}

task<result<void>> run_verified_job(shard_context& shard, work_class workers, store_job job, const job_report* report) {
  // A job that waited while the cluster moved to another root still has the keys of the old one.
  const auto& roots = shard.image->remote_roots();
  const auto first = roots.begin() + static_cast<std::ptrdiff_t>(first_writable_root(shard));
  tier::restricted_store store(*shard.server().remote_store, {first, roots.end()});
  // Unlike the code after on_worker(), the completion also runs in a cancelled task.
  co_return co_await wait_for<result<void>>([&](resumer<result<void>> done) {
    auto& outcome = done.value();
    auto complete = [&outcome, report, done = std::move(done)]() mutable {
      if (report != nullptr && outcome.has_value()) (*report)(*outcome);
      done.with_value_set();
    };
    shard.env.run_on_worker(
        workers, [&outcome, &job, &store] { outcome.emplace(job(store)); }, std::move(complete));
  });
}

// Deletions can be slow, so they never hold all slots.
task<result<void>> run_deletion_job(shard_context& shard, store_job job, const job_report* report) {
  if (const auto allowed = check_deletions_allowed(shard); !allowed) co_return allowed;
  const auto deletion_slot = co_await acquire_store_slot(shard, &tiering_pools_of(shard).remote_deletions);
  const auto slot = co_await acquire_store_slot(shard, &tiering_pools_of(shard).remote_cleanups);
  auto outcome = co_await verify_store(shard, work_class::remote_control);
  if (outcome) outcome = check_deletions_allowed(shard);  // the listing can have shown a dispute
  if (outcome) outcome = co_await run_verified_job(shard, work_class::remote_control, job, report);
  co_return outcome;
}

}  // namespace

task<result<void>> verify_marker(shard_context& shard, work_class workers) {
  if (shard.image->remote_roots().empty()) co_return fail(errc::closed, "the cluster has no root in the store yet");
  const auto store = shard.server().remote_store;
  const auto root = shard.image->remote_roots().back();
  const auto key = tier::marker_key(root);
  const auto found = co_await on_worker(shard, workers, [&] { return tier::check_marker(*store, root); });
  if (!found && found.error().code == errc::not_found) set_marker_state(shard, marker_state::missing, key);
  if (!found) co_return found.error();
  set_marker_state(shard, marker_state::present, key);
  co_return result<void>();
}

duration claim_interval(const shard_context& shard) {
  return duration_of_ms(std::clamp<std::int64_t>(shard.config().remote.task_interval_ms, 1'000, 10'000));
}

task<result<std::vector<tier::remote_claim>>> read_claims(shard_context& shard) {
  const auto store = shard.server().remote_store;
  const auto root = tiering_pools_of(shard).remote_root.lock()->view.root;
  std::string dispute;
  timestamp_ms claimed_at{-1};
  auto listed = co_await on_worker(shard, work_class::remote_control,
                                   [&] { return tier::list_claims(*store, root, &dispute, &claimed_at); });
  const auto status = tiering_pools_of(shard).remote_root.lock();
  if (status->view.root != root) co_return fail(errc::closed, "the cluster has moved to another root");
  if (!listed) co_return listed;
  status->dispute = std::move(dispute);
  status->store_time = claimed_at;
  status->has_seen_rival = tier::find_rival(status->view.claim, *listed) != nullptr;
  status->verified_until =
      status->view.permits_writes(*listed) ? shard.now.steady + 2 * claim_interval(shard) : time_point::min();
  co_return listed;
}

tier::deletion_schedule deletion_schedule_of(shard_context& shard) {
  const auto store_time = tiering_pools_of(shard).remote_root.lock()->store_time;
  return {std::min(shard.now.wall, store_time), shard.dynamic.remote.undo_ms, shard.config().remote.orphan_grace_ms,
          !check_deletions_allowed(shard).has_value()};
}

std::int64_t grace_period_ms(shard_context& shard) {
  return deletion_schedule_of(shard).wait_ms(tier::deletion_wait::grace);
}

task<result<void>> run_store_job(shard_context& shard, work_class workers, store_job job, const job_report* report) {
  const auto verified = co_await verify_store(shard, workers);
  if (!verified) co_return verified;
  co_return co_await run_verified_job(shard, workers, std::move(job), report);
}

task<result<void>> run_backup_upload(shard_context& shard, store_job job, bool is_retry) {
  if (is_retry) co_return co_await run_store_job(shard, work_class::remote_write, std::move(job));
  if (!is_store_verified(shard)) {
    // A checkpoint starts all uploads together. One verifies the store, and the others use its result.
    const auto slot = co_await acquire_store_slot(shard, &tiering_pools_of(shard).remote_verifications);
    if (!is_store_verified(shard)) {
      const auto verified = co_await verify_store(shard, work_class::remote_write);
      if (!verified) co_return verified;
    }
  }
  co_return co_await run_verified_job(shard, work_class::remote_write, std::move(job), nullptr);
}

task<result<void>> run_read_job(shard_context& shard, store_job job, std::size_t headroom) {
  const auto slot = co_await acquire_store_slot(shard, &tiering_pools_of(shard).remote_cleanups, headroom);
  const auto marker = co_await verify_marker(shard, work_class::remote_control);
  if (!marker) co_return marker;
  tier::restricted_store store(*shard.server().remote_store, {});
  co_return co_await on_worker(shard, work_class::remote_control, [&] { return job(store); });
}

task<result<void>> run_upkeep_job(shard_context& shard, store_job job, std::size_t headroom) {
  const auto slot = co_await acquire_store_slot(shard, &tiering_pools_of(shard).remote_cleanups, headroom);
  co_return co_await run_store_job(shard, work_class::remote_control, job);
}

std::string open_dispute(shard_context& shard) {
  const auto status = tiering_pools_of(shard).remote_root.lock();
  // A broker with a rival keeps listing. Otherwise, an old listing must not prevent the job that would refresh it.
  const bool is_recent = status->has_seen_rival || status->verified_until > shard.now.steady;
  const bool is_dismissed = tier::contains_disputes(shard.dynamic.remote.dismissed_dispute, status->dispute);
  return is_recent && !is_dismissed ? status->dispute : std::string();
}

result<void> check_deletions_allowed(shard_context& shard) {
  const auto grace_ms = shard.dynamic.remote.restart_grace_ms;
  if (tier::is_in_restart_grace(tiering_pools_of(shard).remote_root.lock()->view.claim, grace_ms))
    return fail(errc::closed, "deletions are postponed after a restart of all brokers");
  if (!open_dispute(shard).empty()) return fail(errc::closed, "the root is disputed");
  return {};
}

void log_deletions(shard_context& shard, std::span<const std::string> keys, std::string_view reason, bool has_gaps) {
  if (keys.size() > logged_keys_max && !has_gaps) {
    return shard.log(log_level::info, fmt::format("Deleting remote objects (reason=\"{}\" count={} first={} last={})",
                                                  reason, keys.size(), keys.front(), keys.back()));
  }
  for (const auto& key : keys)
    shard.log(log_level::info, fmt::format("Deleting remote object (reason=\"{}\" key={})", reason, key));
}

task<result<void>> remove_objects(shard_context& shard, std::vector<std::string> keys, std::string reason) {
  return run_cleanup(shard, nullptr, uuid{}, tier::cleanup_job::of_keys(std::move(keys), std::move(reason)));
}

task<result<void>> run_cleanup(shard_context& shard, tiering_activity* counters, uuid topic, tier::cleanup_job job) {
  std::uint64_t segments = 0;
  const store_job run_page = [&](tier::object_store& store) -> result<void> {
    const auto deleted = job.run_page(store);
    if (!deleted) return deleted.error();
    segments = *deleted;
    return {};
  };
  // A failed request can have deleted its keys too.
  const job_report report = [&](const result<void>&) {
    log_deletions(shard, job.selected(), job.reason(), job.has_gaps());
  };
  while (!job.is_done()) {
    const auto outcome = co_await run_deletion_job(shard, run_page, &report);
    if (!outcome && (counters == nullptr || outcome.error().code == errc::closed)) co_return outcome;
    if (counters == nullptr) continue;
    count_remote<metrics::metric::remote_delete_requests>(shard, *counters, topic, outcome ? segments : 1);
    if (outcome) continue;
    count_remote<metrics::metric::remote_delete_errors>(shard, *counters, topic);
    co_return outcome;
  }
  co_return result<void>();
}

task<result<void>> queue_deletion(shard_context& shard, std::string root, tier::queued_deletion entry) {
  const store_job put = [&](tier::object_store& store) { return tier::enqueue_deletion(store, root, entry); };
  co_return co_await run_upkeep_job(shard, put);
}

task<result<void>> delete_generation_objects(shard_context& shard, tiering_activity* counters,
                                             metadata::remote_deletion deletion) {
  const auto roots = shard.image->remote_roots();
  const auto writable = writable_roots(shard);
  for (const auto index : writable) {
    const auto& root = roots[static_cast<std::size_t>(index.value())];
    const auto job = tier::cleanup_job::of_generation(root, deletion.topic, deletion.generation);
    const auto deleted = co_await run_cleanup(shard, counters, deletion.topic, job);
    if (!deleted) co_return deleted;
  }
  co_return result<void>();
}

task<result<std::int64_t>> measure_objects(shard_context& shard, std::string prefix) {
  result<std::int64_t> size = std::int64_t{0};
  const store_job list = [&](tier::object_store& store) {
    size = tier::stored_bytes(store, prefix);
    return result<void>();
  };
  const auto outcome = co_await run_read_job(shard, list, backup_listing_headroom);
  if (!outcome) co_return outcome.error();
  co_return size;
}

bool wants_inherited_roots(const shard_context& shard) {
  const auto& settings = shard.dynamic.remote;
  return settings.delete_inherited && settings.read_only_root.empty() && shard.image->remote_roots().size() > 1;
}

std::size_t first_writable_root(const shard_context& shard) {
  const auto& roots = shard.image->remote_roots();
  if (roots.empty()) return 0;
  return wants_inherited_roots(shard) && shard.image->claim().owns_inherited ? 0 : roots.size() - 1;
}

std::vector<metadata::root_index> writable_roots(const shard_context& shard) {
  std::vector<metadata::root_index> roots;
  for (auto root = shard.image->remote_roots().size(); root-- > first_writable_root(shard);)
    roots.push_back(metadata::root_index{static_cast<std::int32_t>(root)});
  return roots;
}

std::string undecided_root(const shard_context& shard) {
  const auto& roots = shard.image->remote_roots();
  const auto end = first_writable_root(shard);
  if (end <= static_cast<std::size_t>(tier::first_root_of_cluster(roots).value())) return {};
  // The setting names one root, so it also decides all earlier ones.
  const auto read_only = std::ranges::find(roots, shard.dynamic.remote.read_only_root);
  const bool is_decided = read_only != roots.end() && static_cast<std::size_t>(read_only - roots.begin()) + 1 >= end;
  return is_decided ? std::string() : roots[end - 1];
}

error uncommitted_error() { return fail(errc::timed_out, "the active controller has not committed the change"); }

void store_retries::record(shard_context& shard, std::string_view operation, std::string_view subject,
                           const result<void>& outcome) {
  if (outcome) {
    if (was_logged_)
      shard.log(log_level::info, fmt::format("{} recovered ({} failed_attempts={})", operation, subject, failures_));
    *this = {};
    return;
  }
  const auto& config = shard.config().remote;
  const auto longest = duration_of_ms(std::max<std::int64_t>(config.retry_backoff_max_ms, 1));
  const auto shortest = duration_of_ms(std::max<std::int64_t>(config.retry_backoff_ms, 1));
  auto delay = backoff(shortest, longest).after(++failures_);
  delay -= delay / 1000 * static_cast<std::int64_t>(shard.random.below(400));
  retry_at_ = shard.now.steady + delay;

  const auto& why = outcome.error();
  if (why.code == errc::closed) return;
  const auto kind = fmt::format("{} {}", operation, name_of(why.code));
  if (!tiering_pools_of(shard).remote_failures.lock()->should_say(kind, shard.now.steady)) return;
  was_logged_ = true;
  shard.log(log_level::warning, fmt::format("{} failed and will be retried ({} attempt={}): {}", operation, subject,
                                            failures_, why.detail));
}

}  // namespace jackdaw::broker
