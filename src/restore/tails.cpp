#include "tails.hpp"

#include <algorithm>
#include <iterator>
#include <tuple>

#include "jackdaw/tier/discovery.hpp"

namespace jackdaw::restore {
namespace {

bool has_transactions(const tier::log_sample& sample) {
  return !sample.is_missing && (sample.is_transactional || sample.last_stable < sample.end);
}

bool has_transactions_after(const tier::segment_index& index, offset at) {
  return index.range.end > at && index.transactions_end.value_or(index.range.end) > at;
}

bool has_transactions_after(const tier::backup_chain& chain, offset at) {
  return std::ranges::any_of(chain.segments, [at](const auto& index) { return has_transactions_after(index, at); });
}

std::optional<tier::tail_plan> backup_tail(const tier::backup_chain& chain, offset start, offset end) {
  tier::tail_plan tail{start, end, {}, {}};
  if (start == end) return tail;
  const auto segments = tier::segments_for(chain, start, end);
  if (!segments) return std::nullopt;
  for (const auto& index : *segments)
    add_source(tail, tier::key_of(chain.where, index.range, tier::object_kind::log), index);
  return tail;
}

// Replaces the records of `point` with a tail, which has no remote log before it.
void replace_records(restore_point& point, tier::tail_plan tail) {
  point.log = {tail.start, tail.start, offset{0}};
  point.tail = std::move(tail);
}

// `index` contains the sample's last offset. After an unclean election, other records can have that offset.
bool matches_sampled_epoch(const tier::segment_index& index, const tier::log_sample& sample) {
  return epoch_before(index, sample.end) == sample.last_epoch();
}

bool has_known_history(const tier::log_sample& sample) { return sample.start < sample.end && !sample.epochs.empty(); }

bool has_diverged(const tier::backup_chain& chain, const tier::log_sample& sample) {
  const auto last =
      std::ranges::partition_point(chain.segments, [&](const auto& index) { return index.range.end < sample.end; });
  return has_known_history(sample) && last != chain.segments.end() && last->range.base < sample.end &&
         !matches_sampled_epoch(*last, sample);
}

// The survey reports a missing segment as a hole.
result<bool> has_diverged(tier::object_store& store, const tier::log_location& where, const metadata::remote_log& log,
                          const tier::log_sample& sample) {
  const auto* range = tier::range_at(log.ranges, sample.end - 1);
  if (!has_known_history(sample) || sample.end <= log.start || range == nullptr ||
      range->last_epoch == sample.last_epoch())
    return false;
  const auto segment = tier::find_segment(store, where, log.ranges, sample.end - 1);
  const auto index = segment ? tier::load_index(store, where, *segment) : segment.error();
  if (index) return !matches_sampled_epoch(*index, sample);
  if (tier::is_lost(index.error())) return false;
  return index.error();
}

// For the first segment that reaches `epoch`.
offset epoch_start_in(const tier::segment_index& index, leader_epoch epoch) {
  const auto found = std::ranges::lower_bound(index.epochs, epoch, {}, &log::epoch_start::epoch);
  return found == index.epochs.end() ? index.range.base : std::max(index.range.base, found->start_offset);
}

leader_epoch epoch_after(leader_epoch epoch) { return ++epoch; }

// Where the records from before the checkpoint end, given the starts of the sample's leader epoch and of the next one.
// After an unclean election, the next one can start below the sample's end.
offset earlier_records_end(const tier::log_sample& sample, offset epoch_start, offset next_epoch_start) {
  return std::min(sample.is_missing ? std::max(sample.end, epoch_start) : sample.end, next_epoch_start);
}

offset end_before(const tier::backup_chain& chain, const tier::log_sample& limit) {
  const auto start_of = [&chain](leader_epoch epoch) {
    const auto later =
        std::ranges::find_if(chain.segments, [epoch](const auto& index) { return index.range.last_epoch >= epoch; });
    return later == chain.segments.end() ? chain.segments.back().range.end : epoch_start_in(*later, epoch);
  };
  return earlier_records_end(limit, start_of(limit.epoch), start_of(epoch_after(limit.epoch)));
}

// If the index that has the epoch's start is lost, the result is the lowest possible offset.
result<offset> end_before(tier::object_store& store, const tier::log_location& where, const metadata::remote_log& log,
                          leader_epoch epoch) {
  std::vector<tier::remote_range> ranges(log.ranges.begin(), log.ranges.end());
  for (;;) {
    const auto later = std::ranges::find_if(
        ranges, [&](const auto& range) { return range.end > log.start && range.last_epoch >= epoch; });
    if (later == ranges.end()) return log.end;
    if (later->level == 0) {
      const auto index = tier::load_index(store, where, *later);
      if (!index && !tier::is_lost(index.error())) return index.error();
      return index ? epoch_start_in(*index, epoch) : later->base;
    }
    auto children = tier::load_manifest(store, where, *later);
    if (!children) return children.error();
    ranges = std::move(*children);
  }
}

std::optional<restore_point> latest_backup_before(std::span<const tier::backup_chain> chains,
                                                  std::optional<offset> start, const tier::log_sample* sample) {
  std::optional<restore_point> best;
  // After an unclean election, the current history can be shorter than an older chain.
  std::tuple<bool, leader_epoch, offset> best_rank;
  for (const auto& chain : chains) {
    const auto limit = sample != nullptr ? end_before(chain, *sample) : chain.segments.back().range.end;
    for (auto last = chain.segments.rbegin(); last != chain.segments.rend(); ++last) {
      if (last->range.base >= limit && last->range.end > limit) continue;
      const auto end = std::min(last->range.end, limit);
      const auto log_start = start.value_or(std::min(last->log_start, end));
      const auto first = start.value_or(std::max(log_start, chain.segments.front().range.base));
      auto tail = first <= end ? backup_tail(chain, first, end) : std::nullopt;
      if (!tail) continue;
      const std::tuple rank(first == log_start,
                            end < last->range.end ? epoch_before(*last, end) : last->range.last_epoch, end);
      if (best && rank <= best_rank) break;
      best_rank = rank;
      best = restore_point{};
      replace_records(*best, std::move(*tail));
      best->backup_root = chain.where.roots.back();
      if (log_start < first) best->missing.push_back({log_start, first});
      if (end < limit) best->missing.push_back({end, limit});
      break;
    }
  }
  return best;
}

// What a cut does if the tail needs a segment that is missing or corrupt.
enum class lost_segment : bool { fail, end_before };

// Removes segments from the end of a remote log.
class remote_log_cutter {
 public:
  remote_log_cutter(tier::object_store& store, const tier::log_location& where, const tier::log_sample& sample,
                    restore_point uploaded, lost_segment on_loss)
      : store_(store),
        where_(where),
        sample_(sample),
        point_(std::move(uploaded)),
        on_loss_(on_loss),
        is_needed_(has_transactions(sample)) {}

