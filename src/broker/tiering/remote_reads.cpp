#include "remote_reads.hpp"

#include <fmt/format.h>

#include "context/node_pools.hpp"
#include "partitions/partition_store.hpp"
#include "tiering_pools.hpp"

namespace jackdaw::broker {

remote_reads::remote_reads(shard_context& shard, partition_store& partitions)
    : shard_(shard),
      partitions_(partitions),
      cache_(tiering_pools_of(shard).remote_objects->objects),
      downloads_(shard, partitions, [this] { forget_idle_readers(); }) {}

void remote_reads::forget_idle_readers() {
  const auto oldest = cache_.lock()->empty() ? time_point::max() : shard_.now.steady - std::chrono::minutes(1);
  std::erase_if(readers_, [oldest](const auto& r) { return r.second.used_at < oldest && !r.second.is_reloading; });
}

// ---- fetches

remote_records remote_reads::miss(const partition_key& key, remote_status status) {
  downloads_.watch(key);
  return {status};
}

// A quorum recovery can lose commits, and a new follower's metadata can lag behind its leader's.
void remote_reads::report_gap(const partition& p, offset from) {
  downloads_.log(
      log_level::warning, "gap",
      fmt::format("Remote read failed (partition={} offset={}): the cluster metadata lists no remote segment "
                  "for this offset, and the local log starts at {}{}",
                  log::directory_name(p.name()), from.value(), p.log().local_log_start_offset().value(),
                  shard_.image->is_tiered(p.topic_id()) ? "" : ". Set remote.storage.enable=true on the topic again"));
}

remote_records remote_reads::read(const partition& p, const remote_query& query, const read_terms& terms) {
  const auto key = p.key();
  downloads_.schedule();
  const auto* remote = shard_.image->find_remote_log(key.topic_id, key.partition);
  // The log start offset is about to follow.
  if (remote != nullptr && query.from < remote->start) return miss(key, remote_status::pending);
  auto& readers = readers_.try_emplace(key, partition_readers{{key.topic_id, key.partition}}).first->second;
  readers.used_at = shard_.now.steady;
  readers.skipped.set_generation(p.log().config().remote_generation);
  if (const auto end = readers.skipped.end_of_run(query.from); end && terms.skips_empty_batches())
    return {.slice = {.file = nullptr, .end = *end, .content = log::slice_content::no_records}};
  tier::located_chunk found;
  if (remote != nullptr) {
    const auto cache = cache_.lock();
    cache->set_time(shard_.now.steady);
    found = readers.reader.seek(*cache, remote->ranges, query.from, query.local_start, query.earlier_misses);
  }
  if (found.content) return serve(readers, found, query, terms);
  if (found.is_past_end()) {
    if (remote != nullptr && remote->end >= query.local_start) return {.continues_locally = true};
    report_gap(p, query.from);
  }
  return miss(key, found.status == tier::cache_status::pending ? remote_status::pending : remote_status::failed);
}

remote_records remote_reads::serve(partition_readers& readers, const tier::located_chunk& found,
                                   const remote_query& query, const read_terms& terms) {
  remote_records out;
  out.slice.more = true;
  if (query.max_bytes == 0 && !query.min_one_batch) return out;
  const partition_key key{found.ref.topic, found.ref.partition};
  const auto& content = std::get<tier::cached_chunk>(*found.content);
  const tier::slice_limits limits{query.from, query.upper_bound, query.max_bytes, query.min_one_batch,
                                  terms.skips_empty_batches()};
  // The probe is only a hint, so the read that follows a reload proceeds in any case.
  if (readers.reloaded.lock() == found.content) {
    readers.reloaded.reset();
  } else if (!content.is_in_memory(limits)) {
    if (!std::exchange(readers.is_reloading, true)) tasks_.spawn(reload(found.ref, found.content));
    return miss(key, remote_status::pending);
  }
  auto slice = content.slice(limits);
  if (!slice) {
    downloads_.discard(found.ref, slice.error());
    return miss(key, remote_status::pending);
  }
  out.slice = std::move(*slice);
  if (out.slice.empty()) return out;
  if (terms.read_committed) out.aborted = found.aborted(query.from, out.slice.end);
  readers.reader.served(found.ref, out.slice);
  if (out.slice.content == log::slice_content::no_records) {
    if (out.slice.end >= found.ref.end()) readers.skipped.add(query.from, out.slice.end);
  } else if (terms.skips_empty_batches()) {
    content.omit_empty_batches(out.slice);
  }
  const bool is_last = out.slice.end >= std::min(found.ref.end(), query.local_start);
  if (terms.pattern == read_pattern::sample || (terms.pattern == read_pattern::whole && is_last))
    cache_.lock()->deactivate(found.ref);
  partitions_.tiering_counters().events.add<metrics::metric::remote_cache_hits>();
  return out;
}

// Brings a chunk back into the page cache, and checks what the disk returns.
task<> remote_reads::reload(tier::object_ref ref, tier::cached_ptr content) {
  const auto& chunk = std::get<tier::cached_chunk>(*content);
  const auto bytes = co_await on_worker(shard_, work_class::read, [&] { return chunk.read_all(); });
  const partition_key key{ref.topic, ref.partition};
  auto& readers = readers_.at(key);
  readers.is_reloading = false;
  readers.reloaded = content;
  if (!bytes) downloads_.discard(ref, bytes.error());
  downloads_.wake(key);
}

// ---- timestamp lookups

task<result<timestamp_match>> remote_reads::search(timestamp_query query, timestamp_match local) {
  const auto key = query.key;
  tier::timestamp_search state(query.target, query.upper_bound, local);
  offset remote_end{0};
  if (const auto* remote = shard_.image->find_remote_log(key.topic_id, key.partition)) {
    state.add(key.topic_id, key.partition, remote->ranges);
    remote_end = remote->end;
  }
  for (;;) {
    const auto* p = partitions_.find_open(key);
    if (p == nullptr || downloads_.is_stopped()) co_return fail(errc::not_leader, "the partition was closed");
    if (const auto ref = state.next(p->log().log_start_offset())) {
      const auto step = co_await search_step(&state, *ref, query.deadline);
      if (!step) co_return step.error();
      continue;
    }
    const auto& best = state.best();
    const offset searched_to = std::max(remote_end, p->log().log_start_offset());
    if (searched_to >= query.upper_bound || (query.target && best && best->at < searched_to)) co_return best;
    report_gap(*p, searched_to);
    co_return fail(errc::unreachable, "some offsets are in neither tier");
  }
}

// Visits the object if it is cached, and otherwise waits until another attempt is useful.
task<result<void>> remote_reads::search_step(tier::timestamp_search* state, tier::object_ref ref, time_point deadline) {
  cache_.lock()->set_time(shard_.now.steady);
  const auto found = cache_.lock()->request(ref, tier::read_purpose::lookup);
  downloads_.schedule();
  if (found.status == tier::cache_status::failed) co_return fail(errc::unreachable, "a download failed");
  if (!found.object) {
    auto& waiting = downloads_.watch({ref.topic, ref.partition});
    const bool is_woken = co_await waiting.wait_until(shard_, deadline);
    if (is_woken) co_return result<void>{};
    co_return fail(errc::timed_out, "a download did not complete in time");
  }
  if (!ref.part) co_return state->visit(*found.object);
  // Decompression takes time, and the workers for local reads must stay free.
  auto visited = co_await on_worker(shard_, work_class::remote_read, [&] { return state->visit(*found.object); });
  if (!visited && visited.error().code == errc::io) downloads_.discard(ref, visited.error());
  cache_.lock()->deactivate(ref);
  downloads_.schedule();
  co_return visited;
}

}  // namespace jackdaw::broker
