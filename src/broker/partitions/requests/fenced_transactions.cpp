#include "fenced_transactions.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "context/waits.hpp"
#include "jackdaw/metadata/fenced_producers.hpp"
#include "jackdaw/metadata/image_builder.hpp"
#include "marker_batch.hpp"
#include "marker_ranges.hpp"

namespace jackdaw::broker {
namespace {

constexpr duration fenced_backoff_min = std::chrono::milliseconds(200);
constexpr duration fenced_backoff_max = std::chrono::seconds(5);
constexpr duration undecided_warning_after = std::chrono::seconds(5);
constexpr duration undecided_warning_interval = std::chrono::minutes(5);
// Short, because it also delays the warning about any later cause.
constexpr duration unknown_state_warning_interval = std::chrono::minutes(1);
constexpr int survey_rest_factor = 10;
constexpr std::string_view outcome_is_unknown = "the remaining markers do not show its outcome";

std::int64_t generation_of(producer_id first_unfenced) { return first_unfenced.value() / recovery_producer_id_step; }

std::vector<log::producer_description> open_fenced_transactions(const metadata::image& image, const partition& p) {
  if (metadata::first_unfenced_producer_id(image) == producer_id{0} || p.as_leading() == nullptr || p.is_mirror())
    return {};
  auto producers = p.log().describe_producers();
  std::erase_if(producers, [&](const auto& producer) { return !has_fenced_transaction(image, p, producer); });
  return producers;
}

// A restore does not raise the term. Its partitions end at different times, so one shows nothing about another.
bool is_after_restore(const metadata::image& image) {
  return recovery_generation(image.position().term) < generation_of(metadata::first_unfenced_producer_id(image));
}

// The first markers after a recovery can arrive before the metadata that fences their producers.
bool is_ahead_of(const metadata::image& image, const marker_origin& origin) {
  const auto generation = recovery_generation(origin.attempt.term);
  return recovery_generation(origin.epoch) >= generation && metadata::must_skip_producer_ids(image, generation);
}

// How far a record's timestamp, which the client chose, can be ahead of the coordinator's clock.
std::int64_t timestamp_margin_ms(const partition& p) {
  return add_ms(timestamp_ms{node_clock_skew_max_ms}, p.log().config().message_timestamp_after_max_ms).value;
}

timestamp_ms earliest_decision(const partition& p, const log::marker_history& earlier, timestamp_ms now) {
  const auto started = subtract_ms(earlier.started_at, timestamp_margin_ms(p));
  if (!earlier.last || !earlier.last->commits.has_value() || earlier.last->timestamp > now) return started;
  return std::max(started, subtract_ms(earlier.last->timestamp, node_clock_skew_max_ms));
}

// Unlike fenced_transactions::warn(), this suggests no command, because the coordinator may still commit.
void warn_of_unknown_state(shard_context& shard, const partition& p, producer_id producer, time_point& warn_at) {
  if (shard.now.steady < warn_at) return;
  warn_at = shard.now.steady + unknown_state_warning_interval;
  shard.log(log_level::warning,
            fmt::format("Cannot complete a transaction from before a quorum recovery (partition={} producer_id={}): "
                        "the active controller did not return its state. It blocks read_committed consumers until "
                        "this broker reaches the controller",
                        log::directory_name(p.name()), producer.value()));
}

// A commit repeats the list of the marker that decided it. An aborted transaction may have been hanging, so its marker
// must say nothing about the producer's last one.
std::vector<std::byte> list_for_outcome(const undecided_transaction& t,
                                        std::span<const log::logged_marker* const> markers) {
  for (const auto* m : markers) {
    if (evidence_of(t, *m) == marker_evidence::committed) return m->partitions;
  }
  std::vector<std::byte> own;
  add_marker_partition(own, t.partition);
  return own;
}

}  // namespace

bool has_fenced_transaction(const metadata::image& image, const partition& p,
                            const log::producer_description& producer) {
  if (producer.transaction_start == no_offset) return false;
  const auto first_unfenced = metadata::first_unfenced_producer_id(image);
  // The recovery raised all leader epochs. A partition with a lower one was created afterward.
  const auto* state = image.find_partition(p.topic_id(), p.name().partition);
  if (state == nullptr || recovery_generation(state->leader_epoch) < generation_of(first_unfenced)) return false;
  // Lost metadata may have issued higher IDs too, because the first cluster link moves the next ID.
  if (producer.id >= first_unfenced && generation_of(producer.id) == generation_of(first_unfenced)) return false;
  // After a rollback, the coordinator lets fenced IDs begin new transactions.
  const auto began_in = p.log().epochs().epoch_at(producer.transaction_start).value_or(leader_epoch{});
  return recovery_generation(began_in) < generation_of(first_unfenced);
}

void fenced_transactions::check(const partition& p) {
  if (open_fenced_transactions(*shard_.image, p).empty()) return;
  pending_.insert(p.key());
  backoff_ = fenced_backoff_min;
  if (!std::exchange(is_running_, true)) tasks_.spawn(complete_pending());
}

void fenced_transactions::apply(const metadata::delta& change) {
  if (metadata::first_unfenced_producer_id(*change.before) != metadata::first_unfenced_producer_id(*change.after))
    table_.for_each([this](const partition& p) { check(p); });
}

// A partition stays pending until it has no such transaction, whoever completes it.
task<> fenced_transactions::complete_pending() {
  while (!pending_.empty() && !is_closed_) {
    // In steps, because check() shortens the backoff for a partition that this broker has begun to lead.
    for (const auto since = shard_.now.steady; !is_closed_ && shard_.now.steady < since + backoff_;)
      co_await pause(shard_, std::min(since + backoff_ - shard_.now.steady, fenced_backoff_max));
    if (is_closed_) break;
    backoff_ = std::min(backoff_ + backoff_ / 4, fenced_backoff_max);
    collect_open();
    co_await find_previous_markers();
    if (!open_.empty()) co_await complete_open();
  }
  is_running_ = false;
}

void fenced_transactions::collect_open() {
  auto before = std::exchange(open_, {});
  for (const auto& partition : std::exchange(pending_, {})) {
    const auto* p = table_.find(partition);
    if (p == nullptr) continue;
    for (const auto& producer : open_fenced_transactions(*shard_.image, *p)) {
      pending_.insert(partition);
      const transaction_key key{partition, p->epoch(), producer.transaction_start};
      open_.insert(before.extract(key));
      open_.try_emplace(key, open_transaction{producer, {}, shard_.now.steady + undecided_warning_after});
    }
  }
}

// Null if the leader has changed or the transaction is complete.
partition* fenced_transactions::leader_of(const transaction_key& key, const open_transaction& t) const {
  auto* p = is_closed_ ? nullptr : table_.find(std::get<partition_key>(key));
  if (p == nullptr || p->as_leading() == nullptr || p->epoch() != std::get<leader_epoch>(key)) return nullptr;
  return p->log().progress_of(t.producer.id, t.producer.epoch).is_open ? p : nullptr;
}

task<> fenced_transactions::find_previous_markers() {
  for (auto& [key, t] : open_) {
    const auto* p = leader_of(key, t);
    if (p == nullptr || t.facts || is_after_restore(*shard_.image)) continue;
    undecided_transaction facts{p->key(), t.producer.epoch, {}};
    if (const auto& config = p->log().config(); config.cleanup_compact)
      facts.compacted_before = subtract_ms(shard_.now.wall, config.delete_retention_ms);
    auto job = log::find_previous_marker(p->log(), t.producer, timestamp_margin_ms(*p));
    auto found = co_await on_worker(shard_, work_class::bulk, [&job, &disk = shard_.disk()] { return job(disk); });
    if (found) {
      facts.earlier = std::move(*found);
      facts.latest_time = add_ms(shard_.now.wall, node_clock_skew_max_ms);
      t.facts = std::move(facts);
    } else if (const auto* still = leader_of(key, t)) {
      warn(*still, t, "its log cannot be read: " + to_string(found.error()));
    }
  }
}

task<> fenced_transactions::complete_open() {
  const auto first_unfenced = metadata::first_unfenced_producer_id(*shard_.image);
  const bool is_restored = is_after_restore(*shard_.image);
  const auto known = co_await lookup_.committable(first_unfenced);
  std::vector<std::pair<transaction_key, open_transaction*>> due;
  std::vector<marker_query> queries;
  for (auto& [key, t] : open_) {
    const auto* p = leader_of(key, t);
    if (p != nullptr && !known) warn_of_unknown_state(shard_, *p, t.producer.id, t.warn_at);
    if (p == nullptr || !known) continue;
    const auto listed = known->find({t.producer.id, p->key()});
    if (listed != known->end() && !listed->second.is_aborting) continue;
    if (is_restored && p->may_start(operation::append)) complete(*p, t.producer, false, {});
    if (is_restored || !t.facts) continue;
    queries.push_back({t.producer.id, t.producer.epoch, earliest_decision(*p, t.facts->earlier, shard_.now.wall)});
    due.emplace_back(key, &t);
  }
  if (due.empty()) co_return;
  const auto survey_started = shard_.now.steady;
  auto survey = co_await lookup_.markers(std::move(queries));
  // A second recovery may have lost more metadata meanwhile.
  if (first_unfenced != metadata::first_unfenced_producer_id(*shard_.image)) co_return;
  std::ranges::sort(survey.markers, {}, &found_marker::producer);
  for (const auto& [key, t] : due) {
    const auto* p = leader_of(key, *t);
    if (p == nullptr || !p->may_start(operation::append)) continue;
    std::vector<const log::logged_marker*> markers;
    for (const auto& found : std::ranges::equal_range(survey.markers, t->producer.id, {}, &found_marker::producer))
      markers.push_back(&found.marker);
    const auto evidence = evidence_of_all(*t->facts, markers);
    if (evidence < marker_evidence::aborted && !survey.unavailable.empty()) {
      warn(*p, *t, "its commit marker may be in " + survey.unavailable);
    } else if (evidence == marker_evidence::ambiguous) {
      warn(*p, *t, outcome_is_unknown);
      // This can last until an operator acts, and each survey may read whole logs on all brokers.
      const auto rest = (shard_.now.steady - survey_started) * survey_rest_factor;
      backoff_ = std::max(backoff_, std::min<duration>(rest, undecided_warning_interval));
    } else {
      complete(*p, t->producer, evidence == marker_evidence::committed, list_for_outcome(*t->facts, markers));
    }
  }
}

// After a recovery, the marker has the next epoch, which shows the outcome to the partitions in `listed`.
void fenced_transactions::complete(const partition& p, const log::producer_description& producer, bool commits,
                                   bytes_view listed) {
  auto epoch = producer.epoch;
  if (!is_after_restore(*shard_.image) && epoch.value() >= 0 && epoch.value() < INT16_MAX) ++epoch;
  auto job = marker_job(p.key(), {producer.id, epoch, std::max(producer.coordinator_epoch, 0), commits, listed},
                        shard_.now.wall);
  job->done = [&shard = shard_, name = p.name(), producer, commits](const append_job_ptr& filled) {
    if (filled->items.front().error != protocol::error_code::none) return;
    shard.log(log_level::warning,
              fmt::format("{} (partition={} producer_id={} producer_epoch={} first_offset={})",
                          commits ? "Committed a transaction from before a quorum recovery"
                                  : "Aborted a transaction from before a quorum recovery or restore",
                          log::directory_name(name), producer.id.value(), producer.epoch.value(),
                          producer.transaction_start.value()));
  };
  append_(std::move(job));
}

void fenced_transactions::warn(const partition& p, open_transaction& t, std::string_view cause, bool is_prepared) {
  if (shard_.now.steady < t.warn_at) return;
  t.warn_at = shard_.now.steady + undecided_warning_interval;
  const std::string_view hint =
      is_prepared ? " The coordinator has committed it, unless it began after the last recovered metadata." : "";
  const auto options = fmt::format("--partition {}:{} --producer-id {}", p.name().topic, p.name().partition.value(),
                                   t.producer.id.value());
  shard_.log(
      log_level::warning,
      fmt::format("Cannot complete a transaction from before a quorum recovery (partition={} producer_id={} "
                  "first_offset={}): {}. It blocks read_committed consumers.{} If it was committed, run: jackdaw "
                  "txn commit {}. Otherwise, run: jackdaw txn abort {}",
                  log::directory_name(p.name()), t.producer.id.value(), t.producer.transaction_start.value(), cause,
                  hint, options, options));
}

// A recovered coordinator's state may be outdated. Its abort could end a later transaction that was committed, and with
// transaction.version 0 or 1, its commit could end a later one that was not. In a partition without an open
// transaction, either would replace the producer's last marker, which other partitions may need.
bool fenced_transactions::intercepts(const partition& p, append_item& marker,
                                     const std::optional<marker_origin>& origin) {
  if (!origin) return false;
  const auto retry = [&marker] {
    marker.error = protocol::error_code::concurrent_transactions;
    return true;
  };
  // The next leader must not find a transaction open that this one has completed.
  const auto skip = [&] {
    marker.waits_for = p.log().log_end_offset() > p.high_watermark() ? p.log().log_end_offset() : no_offset;
    return true;
  };
  if (is_ahead_of(*shard_.image, *origin)) return retry();
  const protocol::batch_view batch(marker.records);
  const auto first_unfenced = metadata::first_unfenced_producer_id(*shard_.image);
  if (batch.producer_id() >= first_unfenced) return false;
  const auto producers = p.log().describe_producers();
  const auto producer = std::ranges::find(producers, batch.producer_id(), &log::producer_description::id);
  if (producer == producers.end() || producer->transaction_start == no_offset) return skip();
  const auto sent = log::read_marker(batch);
  if (!has_fenced_transaction(*shard_.image, p, *producer) || !sent || !*sent) return false;
  if ((*sent)->commits != true) return skip();
  if (marker.transaction != transaction_part::marker || batch.producer_epoch() != producer->epoch) return false;
  const auto open = open_.find({p.key(), p.epoch(), producer->transaction_start});
  if (open == open_.end() || !open->second.facts) return retry();
  const auto evidence = evidence_of_commit(*open->second.facts, (*sent)->timestamp);
  if (evidence != marker_evidence::ambiguous) return evidence == marker_evidence::unrelated && skip();
  warn(p, open->second, outcome_is_unknown, true);
  return retry();
}

}  // namespace jackdaw::broker
