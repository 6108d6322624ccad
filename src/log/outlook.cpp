#include "jackdaw/log/outlook.hpp"

#include <algorithm>

#include "jackdaw/log/arrivals.hpp"
#include "log_upkeep.hpp"

namespace jackdaw::log {

std::vector<std::pair<offset, timestamp_ms>> segment_times(const partition_log& log) {
  std::vector<std::pair<offset, timestamp_ms>> all;
  const auto* state = log_upkeep::state_of(log);
  if (state == nullptr) return all;
  for (const auto& s : state->segments) {
    if (s.end() > s.base() && s.known_max_timestamp().value >= 0) all.emplace_back(s.end(), s.known_max_timestamp());
  }
  return all;
}

struct outlook_job::facts {
  log_survey survey;
  log_outlook known;
  std::string directory;
  std::vector<segment> oldest;  // a copy, or none
  std::int64_t retention_ms = -1;
  std::optional<timestamp_ms> arrival{};  // of `oldest`
  bool from_arrival = true;
};

outlook_job::outlook_job(const partition_log& log, offset high_watermark, timestamp_ms now,
                         std::optional<timestamp_ms> cluster_time)
    : facts_(std::make_unique<facts>(
          facts{log_survey(log, high_watermark, cluster_time.value_or(now)), {}, log.directory(), {}, -1})) {
  const auto* s = log_upkeep::state_of(log);
  if (s == nullptr) return;
  if (log.config().cleanup_delete) facts_->retention_ms = log.config().retention_ms;
  const segment& first = s->segments.front();
  if (first.size_bytes() != 0) facts_->oldest.push_back(first);
  facts_->arrival = arrival_of(log, first, now, cluster_time.value_or(now));
  facts_->from_arrival = log.config().retention_from_arrival;
  auto& known = facts_->known;
  known.active.base = s->last().base();
  known.active.size_bytes = s->last().size_bytes();
  const auto created = add_ms(s->last().created(), cluster_time.value_or(now).value - now.value);
  if (known.active.size_bytes != 0) known.active.rolls_at = add_ms(created, roll_age_ms(log, s->last()));
  for (const auto& producer : log.describe_producers()) {
    if (producer.transaction_start != no_offset) known.open_transactions.push_back(producer);
  }
  std::sort(known.open_transactions.begin(), known.open_transactions.end(),
            [](const auto& a, const auto& b) { return a.transaction_start < b.transaction_start; });
}

outlook_job::outlook_job(outlook_job&&) noexcept = default;
outlook_job& outlook_job::operator=(outlook_job&&) noexcept = default;
outlook_job::~outlook_job() = default;

result<log_outlook> outlook_job::run(disk& d) {
  if (auto looked = facts_->survey.run(d); !looked) return looked.error();
  log_outlook out = facts_->known;
  out.compaction = facts_->survey.range();
  for (segment& s : facts_->oldest) {
    if (auto largest = s.max_timestamp(d, facts_->directory); !largest) return largest.error();
    out.oldest.end = s.end();
    out.oldest.size_bytes = s.size_bytes();
    out.oldest.newest = retention_time(s.known_max_timestamp(), facts_->arrival, facts_->from_arrival, s.created());
    if (facts_->retention_ms >= 0) out.oldest.goes_at = add_ms(add_ms(out.oldest.newest, facts_->retention_ms), 1);
  }
  return out;
}

}  // namespace jackdaw::log
