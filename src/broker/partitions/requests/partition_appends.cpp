#include "partition_appends.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "context/node_pools.hpp"
#include "jackdaw/base/assert.hpp"
#include "partitions/replication/stale_replicas.hpp"
#include "partitions/storage/tail_loading.hpp"

namespace jackdaw::broker {

using metrics::metric;
using protocol::error_code;

namespace {

operation operation_of(const append_terms& job) { return job.is_produce ? operation::produce : operation::append; }

// Makes the partition's later batches wait until `work` is done.
void defer(partition& p, append_item& item, batch_work work) {
  item.pending = std::make_shared<pending_check>(pending_check{log_lease(p, operation::batch_check), std::move(work)});
}

template <class Check>
task<> run_check(shard_context& shard, std::shared_ptr<Check> check) {
  co_await on_worker(shard, work_class::checks, [&] { check->run(); });
}

bool must_be_compared(const partition& p, const append_item& item, const append_job& job) {
  return job.sequences == sequence_policy::reused && !item.retry && batch_sequence::of(item.records) &&
         log::retry_check::is_needed(p.log(), item.records);
}

}  // namespace

void partition_appends::count_failure(const partition& p) {
  p.traffic().add<metric::produce_requests>();
  p.traffic().add<metric::failed_produce_requests>();
}

void partition_appends::refuse(append_item& item, error_code code, std::string why) {
  item.error = code;
  item.error_message = std::move(why);
  item.check.reset();
  item.must_be_verified = false;  // it may be set from the item's first try
}

void partition_appends::append(append_job_ptr job) {
  std::vector<std::size_t> apart;
  std::vector<verification_queue::producer_key> verified;
  for (std::size_t i = 0; i < job->items.size(); ++i) {
    auto& item = job->items[i];
    auto* p = table_.find({item.topic_id, item.partition});
    const bool leads = p != nullptr && p->as_leading() != nullptr && !is_stale_replica(shard_, p->key(), p);
    if (leads && !p->must_wait(operation_of(*job)) && !verifications_.must_wait(item) &&
        !lost_markers_.holds(item, *job)) {
      append_one(*p, item, *job);
      if (item.pending) apart.push_back(i);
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
  if (piece->items[0].pending) return tasks_.spawn(finish_check(std::move(piece)));
  const partition_key key{piece->items[0].topic_id, piece->items[0].partition};
  const auto kind = operation_of(*piece);
  if (auto* p = table_.find(key); p != nullptr && p->must_wait(kind))
    return enqueue(*p, std::move(piece), partition::queue_position::last);
  opener_.with_led(key, [this, kind, piece = std::move(piece)](open_outcome found) mutable {
    // The partition may be busy by the time that its log is open.
    if (found && (*found)->must_wait(kind)) return enqueue(**found, std::move(piece), partition::queue_position::last);
    attempt(std::move(found), std::move(piece));
  });
}

void partition_appends::enqueue(partition& p, append_job_ptr piece, partition::queue_position position) {
  const auto kind = operation_of(*piece);
  p.wait(
      kind, [this, piece = std::move(piece)](partition*) mutable { append_piece(std::move(piece)); }, position);
}

void partition_appends::attempt(open_outcome found, append_job_ptr piece) {
  auto& item = piece->items[0];
  if (item.error != error_code::none && found) {  // its check has rejected it
    count_failure(**found);
    refuse(item, item.error, std::move(item.error_message));
  } else if (verifications_.must_wait(item)) {
    // Also if this broker doesn't lead any more: the producer sends a refused batch to the new leader, where it must
    // not overtake the batch that the coordinator is asked about.
    return verifications_.wait(std::move(piece));
  } else if (lost_markers_.must_wait(item, *piece)) {
    return lost_markers_.wait(std::move(piece));
  } else if (found && lost_markers_.holds(item, *piece)) {
    // Every client retries these errors without resetting its sequences.
    refuse(item, item.is_marker() ? error_code::concurrent_transactions : error_code::not_enough_replicas,
           "the leader is checking this producer's open transaction with the coordinator");
  } else if (found) {
    append_one(**found, item, *piece);
  } else {
    item.refusals.clear();
    refuse(item, found.error().code, std::move(found.error().detail));
  }
  if (item.pending) return tasks_.spawn(finish_check(std::move(piece)));
  const auto producer = conclude(item);
  finish_job(std::move(piece));
  if (producer) resume_verified(*producer);
}

task<> partition_appends::finish_check(append_job_ptr piece) {
  auto& item = piece->items[0];
  const auto check = std::exchange(item.pending, nullptr);
  co_await check->run(&item);
  if (check->lease) co_return enqueue(*check->lease, std::move(piece), partition::queue_position::first);
  item.retry.reset();  // the partition was closed, and a log that is opened again may differ
  append_piece(std::move(piece));
}

void partition_appends::resume_verified(const verification_queue::producer_key& key) {
  for (auto& piece : verifications_.end(key)) append_piece(std::move(piece));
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
bool partition_appends::may_be_appended(partition& p, append_item& item, const append_job& job) {
  const protocol::batch_view batch(item.records);
  const auto now = p.log().progress_of(batch.producer_id(), batch.producer_epoch());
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
  if (item.verdict && verifications_.is_current(item, p.epoch())) return true;
  item.verdict.reset();
  item.must_be_verified = true;
  verifications_.begin(item, p.epoch());
  return false;
}

void partition_appends::append_one(partition& p, append_item& item, const append_job& job) {
  JD_ASSERT(item.waits_for.value() < 0 && item.error == error_code::none, item.waits_for.value());
  item.must_be_verified = false;
  if (must_be_compared(p, item, job)) {
    item.retry =
        p.maintain([&](log::partition_log& log) { return std::make_shared<log::retry_check>(log, item.records); });
    return defer(p, item, [this, retry = item.retry](append_item*) { return run_check(shard_, retry); });
  }
  if (!std::ranges::all_of(extensions_, [&](auto* extension) { return extension->admits(p, item); })) {
    if (item.error != error_code::none) count_failure(p);
    return;
  }
  if (job.only_in.value_or(p.epoch()) != p.epoch()) item.error = error_code::fenced_leader_epoch;
  if (job.marker_from) item.error = marker_fence_.admit(*job.marker_from, p.epoch());
  if (item.error != error_code::none || (item.is_marker() && fenced_.intercepts(p, item, job.marker_from))) return;
  if (is_rejected_for_sequence(p, item, job)) return;
  if (item.transaction == transaction_part::unverified && !may_be_appended(p, item, job)) return;
  if (job.wait_for_all && !p.as_leading()->core.has_enough_replicas()) {
    count_failure(p);
    return refuse(item, error_code::not_enough_replicas, "the number of in-sync replicas is below min.insync.replicas");
  }
  write(p, item, job);
}

void partition_appends::write(partition& p, append_item& item, const append_job& job) {
  if (auto tail = find_evicted_tail(shard_, p))
    return defer(p, item, [this, tail = std::move(*tail)](append_item*) { return load_tail(shard_, tail); });
  auto how = p.options_for(item.is_marker() ? log::append_origin::coordinator : log::append_origin::client);
  how.zstd_allowed = job.zstd_allowed;
  how.marker_epoch_rises = item.transaction == transaction_part::last_marker;
  if (job.sequences == sequence_policy::reused) how.original = item.retry ? *item.retry->original() : no_offset;
  const auto check = std::exchange(item.check, nullptr);
  const bool is_validated = std::exchange(item.is_validated, false) || item.is_marker() || validator_ == nullptr;
  how.guard = is_validated ? nullptr : validator_->guard_of(p);
  auto outcome = p.append(item.records, how, check.get());
  if (std::exchange(how.guard, nullptr) != nullptr) {
    if (auto work = validator_->remaining_work(p, item, how)) return defer(p, item, std::move(work));
  }
  // The validator sees such a batch in the next attempt, and only if the log would accept it as a new one.
  if (outcome.unpacks_to_much) {
    item.check = std::make_shared<log::batch_check>(item.records, how, p.log().config());
    item.check->limit_memory(shard_.server().record_memory_bytes());
    return defer(p, item, [this, large = item.check](append_item*) { return run_check(shard_, large); });
  }
  if (!outcome.ok()) return record_failure(p, item, std::move(outcome));
  if (item.is_marker()) {
    verifications_.marker_appended(item);
  } else {
    p.as_leading()->gaps.note_accepted(protocol::batch_view(item.records).producer_id());
  }
  if (job.is_produce)
    item.disk_delay = shard_.pools().devices[p.directory()]->charge(writeback::writer::producer, item.records.size());
  record_outcome(p, item, job, outcome);
}

void partition_appends::record_outcome(partition& p, append_item& item, const append_job& job,
                                       const log::append_outcome& outcome) {
  JD_ASSERT(!p.log().needs_repair(), p.name().topic, p.name().partition.value());
  item.base_offset = outcome.base_offset;
  item.log_append_time_ms = outcome.log_append_time.value;
  item.log_start_offset = outcome.log_start_offset;
  p.traffic().add<metric::produce_requests>();
  // A duplicate waits, too: its original may still be on its way to the disk or to other replicas.
  const auto end = outcome.last_offset + 1;
  if (!partition_progress::is_acknowledged(p, end, job.wait_for_all)) item.waits_for = end;
}

// ---- rejections

namespace {

error_code to_error_code(log::append_error e) {
  switch (e) {
    case log::append_error::none: return error_code::none;
    case log::append_error::corrupt_message: return error_code::corrupt_message;
    case log::append_error::invalid_record: return error_code::invalid_record;
    case log::append_error::invalid_timestamp: return error_code::invalid_timestamp;
    case log::append_error::message_too_large: return error_code::message_too_large;
    case log::append_error::record_list_too_large: return error_code::record_list_too_large;
    case log::append_error::unsupported_for_message_format: return error_code::unsupported_for_message_format;
    case log::append_error::unsupported_compression_type: return error_code::unsupported_compression_type;
    case log::append_error::out_of_order_sequence_number: return error_code::out_of_order_sequence_number;
    case log::append_error::unknown_producer_id: return error_code::unknown_producer_id;
    case log::append_error::invalid_producer_epoch: return error_code::invalid_producer_epoch;
    case log::append_error::invalid_txn_state: return error_code::invalid_txn_state;
    case log::append_error::transaction_coordinator_fenced: return error_code::transaction_coordinator_fenced;
    case log::append_error::kafka_storage_error: return error_code::kafka_storage_error;
    case log::append_error::unexpected_offset: return error_code::unknown_server_error;
  }
  return error_code::unknown_server_error;
}

// As Kafka counts failures: batches that are too large or arrive damaged aren't counted.
bool is_failure(log::append_error e) noexcept {
  return e != log::append_error::message_too_large && e != log::append_error::record_list_too_large &&
         e != log::append_error::corrupt_message;
}

}  // namespace

// Runs before the verification of a transaction, which a batch that must be retried does not need.
bool partition_appends::is_rejected_for_sequence(partition& p, append_item& item, const append_job& job) {
  if (item.retry && !item.retry->original()) {
    count_failure(p);
    refuse(item, error_code::kafka_storage_error,
           "failed to read the batch that this one may repeat: " + item.retry->original().error().detail);
    return true;
  }
  const auto batch = batch_sequence::of(item.records);
  if (!batch || job.sequences != sequence_policy::ordered) return false;
  const auto producer = p.log().progress_of(batch->producer, batch->epoch);
  // After an abort, librdkafka can reuse sequences, in batches that it may have sent to the previous leader.
  const bool is_in_doubt = producer.aborted_at && *producer.aborted_at < p.as_leading()->core.epoch_start();
  const auto expected = producer.is_known && !is_in_doubt ? std::optional(producer.next_sequence) : std::nullopt;
  if (!p.as_leading()->gaps.must_retry(*batch, expected)) return false;
  count_failure(p);
  // Every client retries this error without resetting its sequences.
  refuse(item, error_code::not_enough_replicas,
         "an earlier batch of this producer may be outstanding; retry the batches in order");
  return true;
}

std::optional<verification_queue::producer_key> partition_appends::conclude(const append_item& item) {
  const auto batch = item.error != error_code::none ? batch_sequence::of(item.records) : std::nullopt;
  auto* p = batch ? table_.find({item.topic_id, item.partition}) : nullptr;
  if (auto* l = p != nullptr ? p->as_leading() : nullptr) {
    // librdkafka does not retry CORRUPT_MESSAGE. An unknown producer's later batches must wait after any error, because
    // the log would accept them, and the producer may split this batch and send it again.
    const bool is_retriable = (protocol::is_retriable(item.error) && item.error != error_code::corrupt_message) ||
                              !p->log().progress_of(batch->producer, batch->epoch).is_known;
    l->gaps.note_rejected(*batch, is_retriable, shard_.now.steady);
  }
  if (!item.verdict || item.must_be_verified || item.pending) return std::nullopt;
  return verification_queue::key_of(item);
}

void partition_appends::record_failure(partition& p, append_item& item, log::append_outcome outcome) {
  item.error = to_error_code(outcome.error);
  // Without it, the Java client retries forever.
  if (item.error == error_code::unknown_producer_id) item.log_start_offset = outcome.log_start_offset;
  is_failure(outcome.error) ? count_failure(p) : p.traffic().add<metric::produce_requests>();
  item.error_message = std::move(outcome.message);
  for (auto& e : outcome.record_errors) item.refusals.push_back({e.batch_index, std::move(e.message)});
  if (outcome.error == log::append_error::kafka_storage_error) log_failed_write(p, item.error_message);
}

// Only now and then, since clients try again and again.
void partition_appends::log_failed_write(partition& p, const std::string& why) {
  constexpr auto logged_again_after = std::chrono::minutes(1);
  const auto now = shard_.now.steady;
  if (p.notes().appends.failure_logged && now - *p.notes().appends.failure_logged < logged_again_after) return;
  p.notes().appends.failure_logged = now;
  shard_.log(log_level::error, fmt::format("Log append failed (partition={}): {}", log::directory_name(p.name()), why));
}

}  // namespace jackdaw::broker
