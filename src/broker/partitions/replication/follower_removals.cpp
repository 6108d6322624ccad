#include "follower_removals.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "jackdaw/log/range_copy.hpp"
#include "jackdaw/protocol/record_batch.hpp"

namespace jackdaw::broker {
namespace {

// A leader reports no removals if the topic was compacted only under release 0.2.0 or Kafka. Any gap in its committed
// records may then have held a tombstone or marker.
bool may_hide_removals(const protocol::fetch_response::partition_data& response, offset from) {
  return from < response.high_watermark && response.records && !response.records->bytes().empty() &&
         response.unknown_tags.find(protocol::removal_mark_tag) == nullptr;
}

// Returns the offset after the last batch that follows or has a gap; 0 if there is none.
offset end_of_gaps(const protocol::fetch_response::partition_data& response, offset from) {
  offset gaps_end{0};
  protocol::batch_iterator batches(response.records->bytes());
  for (auto found = batches.next(); found && *found; found = batches.next()) {
    const offset next = (*found)->next_offset();
    // No replica has discarded offsets, so copying the log again would restore nothing.
    const auto accounted = log::is_discarded(**found) ? next - (*found)->base_offset() : (*found)->record_count();
    if (next - from > accounted) gaps_end = next;
    from = next;
  }
  return gaps_end;
}

struct planned_step {
  log::copy_step step;
  protocol::removal_mark mark;  // the leader's, or one that the follower assumes
  log::copy_source source;      // to adopt with the mark
};

planned_step plan_step(const log::partition_log& log, broker_id leader, const protocol::removal_mark& reported,
                       offset unreported_gaps_end, offset high_watermark) {
  const auto own = log::removals(log);
  const log::copy_source unmarked{leader, 0};
  const bool is_covered = own.source == unmarked && unreported_gaps_end <= own.mark.end;
  if (unreported_gaps_end > log.log_end_offset() && !is_covered) {
    // The assumed mark ends at the high watermark, so that one write covers the rest of the copy.
    const offset end = std::max(unreported_gaps_end, high_watermark);
    const bool restarts = log::next_copy_step(log, leader, {end, unmarked.mark_id}) == log::copy_step::restart;
    return {restarts ? log::copy_step::restart : log::copy_step::adopt, {end, -1}, unmarked};
  }
  const auto step = log::next_copy_step(log, leader, reported);
  return {is_covered && step == log::copy_step::limit ? log::copy_step::append : step, reported, {leader, reported.id}};
}

}  // namespace

replica::fetch_result::outcome follower_removals::check(partition& p,
                                                        const protocol::fetch_response::partition_data& response) {
  using outcome = replica::fetch_result::outcome;
  const auto& f = *p.as_following();
  const offset end = p.log().log_end_offset();
  if (f.out.at != end) return outcome::records;  // the fetch only queried the leader's log start offset
  auto reported = protocol::removal_mark::from(response.unknown_tags);
  const bool is_unreported = may_hide_removals(response, end);
  const offset gaps_end = is_unreported ? end_of_gaps(response, end) : offset{0};
  const bool may_restart = std::max(reported.end, gaps_end) > end;
  const auto* state = may_restart ? shard_.image->find_partition(p.topic_id(), p.name().partition) : nullptr;
  const bool is_in_sync = state != nullptr && state->isr.contains(shard_.node_id());
  const bool is_eligible = is_in_sync || (state != nullptr && state->elr.contains(shard_.node_id()));
  // Only committed records are compacted, so a replica that has them all missed nothing, and must keep its log.
  if (is_eligible && end >= response.high_watermark) reported = {};
  const auto [step, mark, source] = plan_step(p.log(), f.leader, reported, gaps_end, response.high_watermark);
  if (step == log::copy_step::append) {
    if (is_unreported) {
      // The append that follows accounts for the files that this opens.
      p.maintain([&](log::partition_log& log) {
        log::note_unmarked_source(log, f.leader, response.high_watermark, shard_.now.wall);
      });
    }
    return outcome::records;
  }
  // The log has no source until the write is complete.
  if (!p.may_start(operation::removal_checkpoint)) return outcome::failed;
  if (step == log::copy_step::restart) {
    if (is_in_sync) return outcome::failed;  // the leader is about to remove it from the ISR
    shard_.log(log_level::warning,
               fmt::format("Replica missed tombstones or transaction markers that compaction has removed; copying the "
                           "log again (partition={} log_end_offset={} removed_below={} leader={})",
                           log::directory_name(p.name()), end.value(), mark.end.value(), f.leader.value()));
    return outcome::missed_removals;
  }
  const auto id = static_cast<std::int64_t>(shard_.random.next() >> 1);
  const bool is_end_assumed = (step == log::copy_step::adopt ? mark : log::removals(p.log()).mark).id < 0;
  log::removal_checkpoint next{{end, is_end_assumed ? ~id : id}, {}, true};
  if (step == log::copy_step::adopt) {
    next.mark.end = mark.end;
    next.source = source;
  }
  tasks_.spawn(store(&p, next));
  return outcome::failed;
}

task<> follower_removals::store(partition* p, log::removal_checkpoint next) {
  const log_lease lease(*p, operation::removal_checkpoint);
  const auto role = p->as_following()->number;
  auto stored = p->maintain([&](log::partition_log& log) {
    auto prepared = log::prepare_removals(log, shard_.now.wall);
    // Until the write succeeds, the file may have either value. This one allows no append without another write.
    if (prepared)
      log::set_removals(log, {.mark = {std::max(next.mark.end, log::removals(log).mark.end), next.mark.id}});
    return prepared;
  });
  if (stored) {
    const std::string directory = p->log().directory();
    auto& disk = shard_.disk();
    stored = co_await on_worker(shard_, work_class::sync, [&] { return next.write(disk, directory); });
  }
  if (!lease) co_return;
  if (!stored) {
    shard_.log(p->health().is_unwritable() ? log_level::debug : log_level::error,
               fmt::format("Failed to write the removal checkpoint (partition={}): {}", log::directory_name(p->name()),
                           to_string(stored.error())));
    co_return progress_.write_failed(p->key(), p->directory(), stored.error().code);
  }
  if (lease.is_uncut() && p->is_following() && p->as_following()->number == role)
    p->maintain([&](log::partition_log& log) { log::set_removals(log, next); });
}

}  // namespace jackdaw::broker