  result<void> run() {
    auto& log = point_.log;
    while (!log.ranges.empty()) {
      const auto last = log.ranges.back();
      if (!is_needed_ && last.end <= sample_.end) break;
      if (is_needed_ && last.base >= sample_.end) {
        log.ranges.pop_back();
        continue;
      }
      const auto can_end_here = last.level > 0 ? expand(last) : visit(last);
      if (!can_end_here) return can_end_here.error();
      if (*can_end_here) break;
    }
    return {};
  }

  void require() noexcept { is_needed_ = true; }
  bool is_needed() const noexcept { return is_needed_; }

  restore_point finish() {
    auto& log = point_.log;
    if (log.ranges.empty()) {
      replace_records(point_, {std::min(log.start, sample_.end), sample_.end, {}, {}});
    } else {
      log.end = log.ranges.back().end;
      point_.tail = tier::tail_plan{log.end, sample_.end, {}, {}};
    }
    for (auto index = removed_.rbegin(); index != removed_.rend(); ++index)
      add_source(*point_.tail, tier::key_of(where_, index->range, tier::object_kind::log), *index);
    return std::move(point_);
  }

 private:
  // Replaces the last range with its children.
  result<bool> expand(const tier::remote_range& manifest) {
    const auto children = tier::load_manifest(store_, where_, manifest);
    if (!children) return children.error();
    auto& log = point_.log;
    log.ranges.pop_back();
    for (const auto& child : *children) {
      if (child.end > log.start) {
        log.ranges.push_back(child);
      } else {
        log.expired_bytes -= child.size_bytes;
        log.expired_segments -= child.segment_count;
      }
    }
    if (log.ranges.empty()) return false;
    const auto& first = log.ranges.front();
    log.expired_bytes = std::clamp<std::int64_t>(log.expired_bytes, 0, first.level > 0 ? first.size_bytes : 0);
    log.expired_segments = std::clamp(log.expired_segments, 0, std::max(first.segment_count - 1, 0));
    return false;
  }

