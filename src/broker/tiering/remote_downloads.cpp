#include "remote_downloads.hpp"

#include <fmt/format.h>

#include "context/node_pools.hpp"
#include "jackdaw/tier/location.hpp"
#include "partitions/partition_store.hpp"
#include "tiering_pools.hpp"

namespace jackdaw::broker {
namespace {

bad_objects::position bad_object_position(const tier::object_ref& ref) {
  return {ref.topic, ref.partition, ref.end(), ref.part ? -1 : static_cast<int>(ref.range.level)};
}

// The part of a download that runs on a worker.
struct download_work {
  const server_info& server;
  const tier::read_cache::download& job;
  const tier::log_location& where;
  bool is_local_error = false;

  template <class T>
  static result<tier::cached_ptr> shared(result<T> loaded) {
    if (!loaded) return loaded.error();
    return std::make_shared<const tier::cached_object>(std::move(*loaded));
  }

  result<std::shared_ptr<log::file>> create_file(std::uint32_t size_bytes) const {
    // The cache must never be the reason that an append fails.
    constexpr std::uint64_t min_free_bytes = 512 << 20;
    if (!job.directory) return tier::make_memory_file(size_bytes);
    if (server.storage->is_failed(*job.directory)) return fail(errc::io, "the data directory is offline");
    const auto& path = server.storage->directory_path(*job.directory);
    auto& disk = server.storage->disk();
    if (const auto free = disk.free_bytes(path); free && *free < min_free_bytes + size_bytes)
      return fail(errc::no_space, path + " has less than 512 MiB free");
    return disk.create_unnamed(path);
  }

  result<tier::cached_ptr> load() {
    auto& store = *server.remote_store;
    const auto& ref = job.ref;
    if (ref.range.level > 0) return shared(tier::load_manifest(store, where, ref.range));
    if (!ref.part) return shared(tier::load_index(store, where, ref.range));
    auto file = create_file(ref.part->size_bytes);
    is_local_error = !file;
    if (!file) return file.error();
    const auto key = tier::key_of(where, ref.range, ref.kind());
    return shared(tier::cached_chunk::download(store, key, *ref.part, std::move(*file), is_local_error));
  }

