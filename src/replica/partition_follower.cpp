#include "jackdaw/replica/partition_follower.hpp"

#include <algorithm>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/base/backoff.hpp"

namespace jackdaw::replica {

using kind = follower_step::kind;

partition_follower::partition_follower(leader_epoch epoch, const follower_log& log, offset high_watermark,
                                       duration pause_longest)
    : epoch_(epoch), log_(log), high_watermark_(std::min(high_watermark, log.end)), pause_longest_(pause_longest) {
  JD_ASSERT(log.start <= log.end, log.start.value(), log.end.value());
  want_fetch();
}

void partition_follower::want(kind what, offset at) {
  wanted_ = {};
  wanted_.what = what;
  wanted_.at = at;
  if (what == kind::fetch) wanted_.epoch = log_.last_epoch;
  is_out_ = false;
}

bool partition_follower::must_ask_for_start() const noexcept {
  return !continues_ && log_.start == log_.end && log_.start > offset{0};
}

void partition_follower::want_fetch() {
  asks_for_start_ = must_ask_for_start();
  want(kind::fetch, asks_for_start_ ? offset{0} : log_.end);
}

void partition_follower::damaged_from(offset at) {
  JD_ASSERT(!is_out_ && at >= log_.start && at < log_.end, at.value(), log_.start.value(), log_.end.value());
  damaged_from_ = at;
  want_next();
}

void partition_follower::want_next() {
  if (damaged_from_ == no_offset) return want_fetch();
  if (damaged_from_ <= log_.start) return want(kind::restart, log_.start);
  want(kind::cut, damaged_from_);
}

void partition_follower::pause(time_point now) {
  want(kind::pause, no_offset);
  wanted_.until = now + backoff::up_to(pause_longest_).after(++failures_);
}

follower_step partition_follower::next(time_point now) {
  if (wanted_.what == kind::new_role) return wanted_;
  if (is_out_) return {};
  if (wanted_.what == kind::pause) {
    if (now < wanted_.until) return wanted_;
    want_next();
  }
  is_out_ = true;
  return wanted_;
}

void partition_follower::heard_start(offset leaders, time_point now) {
  if (leaders.value() < 0) return pause(now);
  if (leaders != log_.start) return want(kind::restart, leaders);
  continues_ = true;
  want_fetch();
}

void partition_follower::fetched(const fetch_result& answer, time_point now) {
  JD_ASSERT(is_out_ && wanted_.what == kind::fetch, static_cast<int>(wanted_.what));
  using outcome = fetch_result::outcome;
  const bool is_answered = answer.what != outcome::other_epoch && answer.what != outcome::failed;
  if (asks_for_start_ && is_answered && answer.what != outcome::tiered) return heard_start(answer.log_start, now);
  switch (answer.what) {
    case outcome::other_epoch: return want(kind::new_role, no_offset);
    case outcome::failed: return pause(now);
    case outcome::diverged:
      // If the leader names an offset that isn't below this log's end, a cut would change nothing, and the follower
      // would ask for ever.
      if (answer.diverged_at.value() < 0 || answer.diverged_at >= log_.end) return pause(now);
      return want(kind::cut, std::max(answer.diverged_at, log_.start));
    case outcome::out_of_range:
      if (log_.end < answer.log_start) return want(kind::restart, answer.log_start);
      if (answer.log_end.value() >= 0 && answer.log_end < log_.end) return want(kind::cut, answer.log_end);
      return pause(now);
    case outcome::missed_removals:
      return answer.log_start.value() < 0 ? pause(now) : want(kind::restart, answer.log_start);
    case outcome::tiered:
      if (answer.local_start <= wanted_.at || answer.local_start < answer.log_start) return pause(now);
      leaders_start_ = std::max(leaders_start_, answer.log_start);
      leaders_high_watermark_ = std::max(answer.high_watermark, answer.local_start);
      return want(kind::restart_remote, answer.local_start);
    case outcome::records: break;
  }
  leaders_start_ = std::max(leaders_start_, answer.log_start);
  leaders_high_watermark_ = answer.high_watermark;
  if (answer.records_end > log_.end) return want(kind::append, answer.records_end);
  if (answer.records_end.value() >= 0) return pause(now);  // records that this log has: a wrong answer
  failures_ = 0;
  continues_ = true;
  know_high_watermark(answer.high_watermark);
  want_fetch();
}

void partition_follower::done(const follower_log& log) {
  JD_ASSERT(is_out_, static_cast<int>(wanted_.what));
  JD_ASSERT(log.start <= log.end, log.start.value(), log.end.value());
  const auto before = log_;
  const auto step = wanted_;
  log_ = log;
  failures_ = 0;
  switch (step.what) {
    case kind::append:
      JD_ASSERT(log.end == step.at && log.end > before.end, log.end.value(), step.at.value());
      know_high_watermark(leaders_high_watermark_);
      break;
    case kind::cut:  // only whole batches are cut, so the end may be lower
      JD_ASSERT(log.end <= step.at, log.end.value(), step.at.value());
      high_watermark_ = std::min(high_watermark_, log.end);
      continues_ = false;
      break;
    case kind::restart:
      JD_ASSERT(log.end == step.at && log.start == step.at, log.end.value(), step.at.value());
      high_watermark_ = log.end;
      continues_ = damaged_from_ == no_offset;  // else the log begins where it did before
      break;
    case kind::restart_remote:
      JD_ASSERT(log.end >= step.at, log.end.value(), step.at.value());
      high_watermark_ = log.end;
      continues_ = true;
      break;
    default: JD_ASSERT(false, static_cast<int>(step.what));
  }
  if (step.what != kind::append) damaged_from_ = no_offset;
  want_fetch();
}

void partition_follower::failed(time_point now) {
  JD_ASSERT(is_out_, static_cast<int>(wanted_.what));
  pause(now);
}

void partition_follower::log_start_moved(offset start) {
  JD_ASSERT(start >= log_.start && start <= log_.end, start.value(), log_.start.value(), log_.end.value());
  log_.start = start;
  if (wanted_.what == kind::cut) wanted_.at = std::max(wanted_.at, start);
}

void partition_follower::know_high_watermark(offset leaders) {
  high_watermark_ = std::max(high_watermark_, std::min(leaders, log_.end));
}

std::optional<offset> partition_follower::wanted_log_start() const noexcept {
  if (leaders_start_ <= log_.start || leaders_start_ > log_.end) return std::nullopt;
  return leaders_start_;
}

}  // namespace jackdaw::replica
