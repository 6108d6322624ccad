#include "partition_reads.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "context/waits.hpp"
#include "fetch_position.hpp"
#include "jackdaw/log/arrivals.hpp"
#include "jackdaw/log/compaction.hpp"
#include "jackdaw/log/lost_start.hpp"
#include "jackdaw/log/removals.hpp"
#include "jackdaw/log/verified_read.hpp"
#include "jackdaw/protocol/record_batch.hpp"
#include "partitions/replication/stale_replicas.hpp"
#include "partitions/storage/deleted_segments.hpp"

namespace jackdaw::broker {

using protocol::error_code;

namespace {

offset read_offset(const read_item& item) { return std::max(item.target.fetch_offset, item.skipped_to); }

// Above read_offset() if compaction left no batches between that and the local log.
offset local_read_offset(const partition& p, const read_item& item) {
  return std::max(read_offset(item), p.log().local_log_start_offset());
}

// Whether the read continues at the end of the slice, instead of returning it.
bool must_skip(const read_item& item, const log::read_slice& slice) {
  return slice.content == log::slice_content::no_records && read_offset(item) < slice.end;
}

// Clients do not retry CORRUPT_MESSAGE, so they get it only if a repair is unlikely.
error_code error_until_repaired(const shard_context& shard, const partition& p) {
  if (p.as_leading() == nullptr) return error_code::not_leader_or_follower;
  const auto* state = shard.image->find_partition(p.topic_id(), p.name().partition);
  const bool has_source = (state != nullptr && state->replicas.size() > 1) || !shard.image->remote_roots().empty();
  return has_source ? error_code::kafka_storage_error : error_code::corrupt_message;
}

std::nullopt_t reject_corrupt(const shard_context& shard, const partition& p, const missing_range& range,
                              const reader_identity& reader, read_item& item) {
  const bool is_final = range.copy == missing_range::copy_state::missing || reader.sees_all();
  item.error = is_final ? error_code::corrupt_message : error_until_repaired(shard, p);
  if (reader.sees_all() && !reader.is_replica()) {
    // Another replica's repair learns where the range ends.
    item.high_watermark = no_offset;
    item.last_stable_offset = range.end;
  }
  return std::nullopt;
}

}  // namespace

struct partition_reads::slow_item {
  std::size_t item;
  slow_part read;
  std::uint32_t truncations;  // of the log when the read began
  offset from;
  result<log::read_slice> slice = log::read_slice{};
  result<std::vector<log::aborted_transaction>> aborted = std::vector<log::aborted_transaction>{};
  bool is_skipped = false;

