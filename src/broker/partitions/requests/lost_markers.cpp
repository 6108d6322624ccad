#include "lost_markers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "context/node_pools.hpp"
#include "context/waits.hpp"
#include "jackdaw/base/backoff.hpp"
#include "jackdaw/log/producer_rebuild.hpp"
#include "jackdaw/log/segment_insertion.hpp"
#include "jackdaw/metadata/fenced_producers.hpp"
#include "marker_batch.hpp"

namespace jackdaw::broker {
namespace {

constexpr producer_id all_producers{INT64_MAX};
constexpr duration marker_grace = std::chrono::milliseconds(250);

// A corrupt range can hide both markers and the start of a transaction.
bool is_replayed(const partition& p) { return log::first_unreplayed(p.log()) == no_offset; }

// A quorum recovery can have lost transactions that were committed, and fences their producers a moment later.
bool is_fencing_pending(const metadata::image& image) {
  return metadata::must_skip_producer_ids(image, recovery_generation(image.position().term));
}

void report_lost_marker(shard_context& shard, const log::topic_partition& name,
                        const log::producer_description& producer, offset marker_at) {
  shard.report_event(events::event(events::event_type::hanging_transaction_aborted)
                         .with("topic", name.topic)
                         .with("partition", name.partition.value())
                         .with("producer_id", producer.id.value())
                         .with("first_offset", producer.transaction_start.value())
                         .with("last_offset", marker_at.value() - 1));
}

void warn_of_unchecked_transactions(shard_context& shard, const partition& p) {
  if (!shard.pools().warnings.lock()->should_say("unchecked transactions")) return;
  shard.log(log_level::warning,
            fmt::format("Cannot check open transactions after a leader election (partition={}): the "
                        "active controller did not return their state. Their producers must retry until it does",
                        log::directory_name(p.name())));
}

}  // namespace

void lost_markers::check(partition& p) {
  // A mirror gets its markers from its source.
  if (p.is_mirror() || (!log::has_open_transaction(p.log()) && is_replayed(p))) {
    p.report(health_event::tail_confirmed);
    return;
  }
  auto& suspect = suspects_[p.key()];
  suspect.epoch = p.epoch();
  suspect.end = p.log().log_end_offset();
  suspect.lacks_marker = true;  // any markers in flight were decided for an earlier log
  suspect.has_failed = false;
  suspect.is_new = true;
  suspect.grace_until = shard_.now.steady + marker_grace;
  open_transactions(p, suspect);
  changed_.wake_all();
  if (!std::exchange(is_running_, true)) tasks_.spawn(check_suspects());
}

// Also holds their producers.
std::vector<log::producer_description> lost_markers::open_transactions(const partition& p, suspect_log& suspect) const {
  auto open = p.log().describe_producers();
  std::erase_if(open, [&](const auto& producer) {
    return producer.transaction_start == no_offset || producer.transaction_start >= suspect.end ||
           has_fenced_transaction(*shard_.image, p, producer);
  });
  for (const auto& producer : open) suspect.producers.insert(producer.id);
  return open;
}

const lost_markers::suspect_log* lost_markers::find_holder(const append_item& item, const append_job& job) const {
  const auto found = suspects_.find({item.topic_id, item.partition});
  // The markers of this broker and of operators pass.
  if (found == suspects_.end() || (item.is_marker() && !job.marker_from)) return nullptr;
  if (item.records.size() < protocol::batch_header_bytes) return nullptr;
  return found->second.producers.contains(protocol::batch_view(item.records).producer_id()) ? &found->second : nullptr;
}

void lost_markers::wait(append_job_ptr piece) {
  const partition_key key{piece->items[0].topic_id, piece->items[0].partition};
  const bool is_marker = piece->items[0].is_marker();
  suspects_.at(key).waiting.push_back(std::move(piece));
  if (is_marker) changed_.wake_all();
}

// Null if this broker no longer leads with the log that was suspect.
partition* lost_markers::leader_of(const partition_key& key) const {
  auto* p = table_.find(key);
  return p != nullptr && p->as_leading() != nullptr && p->epoch() == suspects_.at(key).epoch ? p : nullptr;
}

// Ends the attempts that need no lookup.
std::vector<std::pair<partition_key, leader_epoch>> lost_markers::due_suspects() {
  std::vector<std::pair<partition_key, leader_epoch>> due;
  std::vector<partition_key> skipped;
  for (const auto& [key, suspect] : suspects_) {
    if (suspect.markers_in_flight != 0) continue;
    const auto* p = leader_of(key);
    if (p != nullptr && !is_closed_ && is_replayed(*p)) {
      due.emplace_back(key, suspect.epoch);
    } else {
      skipped.push_back(key);
    }
  }
  for (const auto& key : skipped) end_attempt(key, false);
  return due;
}

task<> lost_markers::check_suspects() {
  auto retries = backoff::up_to(std::chrono::seconds(1));
  for (bool is_last = false; !suspects_.empty() && !is_last;) {
    co_await next_turn(shard_);  // one lookup serves all partitions of an election
    is_last = is_closed_;
    // The response is only known to be current for elections before the request.
    const auto due = due_suspects();
    std::optional<fenced_transactions::transaction_set> known;
    if (!due.empty()) known = co_await fenced_.coordinator().committable(all_producers);
    const bool is_known = known && !is_closed_ && !is_fencing_pending(*shard_.image);
    for (const auto& [key, epoch] : due) {
      const auto& suspect = suspects_.at(key);
      if (suspect.epoch != epoch) continue;
      auto* p = leader_of(key);
      if (p != nullptr && !is_known && suspect.has_failed) warn_of_unchecked_transactions(shard_, *p);
      const bool can_decide = p != nullptr && is_known && is_replayed(*p);
      can_decide ? write_markers(*p, *known) : end_attempt(key, false);
    }
    const auto is_new = [](const auto& entry) { return entry.second.is_new && entry.second.markers_in_flight == 0; };
    if (is_last || suspects_.empty() || std::ranges::any_of(suspects_, is_new)) continue;
    co_await changed_.wait_until(shard_, shard_.now.steady + retries.next());
  }
  is_running_ = false;
}

bool lost_markers::has_waiting_marker(const suspect_log& suspect, producer_id producer) {
  return std::ranges::any_of(suspect.waiting, [&](const append_job_ptr& piece) {
    return piece->marker_from && piece->marker_from->epoch == suspect.epoch &&
           protocol::batch_view(piece->items[0].records).producer_id() == producer;
  });
}

void lost_markers::write_markers(partition& p, const fenced_transactions::transaction_set& known) {
  const auto key = p.key();
  auto& suspect = suspects_.at(key);
  const auto open = open_transactions(p, suspect);
  suspect.lacks_marker = suspect.is_new = false;
  const bool has_lost_records = p.health().has_lost_tail();
  std::vector<append_job_ptr> markers;
  for (const auto& producer : open) {
    const auto listed = known.find({producer.id, key});
    const auto missing =
        decide_missing_marker(producer.epoch, listed != known.end() ? &listed->second : nullptr, has_lost_records);
    if (missing == missing_marker::none) continue;
    if (missing == missing_marker::abort_everywhere) {
      tasks_.spawn(fenced_.coordinator().abort(producer.id, listed->second));
      suspect.lacks_marker = true;  // the next attempt writes it
      continue;
    }
    const bool commits = missing == missing_marker::commit;
    const bool is_prepared = commits || (listed != known.end() && listed->second.is_aborting);
    // The coordinator's own marker normally follows an election, and makes this one unnecessary.
    if (is_prepared && has_waiting_marker(suspect, producer.id)) continue;
    if (is_prepared && !suspect.has_failed && shard_.now.steady < suspect.grace_until) return;
    const auto epoch = commits ? listed->second.epoch : producer.epoch;
    auto job = marker_job(key, {producer.id, epoch, std::max(producer.coordinator_epoch, 0), commits}, shard_.now.wall);
    job->only_in = p.epoch();
    const bool was_hanging = !is_prepared || (!commits && has_lost_records);
    job->done = [this, key, name = p.name(), producer, was_hanging](const append_job_ptr& filled) {
      const auto& marker = filled->items.front();
      const bool is_written = marker.error == protocol::error_code::none;
      if (is_written && was_hanging) report_lost_marker(shard_, name, producer, marker.base_offset);
      on_marker_appended(key, is_written);
    };
    markers.push_back(std::move(job));
  }
  suspect.markers_in_flight = markers.size() + 1;
  for (auto& job : markers) appends_.append(std::move(job));
  on_marker_appended(key, true);
}

void lost_markers::on_marker_appended(const partition_key& key, bool is_written) {
  auto& suspect = suspects_.at(key);
  suspect.lacks_marker = suspect.lacks_marker || !is_written;
  if (--suspect.markers_in_flight != 0) return;
  auto* p = leader_of(key);
  const bool is_complete = p != nullptr && !suspect.lacks_marker;
  if (is_complete) p->report(health_event::tail_confirmed);
  end_attempt(key, is_complete);
}

void lost_markers::end_attempt(const partition_key& key, bool is_complete) {
  auto& suspect = suspects_.at(key);
  auto waiting = std::exchange(suspect.waiting, {});
  suspect.has_failed = true;
  suspect.is_new = false;
  if (is_complete || leader_of(key) == nullptr) suspects_.erase(key);
  for (auto& piece : waiting) appends_.resume(std::move(piece));
}

}  // namespace jackdaw::broker
