#include "jackdaw/storage/log_rules.hpp"

#include <utility>

namespace jackdaw::storage {
namespace {

// The controller compares an assigned directory with those of the registration, so it needs no report of that loss.
bool is_expected_here(const replica_facts& facts) {
  return !facts.was_removed && (facts.is_checkpointed || (facts.may_be_away && !facts.has_assigned_directory));
}

}  // namespace

log_plan plan_log(replica_facts facts) {
  log_plan plan{std::move(facts.name), facts.directory};
  auto& options = plan.options;
  options.directory = std::move(facts.path);
  options.topic_id = facts.topic_id;
  options.partition = plan.name.partition;
  options.config = std::move(facts.config);
  options.now = facts.now;
  options.has_remote_records = facts.has_remote_records;
  if (!facts.found) {
    plan.had_records = is_expected_here(facts);
    return plan;
  }
  const auto& found = *facts.found;
  const bool is_start_certain = found.clean || !found.log_start_offset.topic.is_zero();
  const offset log_start = found.log_start_offset.of(facts.topic_id);
  options.must_exist = true;  // a log that vanishes now is not created again
  options.clean_shutdown = found.clean;
  options.keeps_corrupt_batches = true;
  options.may_have_copies = facts.may_have_copies;
  options.journal = facts.journal;
  options.recovery_point = found.recovery_point.of(facts.topic_id);
  options.log_start_offset = is_start_certain ? log_start : offset{0};
  options.cleaned_to = found.cleaned_to.of(facts.topic_id);
  plan.uncertain_log_start = is_start_certain ? offset{0} : log_start;
  plan.high_watermark = options.high_watermark = found.high_watermark.of(facts.topic_id);
  plan.had_records = found.may_have_records_of(facts.topic_id);
  return plan;
}

log::open_options replacement_options(const log_plan& plan) {
  const auto& planned = plan.options;
  return {.directory = planned.directory,
          .topic_id = planned.topic_id,
          .partition = planned.partition,
          .config = planned.config,
          .now = planned.now};
}

log_losses decide_losses(const log_plan& plan, const log_findings& found) noexcept {
  log_losses losses;
  const bool is_new = !plan.options.must_exist || found.is_replacement;
  losses.has_vanished = plan.had_records && is_new;
  losses.has_lost_synced_records = losses.has_vanished || found.lacks_synced_records;
  losses.has_lost_tail = losses.has_lost_synced_records || found.high_watermark > found.log_end;
  losses.may_have_lost_records =
      losses.has_lost_tail || (found.was_truncated && !plan.options.clean_shutdown) || found.has_suspect_last_batch;
  return losses;
}

}  // namespace jackdaw::storage
