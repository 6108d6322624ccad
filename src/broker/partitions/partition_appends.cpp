#include "partition_appends.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "jackdaw/base/assert.hpp"
#include "stale_replicas.hpp"
#include "tiered_logs.hpp"

namespace jackdaw::broker {

using metrics::metric;
using protocol::error_code;

namespace {

bool must_be_checked(const append_item& item) noexcept {
  return item.schemas ? !item.schemas->is_decided() : item.check && !item.check->is_finished();
}

bool must_be_compared(const hosted_partition& p, const append_item& item, const append_job& job) {
  return job.sequences == sequence_policy::reused && !item.retry && batch_sequence::of(item.records) &&
         log::retry_check::is_needed(*p.log, item.records);
}

}  // namespace

void partition_appends::count_failure(const hosted_partition& p) {
  p.traffic->add<metric::produce_requests>();
  p.traffic->add<metric::failed_produce_requests>();
}

void partition_appends::refuse(append_item& item, error_code code, std::string why) {
  item.error = code;
  item.error_message = std::move(why);
  item.check.reset();
  item.schemas.reset();
  item.must_be_verified = false;  // it may be set from the item's first try
}

void partition_appends::append(append_job_ptr job) {
  std::vector<std::size_t> apart;
  std::vector<verification_queue::producer_key> verified;
  for (std::size_t i = 0; i < job->items.size(); ++i) {
    auto& item = job->items[i];
    auto* p = table_.find({item.topic_id, item.partition});
    const bool leads = p != nullptr && p->as_leading() != nullptr && !is_stale_replica(shard_, p->key(), p);
    if (leads && !is_held(*p, job->is_produce) && !verifications_.must_wait(item) &&
        !must_be_compared(*p, item, *job)) {
      append_one(*p, item, *job);
      if (item.check) apart.push_back(i);
      if (const auto producer = conclude(item)) verified.push_back(*producer);
    } else {
      apart.push_back(i);
    }
  }
  apart.empty() ? finish_job(std::move(job)) : append_apart(std::move(job), apart);
  for (const auto& producer : verified) resume_verified(producer);
}

// Cuts the job: appended items go on, the others follow one by one, as their logs are opened and their transactions
// verified. So no item waits for another partition's log, and the batches of one partition keep their order.
void partition_appends::append_apart(append_job_ptr job, const std::vector<std::size_t>& places) {
  struct divided {
    append_job_ptr whole;
    std::size_t left = 0;
  };
  auto d = std::make_shared<divided>();
  d->whole = std::move(job);
  const auto cut = [this, &d](std::vector<std::size_t> of) {
    auto piece = std::make_unique<append_job>();
    static_cast<append_terms&>(*piece) = static_cast<const append_terms&>(*d->whole);
    for (const auto i : of) piece->items.push_back(std::move(d->whole->items[i]));
    piece->done = [this, d, of = std::move(of)](append_job_ptr back) {
      for (std::size_t i = 0; i < of.size(); ++i) d->whole->items[of[i]] = std::move(back->items[i]);
      if (back->frame) d->whole->frame = std::move(back->frame);
      if (--d->left != 0) {
        if (d->whole->frame_dropped) d->whole->frame_dropped(shard_.env);
        return;
      }
      auto done = std::move(d->whole->done);
      done(std::move(d->whole));
    };
    ++d->left;
    return piece;
  };
  std::vector<std::size_t> appended;
  for (std::size_t i = 0; i < d->whole->items.size(); ++i) {
    if (!std::binary_search(places.begin(), places.end(), i)) appended.push_back(i);
  }
  std::vector<append_job_ptr> pieces;
  for (const auto i : places) pieces.push_back(cut({i}));
  auto appended_piece = appended.empty() ? nullptr : cut(std::move(appended));
  d->whole->frame.reset();
  if (appended_piece) finish_job(std::move(appended_piece));
  for (auto& piece : pieces) append_piece(std::move(piece));
}

void partition_appends::append_piece(append_job_ptr piece) {
  if (must_be_checked(piece->items[0])) return check_apart(std::move(piece));
  const partition_key key{piece->items[0].topic_id, piece->items[0].partition};
  const bool is_produce = piece->is_produce;
  with_writable(key, is_produce, [this, piece = std::move(piece)](open_outcome found) mutable {
    auto& item = piece->items[0];
    // Also if this broker doesn't lead any more: the producer sends a refused batch to the new leader, where it must
    // not overtake the batch that the coordinator is asked about.
    if (verifications_.must_wait(item)) return verifications_.wait(std::move(piece));
    if (found && must_be_compared(**found, item, *piece)) return compare_apart(**found, std::move(piece));
    if (found) {
      append_one(**found, item, *piece);
    } else {
      refuse(item, found.error().code, std::move(found.error().detail));
    }
    if (item.check) return check_apart(std::move(piece));
    const auto producer = conclude(item);
    finish_job(std::move(piece));
    if (producer) resume_verified(*producer);
  });
}

// Checks the batch on a worker, while the partition is held: later batches stay behind this one.
void partition_appends::check_apart(append_job_ptr piece) {
  auto check = piece->items[0].check;
  auto schemas = piece->items[0].schemas;
  unique_function<void()> done = [this, check, piece = std::move(piece)]() mutable {
    resume(std::move(piece), check.get());
  };
  if (schemas) return schemas_.finish_check(std::move(schemas), std::move(done));
  shard_.env.run_on_worker(
      work_class::checks, [check] { check->run(); }, std::move(done));
}

void partition_appends::compare_apart(hosted_partition& p, append_job_ptr piece) {
  files_.use(p);
  const auto retry = piece->items[0].retry = std::make_shared<log::retry_check>(*p.log, piece->items[0].records);
  p.hold_for(retry);
  shard_.env.run_on_worker(
      work_class::checks, [retry] { retry->run(); },
      [this, retry, piece = std::move(piece)]() mutable { resume(std::move(piece), retry.get()); });
}

void partition_appends::resume(append_job_ptr piece, const void* check) {
  auto* p = table_.find({piece->items[0].topic_id, piece->items[0].partition});
  // If the partition was closed and opened again meanwhile, it is not held for this batch, and its log may differ.
  const bool is_mine = p != nullptr && p->check.get() == check;
  if (!is_mine) piece->items[0].retry.reset();
  auto behind = is_mine ? p->resume_appends() : std::vector<unique_function<void()>>{};
  append_piece(std::move(piece));
  for (auto& go_on : behind) go_on();
}

void partition_appends::resume_verified(const verification_queue::producer_key& key) {
  for (auto& piece : verifications_.end(key)) append_piece(std::move(piece));
}

bool partition_appends::is_held(const hosted_partition& p, bool is_produce) const {
  return p.is_held || (is_produce && handovers_.holds(p));
}

void partition_appends::with_writable(const partition_key& key, bool is_produce, opened_function then) {
  if (auto* p = table_.find(key); p != nullptr && is_held(*p, is_produce)) {
    if (!p->is_held) handovers_.note_waiting(*p);
    p->held.push_back(
        [this, key, is_produce, then = std::move(then)]() mutable { with_writable(key, is_produce, std::move(then)); });
    return;
  }
  // The partition may be held by the time that its log is open.
  opener_.with_led(key, [this, key, is_produce, then = std::move(then)](open_outcome found) mutable {
    found&& is_held(**found, is_produce) ? with_writable(key, is_produce, std::move(then)) : then(std::move(found));
  });
}

void partition_appends::finish_job(append_job_ptr job) {
  const bool waits = std::any_of(job->items.begin(), job->items.end(),
                                 [](const append_item& item) { return item.waits_for.value() >= 0; });
  if (std::ranges::none_of(job->items, &append_item::must_be_verified)) job->frame.reset();
  if (waits && !job->frame && job->frame_dropped) job->frame_dropped(shard_.env);
  if (waits) return progress_.wait(std::move(job));
  auto done = std::move(job->done);
  done(std::move(job));
}

// The batch is the first of a transaction, or comes late, after its end: the coordinator knows which (KIP-890). A
// marker that came since the coordinator was asked may have ended this transaction.
bool partition_appends::may_be_appended(hosted_partition& p, append_item& item, const append_job& job) {
  const protocol::batch_view batch(item.records);
  const auto now = p.log->progress_of(batch.producer_id(), batch.producer_epoch());
  if (now.is_open) return true;
  if (item.verdict.value_or(error_code::none) != error_code::none) {
    refuse(item, *item.verdict, {});
    return false;
  }
  // The log knows the next sequence of a producer that has written to it. Of another producer no batch may be missing
  // before this one.
  const bool begins_late = job.has_epoch_per_transaction && batch.base_sequence() != 0;
  if (!now.is_known && begins_late) {
    refuse(item, error_code::out_of_order_sequence_number,
           fmt::format("out-of-order sequence: producer {} sent sequence {} before its first batch for this partition",
                       batch.producer_id().value(), batch.base_sequence()));
    return false;
  }
  if (item.verdict && verifications_.is_current(item, p.epoch)) return true;
  item.verdict.reset();
  item.must_be_verified = true;
  verifications_.begin(item, p.epoch);
  return false;
}

void partition_appends::append_one(hosted_partition& p, append_item& item, const append_job& job) {
  auto& l = *p.as_leading();
  JD_ASSERT(item.waits_for.value() < 0 && item.error == error_code::none, item.waits_for.value());
  item.must_be_verified = false;
  const bool is_marker =
      item.transaction == transaction_part::marker || item.transaction == transaction_part::last_marker;
  if ((p.is_mirror() || p.must_abort_mirrored) && is_stopped_by_mirror(p, item, is_marker)) return;
  if (job.marker_from) item.error = marker_fence_.admit(*job.marker_from, p.epoch);
  if (item.error != error_code::none || (is_marker && fenced_.intercepts(p, item, job.marker_from))) return;
  if (is_rejected_for_sequence(p, item, job)) return;
  if (item.transaction == transaction_part::unverified && !may_be_appended(p, item, job)) return;
  if (job.wait_for_all && !l.core.has_enough_replicas()) {
    count_failure(p);
    return refuse(item, error_code::not_enough_replicas, "the number of in-sync replicas is below min.insync.replicas");
  }
  if (is_refused_for_schemas(p, item)) return;
  files_.use(p);
  log::append_options how;
  if (is_marker) how.origin = log::append_origin::coordinator;
  how.marker_epoch_rises = item.transaction == transaction_part::last_marker;
  how.epoch = p.epoch;
  how.now = shard_.now.wall;
  how.zstd_allowed = job.zstd_allowed;
  if (job.sequences == sequence_policy::reused) how.original = item.retry ? *item.retry->original() : no_offset;
  const auto size = static_cast<std::int64_t>(item.records.size());
  const auto check = std::exchange(item.check, nullptr);
  const auto schemas = std::exchange(item.schemas, nullptr);  // `check` is a part of it
  how.guard = schemas || is_marker ? nullptr : schemas_.guard_of(p);
  // A marker can use the reserved space, because an open transaction prevents uploads.
  auto outcome = claim_disk_space(shard_, p, is_marker ? 0 : item.records.size());
  if (outcome.ok()) outcome = check ? p.log->append(*check, how, scratch_) : p.log->append(item.records, how, scratch_);
  if (outcome.unpacks_to_much || (how.guard != nullptr && schemas_.must_wait())) return hold(p, item, how);
  if (!outcome.ok()) return record_failure(p, item, std::move(outcome));
  if (is_marker) verifications_.marker_appended(item);
  if (!is_marker) l.gaps.note_accepted(protocol::batch_view(item.records).producer_id());
  record_outcome(p, item, job, outcome, size);
}

// Holds the partition until a worker has checked the batch. A batch that unpacks to much is only validated first: its
// schemas count if the log would take it, and doesn't have it already.
void partition_appends::hold(hosted_partition& p, append_item& item, log::append_options how) {
  const bool is_for_schemas = std::exchange(how.guard, nullptr) != nullptr && schemas_.must_wait();
  if (is_for_schemas) {
    item.schemas = schemas_.begin(p, item.records, how);
    if (item.bypasses_dead_letter_queue) item.schemas->bypass_queue();
    item.check = std::shared_ptr<log::batch_check>(item.schemas, &item.schemas->batch());
  } else {
    item.check = std::make_shared<log::batch_check>(item.records, how, p.log->config());
  }
  p.hold_for(item.check);
}

bool partition_appends::is_refused_for_schemas(hosted_partition& p, append_item& item) {
  if (!item.schemas || !item.schemas->refused_for()) return false;
  const auto check = std::exchange(item.schemas, nullptr);
  count_failure(p);
  refuse(item, check->refused_for()->code, check->refused_for()->why);
  for (const auto& r : check->refused()) item.refusals.push_back({r.batch_index, r.message});
  return true;
}

void partition_appends::record_outcome(hosted_partition& p, append_item& item, const append_job& job,
                                       const log::append_outcome& outcome, std::int64_t size) {
  JD_ASSERT(!p.log->needs_repair(), p.name.topic, p.name.partition.value());
  item.base_offset = outcome.base_offset;
  item.log_append_time_ms = outcome.log_append_time.value;
  item.log_start_offset = outcome.log_start_offset;
  p.traffic->add<metric::produce_requests>();
  if (!outcome.duplicate) {
    const traffic_counts appended{.bytes_in = static_cast<std::uint64_t>(size),
                                  .records_in = static_cast<std::uint64_t>(outcome.records)};
    table_.activity().topics.count(*p.traffic, appended, shard_.now.steady);
    JD_ASSERT(outcome.last_offset + 1 == p.log->log_end_offset(), outcome.last_offset.value());
    flushes_.on_appended(p, outcome.records);
    progress_.appended(p, size, p.must_sync_to == offset{0});
    roles_.appended(p);
  }
  // A duplicate waits, too: its original may still be on its way to the disk or to other replicas.
  const auto end = outcome.last_offset + 1;
  if (!partition_progress::is_acknowledged(*p.as_leading(), end, job.wait_for_all)) item.waits_for = end;
}

}  // namespace jackdaw::broker
