#include "jackdaw/log/marker_lookup.hpp"

#include <algorithm>
#include <ranges>
#include <string>
#include <utility>

#include "jackdaw/protocol/transaction_marker.hpp"
#include "log_upkeep.hpp"
#include "marker.hpp"
#include "segment_view.hpp"

namespace jackdaw::log {
namespace {

// A copy of what a worker needs from the log.
class marker_search {
 public:
  marker_search(const partition_log& log, producer_id producer, offset before)
      : directory_(log.directory()),
        config_(log.config()),
        producer_(producer),
        before_(before),
        local_start_(log.log_end_offset()) {
    const auto* state = log_upkeep::state_of(log);
    if (state == nullptr) return;  // the log has no segment yet
    const auto& all = state->segments;
    local_start_ = all.front().base();
    for (const segment& s : all) {
      if (s.base() <= before && s.size_bytes() != 0) segments_.push_back(s);
    }
  }

  result<marker_history> newest_first(disk& d, timestamp_ms since) {
    for (auto& s : std::views::reverse(segments_)) {
      if (auto scanned = scan(d, s, since); !scanned) return scanned.error();
      if (found_.last) break;
    }
    found_.is_whole_log = before_ == offset{0} || (local_start_ == offset{0} && !config_.cleanup_compact);
    return found_;
  }

  result<marker_history> until_last(disk& d, const producer_description& known) {
    const auto is_found = [&] { return found_time_ == known.last_timestamp && found_.last->epoch == known.epoch; };
    for (auto& s : segments_) {
      if (auto scanned = scan(d, s, known.last_timestamp); !scanned) return scanned.error();
      if (is_found()) return found_;
    }
    // A producer snapshot may have replaced the timestamp with a later one.
    found_.last.reset();
    if (auto searched = newest_first(d, timestamp_ms{-1}); !searched) return searched;
    if (!found_.last || found_.last->epoch != known.epoch)
      found_.last = logged_marker{known.epoch, known.last_timestamp};
    return found_;
  }

  result<marker_history> before_transaction(disk& d, std::int64_t margin_ms) {
    if (auto read = read_first_batch(d); !read) return read.error();
    const auto since = subtract_ms(found_.started_at, margin_ms);
    if (auto searched = newest_first(d, found_.is_first_of_epoch ? since : timestamp_ms{-1}); !searched)
      return searched;
    if (auto read = found_.last ? result<void>{} : read_snapshot(d); !read) return read.error();
    return found_;
  }

 private:
  result<void> scan(disk& d, segment& s, timestamp_ms since) {
    if (s.knows_times() && s.known_max_timestamp() < since) return {};
    const auto v = s.view(d, directory_);
    if (!v) return v.error();
    const auto start = scan_start_for(*v, since, wait_mode::may_wait);
    if (!start) return start.error();
    header_scanner headers(*v->log_file, **start, v->size_bytes, wait_mode::may_wait);
    std::vector<std::byte> buffer;
    std::optional<producer_epoch> data_epoch;
    while (true) {
      const auto step = headers.next();
      if (!step) return step.error();
      if (*step == scan_step::end) return {};
      if (*step != scan_step::found) return fail(errc::corrupt, "a segment is corrupt");
      const auto& header = headers.header();
      if (header.base_offset() >= before_) return {};
      if (header.producer_id() != producer_ || config_.foreign.contains(header.leader_epoch(), producer_)) continue;
      if (!header.is_control()) {
        data_epoch = header.producer_epoch();
        continue;
      }
      const auto batch = whole_batch(*v->log_file, headers, buffer);
      if (!batch) return batch.error();
      auto marker = read_marker(*batch);
      if (!marker) return marker.error();
      if (!*marker) continue;
      found_.last = std::move(*marker);
      found_.last->raises_epoch = data_epoch && *data_epoch < found_.last->epoch;
      found_time_ = batch->max_timestamp();
    }
  }

  result<void> read_first_batch(disk& d) {
    if (segments_.empty()) return {};
    const auto v = segments_.back().view(d, directory_);
    if (!v) return v.error();
    const auto place = find_batch(*v, before_, wait_mode::may_wait);
    if (!place) return place.error();
    header_scanner headers(*v->log_file, (*place)->position, v->size_bytes, wait_mode::may_wait);
    const auto step = headers.next();
    if (!step) return step.error();
    if (*step != scan_step::found || headers.header().base_offset() != before_) return {};
    found_.is_first_of_epoch = headers.header().base_sequence() == 0;
    found_.started_at = headers.header().max_timestamp();
    return {};
  }

  // The producer snapshot at the start of the local log still has the time of a marker that was deleted or tiered. With
  // LogAppendTime, that time is from another clock.
  result<void> read_snapshot(disk& d) {
    if (local_start_ == offset{0} || local_start_ > before_ || config_.message_timestamp_log_append_time) return {};
    const auto bytes = read_whole(d, segment_path(directory_, local_start_, ".snapshot"));
    if (!bytes) return bytes.error().code == errc::not_found ? result<void>{} : result<void>(bytes.error());
    const auto producers = describe_snapshot(*bytes);
    if (!producers) return {};
    const auto known = std::ranges::find(*producers, producer_, &producer_description::id);
    if (known != producers->end() && known->transaction_start == no_offset)
      found_.last = logged_marker{known->epoch, known->last_timestamp};
    return {};
  }

  std::string directory_;
  log_config config_;
  producer_id producer_;
  offset before_;
  offset local_start_;
  std::vector<segment> segments_;
  marker_history found_;
  std::optional<timestamp_ms> found_time_;  // of found_.last, as in the producer's state
};

}  // namespace

marker_lookup find_previous_marker(const partition_log& log, const producer_description& producer,
                                   std::int64_t margin_ms) {
  return [search = marker_search(log, producer.id, producer.transaction_start), margin_ms](disk& d) mutable {
    return search.before_transaction(d, margin_ms);
  };
}

marker_lookup find_last_marker(const partition_log& log, const producer_description& producer) {
  return [search = marker_search(log, producer.id, log.log_end_offset()), producer](disk& d) mutable {
    auto found = search.until_last(d, producer);
    // The scan knows this only if it saw the data, which can be in an earlier segment or compacted away.
    if (found && found->last) found->last->raises_epoch = producer.last_sequence < 0;
    return found;
  };
}

marker_lookup find_last_marker(const partition_log& log, producer_id producer, timestamp_ms since) {
  return [search = marker_search(log, producer, log.log_end_offset()), since](disk& d) mutable {
    return search.newest_first(d, since);
  };
}

result<std::optional<logged_marker>> read_marker(const protocol::batch_view& batch) {
  protocol::record_reader reader;
  const auto marker = parse_marker(batch, reader);
  if (!marker) return marker.error();
  protocol::record_view record;
  if (!*marker || !reader.open(batch) || !reader.next(record)) return std::optional<logged_marker>{};
  logged_marker found{batch.producer_epoch(),
                      add_ms(batch.base_timestamp(), record.timestamp_delta),
                      (*marker)->commit,
                      {},
                      record.offset};
  for (const auto& header : record.headers) {
    if (header.key == protocol::marker_partitions_header && header.value)
      found.partitions.assign(header.value->begin(), header.value->end());
  }
  return std::optional(std::move(found));
}

}  // namespace jackdaw::log
