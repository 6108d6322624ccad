#include "store_jobs.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "jackdaw/base/backoff.hpp"
#include "jackdaw/tier/objects.hpp"

namespace jackdaw::broker {
namespace {

error missing_marker_error(const tier::object_store& store, const std::string& key) {
  return fail(errc::not_found, fmt::format("the cluster marker {} is missing from {}", key, store.url()));
}

void set_marker_state(shard_context& shard, marker_state state, const std::string& key) {
  if (shard.pools().remote_marker.exchange(state) == state) return;
  const auto fields = fmt::format("url={} key={}", shard.server().remote_store->url(), key);
  if (state == marker_state::present) return shard.log(log_level::info, "Remote store verified (" + fields + ")");
  shard.log(log_level::error,
            "Remote store marker missing (" + fields +
                "): this broker uploads nothing and keeps its local segments. Check that jackdaw.remote.storage.url is "
                "the same on all brokers, and that a directory store is shared and mounted. If you changed the URL, "
                "copy the objects from the old location. If no topic has remote records, creating this key with any "
                "content is enough");
}

}  // namespace

task<result<void>> run_store_job(shard_context& shard, work_class workers, store_job job) {
  if (shard.image->remote_roots().empty()) co_return fail(errc::closed, "the cluster has no root in the store yet");
  const auto store = shard.server().remote_store;
  const auto root = shard.image->remote_roots().back();
  const auto key = tier::marker_key(root);
  const auto found = co_await on_worker(shard, workers, [&] { return tier::check_marker(*store, root); });
  if (!found && found.error().code == errc::not_found) {
    set_marker_state(shard, marker_state::missing, key);
    co_return missing_marker_error(*store, key);
  }
  if (!found) co_return found.error();
  set_marker_state(shard, marker_state::present, key);
  if (!job) co_return result<void>();
  co_return co_await on_worker(shard, workers, [&] { return job(*store); });
}

task<result<void>> run_upkeep_job(shard_context& shard, store_job job) {
  const auto slot = co_await acquire_store_slot(shard, &shard.pools().remote_cleanups);
  co_return co_await run_store_job(shard, work_class::remote_control, job);
}

task<result<void>> run_cleanup(shard_context& shard, tiering_activity* counters, uuid topic, tier::cleanup_job job) {
  std::uint64_t segments = 0;
  const store_job run_page = [&](tier::object_store& store) -> result<void> {
    const auto deleted = job.run_page(store);
    if (!deleted) return deleted.error();
    segments = *deleted;
    return {};
  };
  while (!job.is_done()) {
    const auto outcome = co_await run_upkeep_job(shard, run_page);
    count_remote<metrics::metric::remote_delete_requests>(shard, *counters, topic, outcome ? segments : 1);
    if (outcome) continue;
    count_remote<metrics::metric::remote_delete_errors>(shard, *counters, topic);
    co_return outcome;
  }
  co_return result<void>();
}

std::size_t first_writable_root(const shard_context& shard) {
  const auto count = shard.image->remote_roots().size();
  return shard.dynamic.remote.delete_inherited || count == 0 ? 0 : count - 1;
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
  if (!shard.pools().remote_failures.lock()->should_say(kind, shard.now.steady)) return;
  was_logged_ = true;
  shard.log(log_level::warning, fmt::format("{} failed and will be retried ({} attempt={}): {}", operation, subject,
                                            failures_, why.detail));
}

}  // namespace jackdaw::broker