  // Removes the last segment, unless the log can end with it.
  result<bool> visit(const tier::remote_range& segment) {
    const bool is_missing = std::ranges::any_of(point_.missing, [&](const offset_span& span) {
      return span.base < segment.end && span.end > std::max(segment.base, point_.log.start);
    });
    auto index = tier::load_index(store_, where_, segment);
    if (index && is_missing) index = fail(errc::not_found, "a remote segment is missing");
    if (!index && !tier::is_lost(index.error())) return index.error();
    // A corrupt index counts as transactional. A hole or an accepted gap exposes no records, but can have the commit
    // marker of an earlier one, unless the sample shows that no transaction was open.
    const bool has_records = !is_missing && !tier::is_accepted_gap(segment);
    is_needed_ =
        is_needed_ || (index ? has_transactions_after(*index, sample_.end) : has_records || sample_.is_missing);
    if (!index && segment.base < sample_.end) {
      if (on_loss_ == lost_segment::fail) return index.error();
      if (!is_needed_) return true;
      end_before_segment(segment, is_missing);
    }
    // A later index can list transactions that were aborted after the checkpoint, at offsets that will be reused.
    const bool was_uploaded = sample_.is_missing && segment.upload_epoch < sample_.epoch;
    if (index && segment.end <= sample_.end && (was_uploaded || segment.end <= sample_.last_stable)) {
      const auto state = tier::load_replica_state(store_, where_, *index);
      if (state) return true;
      if (!tier::is_lost(state.error())) return state.error();
    }
    if (index && segment.base < sample_.end) removed_.push_back(std::move(*index));
    point_.log.ranges.pop_back();
    return false;
  }

  // A tail cannot have a hole.
  void end_before_segment(const tier::remote_range& lost, bool is_reported) {
    sample_.end = std::max(lost.base, point_.log.start);
    removed_.clear();
    if (!is_reported) point_.missing.push_back({sample_.end, lost.end});
  }

