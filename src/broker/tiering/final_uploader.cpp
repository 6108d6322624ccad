#include "final_uploader.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "backup_leaders.hpp"
#include "context/deleted_logs.hpp"
#include "partitions/storage/discarding.hpp"
#include "partitions/topic_settings.hpp"
#include "tiering_pools.hpp"
#include "upload_slots.hpp"

namespace jackdaw::broker {
namespace {

constexpr std::size_t concurrent_final_uploads = 8;
// Other shards rename the logs of a deleted topic when their jobs have ended, so searches repeat with a backoff.
constexpr duration deleted_log_search_min = std::chrono::milliseconds(50);
constexpr duration deleted_log_search_max = std::chrono::hours(1);
constexpr duration deleted_log_check_period = std::chrono::milliseconds(250);
// A starting broker cannot upload until it has verified that the cluster owns its root.
constexpr duration ownership_verification_max = std::chrono::minutes(1);

bool has_final_upload(const shard_context& shard, const tier::topic_definition& topic) {
  auto layers = layers_for_broker(*shard.image, shard.config());
  layers.resource = &topic.configs;
  if (topic.is_tiered) return !setting<bool>(config_scope::topic, "remote.log.copy.disable", layers);
  return selects_backup(topic.name, layers);
}

}  // namespace

struct final_uploader::kept_log {
  kept_log(log::disk& disk, std::size_t in, std::string path, tier::deleted_log deleted)
      : directory(in), name{deleted.topic.name, deleted.partition}, upload(disk, std::move(path), std::move(deleted)) {}