  // On a worker.
  void run() {
    if (read.records) {
      slice = read.records->run();
      if (!slice || slice->empty()) return;
      read.end = slice->end;
    }
    if (read.aborted) aborted = read.aborted->run(read.end);
  }
};

void partition_reads::read_logs(read_job_ptr job) {
  std::vector<slow_item> slow;
  room r{job->max_bytes, job->allows_oversized_batch, job->speculative_bytes};
  for (std::size_t i = 0; i < job->items.size(); ++i) {
    auto& item = job->items[i];
    if (item.error != error_code::none) continue;  // its log could not be opened
    auto* p = table_.find({item.target.topic_id, item.target.partition});
    if (p == nullptr) p = opener_.placeholder({item.target.topic_id, item.target.partition});
    if (p == nullptr) return read_when_open(std::move(job));
    ++looked_at_;
    // A placeholder has no counters, because most requests that create one count nothing.
    auto& traffic = p->is_placeholder() ? *table_.activity().topics.of(p->topic_id()) : p->traffic();
    traffic.add<metrics::metric::fetch_requests>();
    start_read(*p, *job, i, r, slow);
  }
  if (slow.empty()) return finish_read(std::move(job));
  read_on_worker(std::move(job), std::move(slow));
}

void partition_reads::start_read(partition& p, read_job& job, std::size_t index, room& r,
                                 std::vector<slow_item>& slow) {
  auto& item = job.items[index];
  if (auto part = read_one(p, item, job, r))
    slow.push_back({index, std::move(*part), p.log().truncations(), local_read_offset(p, item)});
}

void partition_reads::read_on_worker(read_job_ptr job, std::vector<slow_item> slow) {
  struct worker_state {
    read_job_ptr job;
    std::vector<slow_item> slow;
  };
  // A watch tells only of what comes after it, so it can't wait for the worker's count of bytes.
  if (job->watch_below_bytes > 0) watch(*job);
  auto w = std::make_shared<worker_state>(worker_state{std::move(job), std::move(slow)});
  shard_.env.run_on_worker(
      work_class::read,
      [w] {
        // The disk then reads all partitions concurrently.
        for (const auto& s : w->slow)
          if (s.read.records && !s.read.is_cached) s.read.records->prefetch();
        for (auto& s : w->slow) s.run();
      },
      [this, w] { finish_slow_reads(std::move(w->job), std::move(w->slow)); });
}

void partition_reads::finish_slow_reads(read_job_ptr job, std::vector<slow_item> slow) {
  std::vector<slow_item> continued;
  for (auto& s : slow) {
    auto& item = job->items[s.item];
    const bool is_current = apply_slow_read(item, *job, s);
    s.read.quota = {};
    if (!is_current && job->watch_below_bytes > 0) cursors_.wake(job->watcher, item.slot);
    if (s.is_skipped)
      start_read(*table_.find({item.target.topic_id, item.target.partition}), *job, s.item, s.read.granted, continued);
  }
  if (!continued.empty()) return read_on_worker(std::move(job), std::move(continued));
  auto done = std::move(job->done);
  done(std::move(job));
}

// Begins the read anew when all its logs are open, or known to be unusable.
void partition_reads::read_when_open(read_job_ptr job) {
  struct parked {
    read_job_ptr job;
    std::size_t left = 1;
  };
  auto w = std::make_shared<parked>();
  w->job = std::move(job);
  const auto arrived = [this, w] {
    if (--w->left == 0) read_logs(std::move(w->job));
  };
  for (auto& item : w->job->items) {
    item.records = {};
    item.available_bytes = 0;
    item.skipped_to = no_offset;
    item.empty_batch_epoch.reset();
    item.error = error_code::none;
    const partition_key key{item.target.topic_id, item.target.partition};
    if (opener_.is_unallocated(key)) continue;
    ++w->left;
    const auto opened = [&item, arrived](open_outcome found) {
      if (!found) item.error = found.error().code;
      arrived();
    };
    w->job->only_from_leader ? opener_.with_led(key, opened) : opener_.with_held(key, opened);
  }
  arrived();
}

// `limit` bytes were allowed. If more records follow, a limit or the end of a segment keeps them out, and waiting for
// others wouldn't make the answer larger.
void partition_reads::take_slice(read_item& item, log::read_slice&& s, std::int64_t limit) {
  item.available_bytes = s.more ? std::max<std::int64_t>(s.size_bytes, limit) : s.size_bytes;
  item.is_deferred = s.more && s.empty();
  item.records_end = s.end;
  item.records = {std::move(s.file), s.position, s.size_bytes};
}

namespace {

// A follower drops the rows that arrive during a required sync, and cannot verify that a row after a gap is the next.
bool can_stream(const partition& p, offset from) {
  const auto& config = p.log().config();
  return config.flush_messages == log::log_config::unlimited && (!config.cleanup_compact || from >= p.high_watermark());
}

// Waiting wouldn't bring these records into the response, so they count for min.bytes.
std::nullopt_t defer_read(read_item& item) {
  item.is_deferred = true;
  item.available_bytes = std::max(item.target.max_bytes, 0);
  return std::nullopt;
}

}  // namespace

// How many bytes the replication quota lets a replica have. A replica in sync isn't held up, since acknowledgements
// wait for it.
shared_rate::reservation partition_reads::allowed(const partition& p, const read_item& item, const read_terms& job,
                                                  const room& r) {
  const auto wanted = r.grant(item);
  if (!job.reader.is_replica() || !throttle_.concerns(replication_side::leader, p)) return {wanted};
  if (p.as_leading()->core.is_in_sync(job.reader.replica)) return {wanted};
  if (item.is_speculative) return {0, throttle_.wait(replication_side::leader)};
  return throttle_.reserve(replication_side::leader, wanted);
}

void partition_reads::count(const partition& p, read_item& item, const read_terms& job) {
  item.is_charged = job.reader.is_replica() && throttle_.concerns(replication_side::leader, p);
  if (item.is_charged) throttle_.used(replication_side::leader, item.records.size);
}

std::optional<partition_reads::slow_part> partition_reads::read_one(partition& p, read_item& item,
                                                                    const read_terms& job, room& r) {
  // The item may have been read before, while another log wasn't open yet.
  item.is_watched = item.is_deferred = false;
  item.throttled_for = {};
  item.remote = remote_status::none;
  item.aborted.clear();
  item.empty_batch_epoch.reset();
  item.preferred_replica = broker_id{-1};
  item.removals = log::removals(p.log()).mark;
  item.error = admit(p, item.target, job);
  if (item.error != error_code::none || !find_place(p, item, job)) return std::nullopt;
  const offset bound = bound_of(p, job);
  if (read_offset(item) < p.log().local_log_start_offset()) {
    const auto missing = p.first_missing(read_offset(item));
    if (missing && missing->why == missing_range::cause::lost_start) {
      p.report_corrupt(read_offset(item));
      item.error = error_until_repaired(shard_, p);
      return std::nullopt;
    }
    if (read_remote(p, item, job, bound, r)) return std::nullopt;
  }
  if (job.skips_empty_batches())
    item.skipped_to = std::max(item.skipped_to, log::end_of_skipped(p.log(), local_read_offset(p, item)));
  const offset from = local_read_offset(p, item);
  if (from >= bound) return read_at_end(p, item, job, bound);
  const auto corrupt = p.first_missing(from);
  if (corrupt && corrupt->first <= from) return reject_corrupt(shard_, p, *corrupt, job.reader, item);
  item.late_arrival = log::late_arrival_in_segment(p.log(), from);
  item.can_stream = job.reader.is_replica() && can_stream(p, from);
  auto slow = read_records(p, item, job, corrupt ? std::min(bound, corrupt->first) : bound, r);
  const bool is_at_end = !slow && item.records.size != 0 && item.records_end >= bound;
  if (is_at_end && job.reader.is_replica()) p.as_leading()->core.sent_all(job.reader.replica, shard_.now.steady);
  item.is_watched = is_at_end && job.pushes();
  if (item.is_watched) cursors_.listen(item, job, bound);
  return slow;
}

// There is no record between the fetch offset and `bound`.
std::nullopt_t partition_reads::read_at_end(const partition& p, read_item& item, const read_terms& job, offset bound) {
  const bool is_prompt = job.empty_batches == empty_batch_policy::at_end;
  if (item.target.fetch_offset < bound && (is_prompt || job.empty_batches == empty_batch_policy::at_end_delayed)) {
    item.empty_batch_epoch = p.log().epochs().epoch_at(bound - 1).value_or(leader_epoch{});
    item.records_end = bound;
    item.available_bytes = is_prompt ? protocol::batch_header_bytes : 0;
    return std::nullopt;
  }
  item.is_watched = job.is_session;
  if (item.is_watched) cursors_.listen(item, job, local_read_offset(p, item));
  return std::nullopt;
}

std::optional<partition_reads::slow_part> partition_reads::read_records(partition& p, read_item& item,
                                                                        const read_terms& job, offset bound, room& r) {
  const offset from = local_read_offset(p, item);
  if (item.is_speculative) r.is_first = false;
  auto quota = allowed(p, item, job, r);
  const auto max_bytes = static_cast<std::uint32_t>(quota.amount);
  item.throttled_for = quota.wait;
  if (item.throttled_for > duration::zero()) return std::nullopt;
  if (max_bytes == 0 && !r.is_first) return defer_read(item);
  auto outcome =
      item.is_doubted ? p.read_checked(from, max_bytes, bound, r.is_first) : p.read(from, max_bytes, bound, r.is_first);
  if (!outcome) {
    refuse(p, item, outcome.error());
    return std::nullopt;
  }
  if (outcome->cold) {
    // Unless the log knows how much the worker will read, the limit counts.
    const auto& foreseen = outcome->slice;
    const room granted{.left = max_bytes, .is_first = r.is_first};
    item.available_bytes = max_bytes;
    r.use(item, foreseen.empty() || foreseen.more ? max_bytes : foreseen.size_bytes);
    if (item.is_speculative) return defer_read(item);
    r.is_first = false;
    if (job.skips_empty_batches()) outcome->cold->omit_empty_batches();
    slow_part slow{.records = std::move(outcome->cold), .quota = std::move(quota), .granted = granted};
    slow.is_cached = foreseen.file != nullptr;
    if (job.read_committed) slow.aborted = p.log().find_aborted(from);
    return slow;
  }
  return take_at_once(p, item, job, std::move(outcome->slice), max_bytes, r);
}

std::optional<partition_reads::slow_part> partition_reads::take_at_once(partition& p, read_item& item,
                                                                        const read_terms& job, log::read_slice slice,
                                                                        std::uint32_t max_bytes, room& r) {
  const offset end = slice.end;
  take_slice(item, std::move(slice), max_bytes);
  count(p, item, job);
  r.use(item, item.records.size);
  if (item.records.size == 0) return std::nullopt;
  if (!job.read_committed) return std::nullopt;
  auto aborted = p.log().find_aborted(local_read_offset(p, item));
  if (aborted.needs_disk()) return slow_part{std::nullopt, std::move(aborted), end};
  name_aborted(p, item, aborted.run(end));
  return std::nullopt;
}

void partition_reads::name_aborted(partition& p, read_item& item, result<std::vector<log::aborted_transaction>> found) {
  if (found) {
    item.aborted = std::move(*found);
    return;
  }
  item.records = {};  // or the client would take aborted records for committed ones
  item.available_bytes = 0;
  if (found.error().code == errc::corrupt) {
    // A known range may be the cause. Otherwise, the repair needs no other replica, so the client can always retry.
    const offset from = local_read_offset(p, item);
    if (!p.first_missing(from)) p.report_corrupt(from);
    item.error = error_code::kafka_storage_error;
  } else if (found.error().code != errc::busy) {
    refuse(p, item, found.error());
  }
}

void partition_reads::refuse(partition& p, read_item& item, const error& why) {
  if (why.code == errc::corrupt) return found_damage(p, item, local_read_offset(p, item));
  item.error = why.code == errc::out_of_range ? error_code::offset_out_of_range : error_code::kafka_storage_error;
  if (why.code == errc::out_of_range || why.code == errc::busy) return;
  if (why.code == errc::io) p.report_corrupt(local_read_offset(p, item));
  if (why.code == errc::not_found) tasks_.spawn(check_segment_files(shard_, log_lease(p, operation::read)));
  p.traffic().add<metrics::metric::failed_fetch_requests>();
  shard_.log(log_level::error,
             fmt::format("Log read failed (partition={} offset={}): {}", log::directory_name(p.name()),
                         item.target.fetch_offset.value(), to_string(why)));
}

// The records before the corrupt batch are still returned.
void partition_reads::found_damage(partition& p, read_item& item, offset at) {
  p.report_corrupt(at);
  if (at != local_read_offset(p, item)) return;
  item.error = error_until_repaired(shard_, p);
}

// False: the log was cut or compacted during the read, whose records are dropped.
bool partition_reads::apply_slow_read(read_item& item, const read_job& job, slow_item& read) {
  auto* p = table_.find({item.target.topic_id, item.target.partition});
  const bool may_read = p != nullptr && (p->as_leading() != nullptr || !job.only_from_leader);
  // Local retention has deleted the segment, perhaps with its transaction index. The next read is remote.
  const bool has_moved =
      may_read && read.from < p->log().local_log_start_offset() && read.from >= p->log().log_start_offset();
  const bool is_current = may_read && !has_moved && !p->log().is_truncating() &&
                          p->log().truncations() == read.truncations &&
                          (!job.reader.is_replica() || log::removals(p->log()).mark == item.removals);
  const auto limit = item.available_bytes;
  if (read.read.records || !is_current) {
    item.available_bytes = 0;
    item.records = {};
  }
  if (!may_read) {
    item.error = error_code::not_leader_or_follower;
  } else if (!is_current) {
    return false;
  } else if (!read.slice) {
    refuse(*p, item, read.slice.error());
  } else if (must_skip(item, *read.slice)) {
    // If a corrupt batch follows, the next read reports it.
    p->read_cache().note_skipped(read.from, *read.slice);
    item.skipped_to = read.slice->end;
    read.is_skipped = true;
  } else {
    if (read.slice->damaged_at != no_offset) found_damage(*p, item, read.slice->damaged_at);
    if (read.read.records) {
      item.removals = log::removals(p->log()).mark;  // for a cluster link: the cleaner may have raised it meanwhile
      p->read_cache().note_verified(*read.slice);
      take_slice(item, std::move(*read.slice), limit);
      count(*p, item, job);
    }
    if (item.records.size == 0 || !read.read.aborted) return true;
    const bool is_compacted = !p->log().is_current(*read.read.aborted);
    if (is_compacted) read.aborted = fail(errc::busy, "the log was compacted during the read");
    p->read_cache().note_verified(*read.read.aborted);
    name_aborted(*p, item, std::move(read.aborted));
    return !is_compacted;
  }
  return true;
}

void partition_reads::finish_read(read_job_ptr job) {
  std::int64_t total = 0;
  bool failed = false;
  for (const auto& item : job->items) {
    if (!item.is_deferred) total += item.available_bytes;  // a later pass may find fewer bytes
    failed = failed || item.error != error_code::none || item.diverging_end_offset.value() >= 0;
  }
  if (!failed && total < job->watch_below_bytes) watch(*job);
  auto done = std::move(job->done);
  done(std::move(job));
}

// ---- cursors

void partition_reads::watch(const read_job& job) {
  for (const auto& item : job.items) {
    if (!item.is_watched && item.error == error_code::none) cursors_.listen(item, job, no_offset);
  }
}

void partition_reads::advance(fetch_key session, session_slot slot, const fetch_target& target) {
  const auto* terms = cursors_.terms_of(session);
  if (terms == nullptr) return;
  auto* p = table_.find({target.topic_id, target.partition});
  if (p == nullptr) return cursors_.set_due(session, slot);
  push(*p, *terms, {.target = target, .slot = slot, .cause = read_cause::advance});
}

bool partition_reads::acknowledge(const reader_identity& follower, const fetch_target& target) {
  auto* p = table_.find({target.topic_id, target.partition});
  read_terms terms;
  terms.reader = follower;
  read_item item{.target = target};
  return p != nullptr && admit(*p, target, terms) == error_code::none && find_place(*p, item, terms);
}

void partition_reads::end_of_batch() {
  cursors_.end_of_batch([this](partition& p, const read_cursor& cursor) {
    push(p, cursor.reader->terms, {.target = cursor.target, .slot = cursor.slot, .cause = read_cause::news});
  });
}

// The reader may drop the row, so only a request uses the disk, tiered storage or a replication quota.
void partition_reads::push(partition& p, const read_terms& terms, read_item item) {
  ++looked_at_;
  p.traffic().add<metrics::metric::fetch_requests>();
  item.is_speculative = true;
  item.terms_version = terms.version;
  if (terms.reader.is_replica() && throttle_.concerns(replication_side::leader, p)) item.target.max_bytes = 0;
  room r{.is_first = false, .speculative_left = 1};
  const bool needs_worker = read_one(p, item, terms, r).has_value();
  if (!needs_worker && item.records.size != 0) return cursors_.add_row(terms.watcher, std::move(item));
  if (!item.is_watched) cursors_.set_due(terms.watcher, item.slot);
}

// ---- the source of a read: the local log, an internal topic, or tiered storage

void partition_reads::read(read_job_ptr job) {
  const auto& internal = sources_.internal_topics;
  if (internal.empty() || job->reader.is_replica()) return read_logs(std::move(job));
  std::vector<task<>> waits;
  for (const auto& item : job->items) {
    if (std::ranges::find(internal, item.target.topic_id) != internal.end())
      waits.push_back(sources_.internal->wait_until_readable({item.target.topic_id, item.target.partition}));
  }
  if (waits.empty()) return read_logs(std::move(job));
  tasks_.spawn(
      then_call(when_all(std::move(waits)), [this, job = std::move(job)]() mutable { read_logs(std::move(job)); }));
}

// False: the next records are in the local log. The cache is consulted even if the response is full, which starts the
// download for the next fetch and keeps the chunk from being evicted.
bool partition_reads::read_remote(const partition& p, read_item& item, const read_terms& job, offset bound,
                                  room& r) const {
  if (item.is_speculative) r.is_first = false;
  // A speculative read could be dropped after the cache has released its chunk.
  const auto max_bytes = static_cast<std::uint32_t>(item.is_speculative ? 0 : r.grant(item));
  const offset local_start = p.log().local_log_start_offset();
  remote_records found;
  for (;; item.skipped_to = found.slice.end) {
    if (read_offset(item) >= std::min(local_start, bound)) return false;
    const remote_query query{read_offset(item), bound, local_start, max_bytes, r.is_first, r.remote_misses};
    found = sources_.remote != nullptr ? sources_.remote->read(p, query, job) : remote_records{remote_status::failed};
    if (!must_skip(item, found.slice)) break;
  }
  if (found.continues_locally) return false;
  item.remote = found.status;
  if (item.remote != remote_status::none) {
    ++r.remote_misses;
    return true;
  }
  take_slice(item, std::move(found.slice), max_bytes != 0 ? max_bytes : std::max(item.target.max_bytes, 0));
  item.aborted = std::move(found.aborted);
  item.late_arrival = log::late_arrival(p.log(), read_offset(item), item.records_end);
  r.use(item, item.records.size);
  return true;
}

task<result<timestamp_match>> partition_reads::search(timestamp_query query) {
  for (auto* p = table_.find(query.key); p != nullptr;) {
    const auto compactions = log::compactions(p->log());
    const auto truncations = p->log().truncations();
    const offset local_start = p->log().local_log_start_offset();
    auto lookup = query.target ? p->log().find_timestamp(*query.target, query.upper_bound)
                               : p->log().find_max_timestamp(query.upper_bound);
    auto found = co_await on_worker(shard_, work_class::read, [&] { return lookup.run(); });
    p = table_.find(query.key);
    // Compaction has replaced the files that were searched.
    if (p == nullptr || log::compactions(p->log()) != compactions) continue;
    const bool is_corrupt = !found && found.error().code == errc::corrupt && p->log().truncations() == truncations;
    if (is_corrupt && !p->first_missing(lookup.failed_at())) p->report_corrupt(lookup.failed_at());
    if (!found || p->log().local_log_start_offset() == p->log().log_start_offset()) co_return found;
    if (log::has_lost_start(p->log())) co_return fail(errc::unreachable, "the first segments are missing");
    // The lookup skips segments that local retention deletes meanwhile.
    if (p->log().local_log_start_offset() != local_start) continue;
    if (sources_.remote == nullptr) co_return fail(errc::unreachable, "this broker has no remote store");
    auto remote = query;
    remote.upper_bound = std::min(query.upper_bound, local_start);
    found = co_await sources_.remote->search(remote, *found);
    p = table_.find(query.key);
    if (p != nullptr && (!found || !*found || (*found)->at >= p->log().log_start_offset())) co_return found;
  }
  co_return fail(errc::not_leader, "the partition is no longer on this broker");
}

// ---- the leader epoch and the fetch offset of a read, for either tier

error_code partition_reads::admit(const partition& p, const fetch_target& target, const read_terms& job) const {
  const bool is_leader = p.as_leading() != nullptr;
  if (!is_leader && (job.only_from_leader || !p.is_following())) return error_code::not_leader_or_follower;
  if (!job.reader.is_replica() && is_stale_replica(shard_, p.key(), &p)) return error_code::not_leader_or_follower;
  // The follower has learned of the allocation first, and retries.
  if (p.is_placeholder() && job.reader.is_replica()) return error_code::unknown_leader_epoch;
  const auto problem = check_epoch(target.current_leader_epoch, p.epoch());
  return problem == error_code::none && job.reader.is_replica() ? roles_.check_replica(p, job.reader, target) : problem;
}

// False: there is nothing to read, and the item says why.
bool partition_reads::find_place(partition& p, read_item& item, const read_terms& job) {
  const offset from = item.target.fetch_offset;
  // A replica has the records before its fetch offset, unless its log and this one part before.
  const bool parts = from >= p.log().log_start_offset() && find_divergence(p, item, job.reader);
  if (!parts &&
      (from < p.log().log_start_offset() || from > p.log().log_end_offset() || has_unknown_epoch(p, item, job))) {
    item.error = error_code::offset_out_of_range;
    item.high_watermark = no_offset;
    item.log_start_offset = p.log().log_start_offset();
    // A replica also learns where its log must end.
    item.last_stable_offset = job.reader.is_replica() ? p.log().log_end_offset() : no_offset;
    return false;
  }
  if (!parts && job.reader.sees_all() && from < first_replicable_offset(p, item.target.last_fetched_epoch)) {
    item.error = error_code::offset_moved_to_tiered_storage;
    item.high_watermark = p.high_watermark();
    item.log_start_offset = p.log().log_start_offset();
    // Saves the replica a ListOffsets request.
    item.last_stable_offset = first_replicable_offset(p, item.target.last_fetched_epoch);
    return false;
  }
  const bool is_position = !parts && job.reader.is_replica() && item.cause != read_cause::news && !item.target.is_ahead;
  const offset stored = is_position ? acknowledged_offset(p, item.target, job.reader) : no_offset;
  if (is_position &&
      p.as_leading()->core.accept_position(job.reader.replica, job.reader.epoch, item.target.fetch_id, stored)) {
    item.is_doubted = roles_.fetched(p, job.reader, stored, from) || item.is_doubted;
    deletions_.heard(p, job.reader.replica, item.target.log_start);
  }
  item.high_watermark = p.high_watermark();
  item.last_stable_offset = p.log().last_stable_offset(item.high_watermark);
  item.log_start_offset = p.log().log_start_offset();
  if (!parts && !job.client_rack.empty()) item.preferred_replica = roles_.nearest_replica(p, job.client_rack, from);
  return !parts && item.preferred_replica.value() < 0;
}

}  // namespace jackdaw::broker