  tier::object_store& store_;
  const tier::log_location& where_;
  tier::log_sample sample_;
  restore_point point_;
  lost_segment on_loss_;
  bool is_needed_;
  std::vector<tier::segment_index> removed_;  // those with records of the tail, descending
};

}  // namespace

leader_epoch epoch_before(const tier::segment_index& index, offset end) {
  return index.epochs.empty() ? index.range.last_epoch : log::epoch_at(index.epochs, end - 1).value_or(leader_epoch{});
}

void add_source(tier::tail_plan& tail, const std::string& key, std::span<const tier::chunk> chunks) {
  if (tail.start >= tail.end) return;
  tier::tail_plan::source source{key, {}};
  for (const auto& chunk : chunks) {
    if (chunk.end > tail.start) source.chunks.push_back(chunk);
    if (chunk.end >= tail.end) break;
  }
  if (!source.chunks.empty()) tail.sources.push_back(std::move(source));
}

void add_source(tier::tail_plan& tail, const std::string& key, const tier::segment_index& index) {
  auto chunks = index.chunks;
  if (index.range.retention_timestamp > index.range.max_timestamp) {
    for (auto& chunk : chunks) chunk.max_timestamp = index.range.retention_timestamp;
  }
  add_source(tail, key, chunks);
}

std::optional<restore_point> latest_backup(std::span<const tier::backup_chain> chains, std::optional<offset> start) {
  return latest_backup_before(chains, start, nullptr);
}

restore_point backup_before(std::span<const tier::backup_chain> chains, const tier::log_sample& limit,
                            restore_point uploaded) {
  const bool is_cut = std::ranges::any_of(
      chains, [&limit](const auto& chain) { return has_transactions_after(chain, end_before(chain, limit)); });
  if (!is_cut) return uploaded;
  auto earlier = latest_backup_before(chains, std::nullopt, &limit);
  // Without one, the bucket has only copies that contain later records, or were compacted because of them.
  const auto start = uploaded.start();
  replace_records(uploaded, earlier ? std::move(*earlier->tail) : tier::tail_plan{start, start, {}, {}});
  uploaded.missing = earlier ? std::move(earlier->missing) : std::vector<offset_span>();
  return uploaded;
}

result<restore_point> remote_log_before(tier::object_store& store, const tier::log_location& where,
                                        tier::log_sample limit, const restore_point& uploaded, bool needs_tail) {
  const auto next = end_before(store, where, uploaded.log, epoch_after(limit.epoch));
  const auto own = next && limit.is_missing ? end_before(store, where, uploaded.log, limit.epoch) : next;
  if (!own) return own.error();
  limit.end = std::max(earlier_records_end(limit, *own, *next), uploaded.log.start);
  limit.is_transactional = false;
  if (limit.end >= uploaded.log.end && !has_transactions(limit) && !needs_tail) return uploaded;
  remote_log_cutter cutter(store, where, limit, uploaded, lost_segment::end_before);
  if (needs_tail) cutter.require();
  if (const auto done = cutter.run(); !done) return done.error();
  return cutter.is_needed() ? cutter.finish() : uploaded;
}

std::optional<restore_point> cut_backup(std::span<const tier::backup_chain> chains, const tier::log_sample& sample,
                                        restore_point uploaded) {
  const auto is_other_history = [&sample](const tier::backup_chain& chain) { return has_diverged(chain, sample); };
  std::vector<tier::backup_chain> matching;
  if (std::ranges::any_of(chains, is_other_history)) {
    std::ranges::remove_copy_if(chains, std::back_inserter(matching), is_other_history);
    chains = matching;
  }
  const auto has_later_transactions = [&sample](const auto& chain) {
    return has_transactions_after(chain, sample.end);
  };
  const bool is_cut = has_transactions(sample) || std::ranges::any_of(chains, has_later_transactions);
  std::optional<tier::tail_plan> tail;
  // The sample's start, because a group's offset at the checkpoint can be below the latest one.
  if (auto latest = is_cut ? std::nullopt : latest_backup(chains, sample.start); latest && latest->end() >= sample.end)
    tail = std::move(latest->tail);
  const bool keeps_uploads = !is_cut && !chains.empty() && uploaded.end() >= sample.end;
  if (!tail && keeps_uploads && sample.start == sample.end) return uploaded;
  for (const auto& chain : chains) {
    if (!tail) tail = backup_tail(chain, sample.start, sample.end);
  }
  if (!tail && sample.start == sample.end) tail = tier::tail_plan{sample.end, sample.end, {}, {}};
  if (!tail) return std::nullopt;
  replace_records(uploaded, std::move(*tail));
  std::erase_if(uploaded.missing, [&uploaded](const offset_span& span) { return span.base < uploaded.end(); });
  return uploaded;
}

result<std::optional<restore_point>> cut_remote_log(tier::object_store& store, const tier::log_location& where,
                                                    const tier::log_sample& sample, const restore_point& uploaded) {
  using outcome = std::optional<restore_point>;
  if (uploaded.log.end < sample.end) return outcome();
  const auto is_other_history = has_diverged(store, where, uploaded.log, sample);
  if (!is_other_history) return is_other_history.error();
  if (*is_other_history) return outcome();
  remote_log_cutter cutter(store, where, sample, uploaded, lost_segment::fail);
  const auto done = cutter.run();
  if (done) return outcome(cutter.is_needed() ? cutter.finish() : uploaded);
  if (tier::is_lost(done.error())) return outcome();
  return done.error();
}

}  // namespace jackdaw::restore