  std::size_t directory;
  log::topic_partition name;
  tier::final_upload upload;  // a worker uses it while `step` is running
  remote_step step;
  bool is_unreadable = false;
  time_point due_at = time_point::min();
  std::optional<time_point> waits_since;  // for the leader's upload, while the store is available
};

void final_uploader::apply(const metadata::delta& change) {
  if (is_stopped_) return;
  if (!std::exchange(has_started_, true)) {
    started_at_ = shard_.now.steady;
    find_interval_ = deleted_log_search_max;
    tasks_.spawn(run());
  }
  if (change.deleted_topics.empty() || !keeps_deleted_logs(shard_, *shard_.image)) return;
  find_interval_ = deleted_log_search_min;
  find_at_ = std::min(find_at_, shard_.now.steady + find_interval_);
  changed_.wake_all();
}

void final_uploader::stop() {
  is_stopped_ = true;
  tasks_.cancel();
}

task<> final_uploader::run() {
  while (true) {
    if (shard_.now.steady >= find_at_) {
      find_at_ = shard_.now.steady + find_interval_;
      find_interval_ = std::min(2 * find_interval_, deleted_log_search_max);
      for (std::size_t i = 0; i < shard_.storage().directory_count(); ++i) co_await find_logs(i);
    }
    check_logs();
    const auto next = logs_.empty() ? find_at_ : std::min(find_at_, shard_.now.steady + deleted_log_check_period);
    co_await changed_.wait_until(shard_, next);
  }
}

// A log whose description is unreadable remains an ordinary orphan.
task<> final_uploader::find_logs(std::size_t directory) {
  if (shard_.storage().is_failed(directory)) co_return;
  std::set<std::string> known;
  for (const auto& entry : logs_) known.insert(entry.first);
  std::vector<kept_log_ptr> found;
  co_await on_worker(shard_, work_class::bulk, [&, &storage = shard_.storage()] {
    const auto paths = list_deleted_logs(storage.disk(), storage.directory_path(directory));
    if (!paths) return;
    for (const auto& path : *paths) {
      if (known.contains(path)) continue;
      if (auto deleted = read_deleted_log(storage.disk(), path))
        found.push_back(std::make_shared<kept_log>(storage.disk(), directory, path, std::move(*deleted)));
    }
  });
  for (auto& kept : found) {
    // A quorum recovery can bring the topic back.
    if (shard_.image->find_topic(kept->upload.deleted().topic.id) != nullptr) continue;
    logs_.emplace(kept->upload.directory(), kept);
    if (!has_final_upload(shard_, kept->upload.deleted().topic)) {
      tasks_.spawn(remove(kept));
      continue;
    }
    shard_.log(log_level::info,
               "Deleted topic's log kept until its final upload (path=" + kept->upload.directory() + ')');
  }
}

void final_uploader::check_logs() {
  due_.clear();
  for (const auto& entry : logs_) {
    const auto& kept = entry.second;
    if (kept->step.is_running) continue;
    if (is_abandoned(*kept)) {
      tasks_.spawn(remove(kept));
    } else if (shard_.now.steady >= kept->due_at) {
      due_.push_back(kept);
    }
  }
  // So that neither a failing log nor the followers' checks delay the others.
  std::ranges::stable_sort(due_, std::greater{}, [](const kept_log_ptr& kept) {
    return std::pair(kept->due_at, !kept->upload.deleted().was_leader);
  });
  while (!due_.empty() && running_ < concurrent_final_uploads) tasks_.spawn(upload_due_logs());
}

// Logs the reason.
bool final_uploader::is_abandoned(const kept_log& kept) const {
  const char* reason = nullptr;
  if (shard_.now.wall >= add_ms(kept.upload.deleted().topic.deleted_at, shard_.dynamic.remote.undo_ms))
    reason = "the undo period has ended";
  if ((is_store_failing_ || kept.is_unreadable) && tiering_pools_of(shard_).is_low_on_space(kept.directory))
    reason = "uploads fail, and free disk space is below jackdaw.remote.storage.min.free.bytes";
  if (reason == nullptr) return false;
  shard_.log(log_level::warning, fmt::format("Deleted topic's log removed without its final upload (partition={}): {}",
                                             log::directory_name(kept.name), reason));
  return true;
}

task<> final_uploader::upload_due_logs() {
  ++running_;
  while (!due_.empty()) {
    auto next = std::move(due_.back());
    due_.pop_back();
    co_await attempt(std::move(next));
  }
  --running_;
}

task<> final_uploader::attempt(kept_log_ptr kept) {
  kept->step.is_running = true;
  do {
    const auto outcome = co_await upload(kept.get());
    kept->step.retries.record(shard_, "Final upload", "partition=" + log::directory_name(kept->name), outcome);
    const bool is_starting = shard_.now.steady - started_at_ < ownership_verification_max;
    kept->is_unreadable = !outcome && outcome.error().code == errc::corrupt;
    is_store_failing_ = !outcome && !kept->is_unreadable && (outcome.error().code != errc::closed || !is_starting);
    if (!outcome) kept->due_at = kept->step.retries.retry_at();
    if (!outcome && kept->upload.uploaded_bytes() == 0) kept->waits_since.reset();
    if (!outcome) break;
  } while (!kept->upload.is_done() && kept->due_at <= shard_.now.steady);
  kept->step.is_running = false;
  if (kept->upload.is_done()) tasks_.spawn(remove(kept));
}

// A follower uploads only if the leader has not done so for two snapshot intervals, or if disk space is low.
task<result<void>> final_uploader::upload(kept_log* kept) {
  auto& upload = kept->upload;
  const auto interval = duration_of_ms(shard_.config().remote.snapshot_interval_ms);
  const auto roots = shard_.image->remote_roots();
  if (!upload.deleted().was_leader) {
    const store_job check = [&](tier::object_store& store) { return upload.check_other_replicas(store, roots.back()); };
    const auto checked = co_await run_read_job(shard_, check, backup_listing_headroom);
    if (!checked || upload.is_done()) co_return checked;
    if (!kept->waits_since) kept->waits_since = shard_.now.steady;
    const auto waited = shard_.now.steady - *kept->waits_since;
    if (waited / 2 < interval && !tiering_pools_of(shard_).is_low_on_space(kept->directory)) {
      kept->due_at = shard_.now.steady + std::max(std::min(waited, interval / 2), deleted_log_check_period);
      co_return checked;
    }
  }
  const upload_demand demand{shard_.now.steady + interval, 0};
  auto slot = co_await acquire_upload_slot(shard_, demand, &is_stopped_);
  const tier::final_upload::context with{roots,           shard_.node_id(),
                                         shard_.now.wall, shard_.random.next(),
                                         slot.pacer(),    &shard_.storage().earlier_journal(kept->directory)};
  const auto bytes_before = upload.uploaded_bytes();
  const store_job advance = [&](tier::object_store& store) { return upload.advance(store, with); };
  const auto outcome = co_await run_store_job(shard_, work_class::remote_write, advance);
  slot.settle(upload.uploaded_bytes() - bytes_before, shard_.now.steady);
  if (upload.is_done()) {
    shard_.log(log_level::info, fmt::format("Final upload complete (partition={} bytes={})",
                                            log::directory_name(kept->name), upload.uploaded_bytes()));
  }
  co_return outcome;
}

task<> final_uploader::remove(kept_log_ptr kept) {
  kept->step.is_running = true;
  const auto& path = kept->upload.directory();
  const auto discarded = discarded_path(shard_, kept->directory, kept->name);
  co_await on_worker(shard_, work_class::removal, [&, &disk = shard_.disk()] {
    // A crash must not leave part of the log to be uploaded. The rename can fail on a full disk.
    const bool is_renamed = disk.rename(path, discarded).has_value();
    if (!is_renamed) unmark_deleted_log(disk, path);
    static_cast<void>(disk.remove_all(is_renamed ? discarded : path));
  });
  logs_.erase(path);
}

}  // namespace jackdaw::broker
