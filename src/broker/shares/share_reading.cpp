// A member's fetch at the partitions of one shard: reads each log where it has records for members, and acquires them.
#include <algorithm>
#include <utility>

#include "jackdaw/base/assert.hpp"
#include "share_partitions.hpp"

namespace jackdaw::broker {

using protocol::error_code;

struct share_partitions::reading {
  share_fetch_job_ptr job;
  read_job_ptr read;
  std::vector<std::optional<result<std::vector<placed_batch>>>> batches;  // of each item that was read

  bool has_failed() const {
    return std::ranges::any_of(read->items, [](const read_item& item) { return item.error != error_code::none; });
  }

  // False: the disk would have to be waited for.
  bool list(bool may_wait) {
    batches.resize(read->items.size());
    for (std::size_t i = 0; i < batches.size(); ++i) {
      const auto& item = read->items[i];
      if (batches[i] || item.error != error_code::none || item.records.size == 0) continue;
      batches[i] = list_batches(item.records, item.aborted, job->max_records, may_wait);
      if (!batches[i]) return false;
    }
    return true;
  }
};

void share_partitions::fetch(share_fetch_job_ptr job) {
  std::vector<task<>> openings;
  for (auto& item : job->items) {
    const share_key key{item.partition, job->group};
    if (find(key) == nullptr) openings.push_back(store_into(&item.error, ensure_open(key)));
  }
  if (openings.empty()) return read(std::move(job));
  tasks_.spawn(
      then_call(when_all(std::move(openings)), [this, job = std::move(job)]() mutable { read(std::move(job)); }));
}

void share_partitions::read(share_fetch_job_ptr job) {
  const auto config = config_of(job->group);
  const auto limits = limits_of(config);
  auto asked = std::make_unique<read_job>();
  for (std::size_t i = 0; i < job->items.size(); ++i) {
    auto& item = job->items[i];
    if (item.error != error_code::none) continue;
    const share_key key{item.partition, job->group};
    auto* s = find(key);
    if (s == nullptr) {
      item.error = error_code::not_leader_or_follower;
      continue;
    }
    s->readers.insert(job->holder->session);
    item.share_number = s->number;
    const auto* p = store_.find_open(item.partition);  // null until the first append has created the log
    s->core.on_time(shard_.now.steady, limits);
    if (p != nullptr) s->core.log_starts_at(p->log().log_start_offset());
    changed(key, *s);
    const auto at = s->core.next_offset(limits);
    if (!at || *at > (p != nullptr ? p->log().log_end_offset() : offset{0})) continue;
    auto& r = asked->items.emplace_back();
    r.target.topic_id = item.partition.topic_id;
    r.target.partition = item.partition.partition;
    r.target.fetch_offset = *at;
    r.target.max_bytes = static_cast<std::int32_t>(std::min<std::int64_t>(job->max_bytes, INT32_MAX));
    r.answer_at = i;
  }
  if (asked->items.empty()) return finish_fetch(std::move(job));
  asked->max_bytes = job->max_bytes;
  asked->allows_oversized_batch = job->allows_oversized_batch;
  asked->read_committed = config.read_committed;
  asked->watch_below_bytes = job->may_wait ? job->min_bytes : 0;
  asked->pattern = read_pattern::partial;
  asked->watcher = job->watcher;
  auto r = std::make_shared<reading>();
  r->job = std::move(job);
  asked->done = [this, r](read_job_ptr filled) {
    r->read = std::move(filled);
    list(r);
  };
  store_.read(std::move(asked));
}

void share_partitions::list(std::shared_ptr<reading> r) {
  std::int64_t available = 0;
  for (const auto& item : r->read->items) available += item.available_bytes;
  if (r->job->may_wait && !r->has_failed() && available < r->job->min_bytes) {
    r->job->available_bytes = available;
    return finish_fetch(std::move(r->job));
  }
  if (r->list(false)) return acquire(*r);
  shard_.env.run_on_worker(
      work_class::read, [r] { r->list(true); }, [this, r] { acquire(*r); });
}

namespace {

// The batches that have the acquired records.
file_slice slice_of(const file_slice& all, const std::vector<placed_batch>& batches,
                    const std::vector<acquired_records>& acquired) {
  const auto is_before = [](const placed_batch& b, offset at) { return b.batch.last < at; };
  const auto first = std::lower_bound(batches.begin(), batches.end(), acquired.front().first, is_before);
  const auto last = std::lower_bound(batches.begin(), batches.end(), acquired.back().last, is_before);
  JD_ASSERT(first != batches.end() && last != batches.end(), acquired.front().first.value());
  return {all.file, all.position + first->position, last->position + last->size - first->position};
}

error_code code_for_reader(const error& why) {
  if (why.code == errc::corrupt) return error_code::corrupt_message;
  return why.code == errc::unsupported ? error_code::unsupported_for_message_format : error_code::kafka_storage_error;
}

}  // namespace

void share_partitions::acquire(reading& r) {
  auto& job = *r.job;
  const bool has_failed = r.has_failed();
  auto left = job.max_records;
  bool is_moving = false;  // a partition had no record for members there, and more may follow
  const auto limits = limits_of(config_of(job.group));
  for (std::size_t i = 0; i < r.read->items.size() && left > 0; ++i) {
    auto& from = r.read->items[i];
    auto& item = job.items[from.answer_at];
    item.error = from.error;
    if (!r.batches[i]) continue;
    if (!*r.batches[i]) {
      item.error = code_for_reader(r.batches[i]->error());
      continue;
    }
    const share_key key{item.partition, job.group};
    auto* s = find(key);
    if (s == nullptr || s->number != item.share_number) continue;  // it was opened anew meanwhile
    if (!s->readers.contains(job.holder->session)) continue;       // the member's session ended during the read
    std::vector<log_batch> batches;
    for (const auto& b : **r.batches[i]) batches.push_back(b.batch);
    const share_take take{job.holder, from.target.fetch_offset, left, job.is_strict};
    item.acquired = s->core.acquire(batches, take, limits, shard_.now.steady);
    changed(key, *s);
    for (const auto& a : item.acquired) left -= a.last - a.first + 1;
    if (!item.acquired.empty()) item.records = slice_of(from.records, **r.batches[i], item.acquired);
    is_moving = is_moving || (item.acquired.empty() && s->core.next_offset(limits) != from.target.fetch_offset);
  }
  if (left < job.max_records || has_failed || !is_moving) return finish_fetch(std::move(r.job));
  // Posted, not called: there may be very many such batches.
  shard_.env.post(shard_.id(), [this, job = std::move(r.job)](broker::shard&) mutable { read(std::move(job)); });
}

// A fetch that found no records is told when some are released.
void share_partitions::finish_fetch(share_fetch_job_ptr job) {
  const bool found = std::any_of(job->items.begin(), job->items.end(), [](const share_fetch_item& item) {
    return item.error != error_code::none || !item.acquired.empty();
  });
  if (job->may_wait && !found) {
    for (const auto& item : job->items) {
      const share_key key{item.partition, job->group};
      if (auto* s = find(key)) {
        s->watchers.insert(job->watcher);
        watched_[job->watcher].insert(key);
      }
    }
  }
  auto done = std::move(job->done);
  done(std::move(job));
}

void share_partitions::unwatch(fetch_key watcher) {
  store_.cursors().close(watcher);
  to_wake_.erase(watcher);
  const auto found = watched_.extract(watcher);
  if (!found) return;
  for (const auto& key : found.mapped()) {
    if (const auto at = open_.find(key); at != open_.end()) at->second->watchers.erase(watcher);
  }
}

}  // namespace jackdaw::broker