  result<void> run() {
    auto loaded = load();
    const auto cache = server.pools->features.get<tiering_pools>().remote_objects->objects.lock();
    if (loaded) {
      cache->finish(job.ref, std::move(*loaded));
      return {};
    }
    if (is_local_error && job.directory) {
      cache->erase(job.ref);
      cache->release_directory(*job.directory);
    } else {
      cache->fail(job.ref);
    }
    return loaded.error();
  }
};

}  // namespace

remote_downloads::remote_downloads(shard_context& shard, partition_store& partitions, unique_function<void()> on_poll)
    : shard_(shard),
      partitions_(partitions),
      cache_(*tiering_pools_of(shard).remote_objects),
      on_poll_(std::move(on_poll)) {
  cache_.shards[shard_.id().value()] = this;
}

void remote_downloads::stop() {
  is_stopped_ = true;
  cache_.shards[shard_.id().value()] = nullptr;
  tasks_.cancel();
  wake_all();
}

void remote_downloads::wake(const partition_key& key) {
  const auto waiting = waiting_.extract(key);
  if (!waiting) return;
  partitions_.cursors().wake_remote(key);
  waiting.mapped().wake_all();
}

void remote_downloads::wake_all() {
  for (auto& [key, searches] : std::exchange(waiting_, {})) {
    partitions_.cursors().wake_remote(key);
    searches.wake_all();
  }
}

void remote_downloads::schedule() {
  if (is_stopped_) return;
  if (!std::exchange(is_scheduled_, true)) tasks_.spawn(dispatch_later());
  if (!std::exchange(is_polling_, true)) tasks_.spawn(poll());
}

task<> remote_downloads::dispatch_later() {
  co_await next_turn(shard_);
  is_scheduled_ = false;
  dispatch();
}

// Covers everything that only time resolves: the quota, backoffs, and chunks that their readers have abandoned.
task<> remote_downloads::poll() {
  constexpr duration interval = std::chrono::milliseconds(500);
  static_assert(interval < tier::read_cache::request_lifetime / 2);
  do {
    co_await pause(shard_, interval);
    cache_.objects.lock()->expire([this](const tier::object_ref& ref) { return exists(ref); });
    dispatch();
    wake_all();
    on_poll_();
  } while (!waiting_.empty() || !cache_.objects.lock()->empty());
  is_polling_ = false;
}

bool remote_downloads::exists(const tier::object_ref& ref) const {
  const auto* remote = shard_.image->find_remote_log(ref.topic, ref.partition);
  return remote != nullptr && ref.end() > remote->start;
}

void remote_downloads::dispatch() {
  const auto now = shard_.now.steady;
  const auto max_concurrent = static_cast<std::size_t>(std::max(shard_.dynamic.remote.reader_threads, 1));
  cache_.objects.lock()->set_time(now);
  while (const auto job = cache_.objects.lock()->next_download(max_concurrent, cache_.quota.wait(now) > duration{})) {
    auto where = tier::location_of(*shard_.image, job->ref.topic, job->ref.partition);
    if (where && exists(job->ref)) {
      tasks_.spawn(run(*job, std::move(*where)));
    } else {
      cache_.objects.lock()->erase(job->ref);
    }
  }
  if (auto revoked = cache_.objects.lock()->take_revoked(); !revoked.empty()) {
    log(log_level::warning, "unsent",
        "Unread responses are filling the remote cache: discarding the oldest ones. Their clients must reconnect");
    auto truncate_all = [files = std::move(revoked)] {
      for (const auto& weak : files) {
        if (const auto file = weak.lock()) static_cast<void>(file->truncate(0));
      }
    };
    shard_.env.run_on_worker(work_class::read, std::move(truncate_all), [] {});
  }
  // Not work_class::removal, where they could wait for a long time and exceed the size of the cache.
  if (auto evicted = cache_.objects.lock()->take_evicted(); !evicted.empty()) {
    shard_.env.run_on_worker(
        work_class::read, [files = std::move(evicted)]() mutable { files.clear(); }, [] {});
  }
}

task<> remote_downloads::run(tier::read_cache::download job, tier::log_location where) {
  using metrics::metric;
  const auto& ref = job.ref;
  const auto started = shard_.now.steady;
  const std::int64_t bytes = ref.part ? std::int64_t{ref.part->size_bytes} : ref.range.index_bytes;
  auto& counters = partitions_.tiering_counters();
  cache_.quota.charge(bytes, started);
  if (cache_.quota.has_limit()) counters.fetch_throttle.add(cache_.quota.wait(started), started);
  if (ref.part) counters.events.add<metric::remote_cache_misses>();
  counters.count<metric::remote_fetch_requests>(ref.topic);

  download_work work{shard_.server(), job, where};
  const auto outcome = co_await on_worker(shard_, work_class::remote_read, [&] { return work.run(); });
  counters.downloads.add(shard_.now.steady - started, shard_.now.steady);
  if (!outcome) cache_.quota.charge(-bytes, shard_.now.steady);
  if (outcome) {
    tiering_pools_of(shard_).bad_objects.lock()->remove(bad_object_position(ref));
    if (exists(ref)) counters.count<metric::remote_fetch_bytes>(ref.topic, static_cast<std::uint64_t>(bytes));
  } else if (!work.is_local_error) {
    report_failure(ref, where, outcome.error());
  } else if (outcome.error().code != errc::unsupported) {
    log(log_level::warning, "cache write",
        "Cannot cache remote records in a data directory, using another one or memory: " + outcome.error().detail);
  }
  const partition_key key{ref.topic, ref.partition};
  const auto owner = shard_.owner_of(key.topic_id, key.partition);
  shard_.env.post(owner, [&cache = cache_, owner, key](broker::shard&) {
    if (auto* there = cache.shards[owner.value()]) there->wake(key);
  });
  schedule();
}

void remote_downloads::report_failure(const tier::object_ref& ref, const tier::log_location& where, const error& why) {
  const auto* topic = shard_.image->find_topic(ref.topic);
  // Retention and topic deletion can remove an object during its download.
  if (why.code == errc::closed || topic == nullptr || !exists(ref)) return;
  auto& counters = partitions_.tiering_counters();
  counters.count<metrics::metric::remote_fetch_errors>(ref.topic);
  const auto key = tier::key_of(where, ref.range, ref.kind());
  const auto subject = fmt::format("partition={}-{} key={}", topic->name(), ref.partition.value(), key);
  // With a wrong URL or an unmounted directory, every object seems to be missing.
  const bool is_missing =
      why.code == errc::not_found && tiering_pools_of(shard_).remote_marker == marker_state::present;
  if (why.code != errc::corrupt && !is_missing)
    return log(log_level::warning, name_of(why.code), fmt::format("Remote read failed ({}): {}", subject, why.detail));
  counters.events.add<metrics::metric::remote_corrupt_objects>();
  const auto description = fmt::format("{}: {}", is_missing ? "missing" : "corrupt", subject);
  tiering_pools_of(shard_).bad_objects.lock()->add(bad_object_position(ref), {description, shard_.now.steady});
  log(log_level::error, key,
      fmt::format(
          "{} ({}): {}. Check the store and restore the object. If it is lost, consumers can resume at offset {}",
          is_missing ? "Remote object is missing" : "Remote object is corrupt", subject, why.detail,
          (is_missing ? ref.range.end : ref.end()).value()));
}

void remote_downloads::discard(const tier::object_ref& ref, const error& why) {
  cache_.objects.lock()->discard(ref);
  log(log_level::warning, "cache read", "Cached remote records are unreadable, downloading them again: " + why.detail);
}

void remote_downloads::log(log_level level, const std::string& subject, const std::string& line) {
  if (cache_.warnings.lock()->should_say(subject, shard_.now.steady)) shard_.log(level, line);
}

}  // namespace jackdaw::broker
