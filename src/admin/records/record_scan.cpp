// One step of a scan: resolves offsets, then fetches rounds of windows until the page is decided or time runs out.
#include <set>

#include "jackdaw/admin/offsets.hpp"
#include "page_builder.hpp"

namespace jackdaw::admin {
namespace {

// A search reports progress often. Browsing gets longer to compare all partitions, and rarely needs it.
constexpr std::chrono::milliseconds search_step_time{500};
constexpr std::chrono::milliseconds browse_step_time{2000};
constexpr std::int64_t scan_round_bytes = 4 << 20;
constexpr std::size_t scan_first_round_partitions = 256;
constexpr int scan_attempts_max = 4;

class scan_step {
 public:
  scan_step(net::client& client, const scan_request& request, record_memory& memory, rendered_page* rendered)
      : client_(client),
        request_(request),
        memory_(memory),
        cursor_(cursor_of_request(request, wall_clock_ms())),
        formatter_(client, request.topic, request.formats, memory),
        builder_(request, cursor_, formatter_, memory, page_, rendered) {}

  scan_page run(const net::topic_metadata& topic, omissions& omitted);

 private:
  using lane_list = std::vector<scan_lane*>;
  using lane_offsets = std::map<scan_lane*, offset>;

  void set_topic(const net::topic_metadata& topic);
  void create_lanes();
  void record_failure(scan_lane& lane, const partition_outcome& what);
  lane_offsets list(lane_list& lanes, std::int64_t timestamp, bool is_read_committed);
  void update_offsets();
  void resolve(scan_lane& lane, offset end, offset at_time);
  lane_list wanted_lanes();
  bool fetch_round(const lane_list& lanes);
  bool consume(scan_lane& lane, const fetch_window& window, fetched_window& got);
  void finish(omissions& omitted);
  std::string tail_cursor() const;

  net::client& client_;
  const scan_request& request_;
  record_memory& memory_;
  scan_cursor cursor_;
  scan_page page_;
  record_formatter formatter_;
  page_builder builder_;
  const net::topic_metadata* topic_ = nullptr;
  std::vector<scan_lane> lanes_;
  std::map<partition_id, offset> initial_ends_;
  std::map<broker_id, std::string> unreachable_leaders_;  // with the cause
  std::int64_t started_ms_ = wall_clock_ms();
  net::client::clock::time_point until_;
  std::size_t round_partitions_ = scan_first_round_partitions;
  bool needs_metadata_ = false;
};

void scan_step::set_topic(const net::topic_metadata& topic) {
  const bool is_new_scan = topic_ == nullptr && request_.cursor.empty();
  topic_ = &topic;
  if (is_new_scan) cursor_.topic_id = topic_->id;
  if (topic_->id == cursor_.topic_id) return;
  throw failure(failure_kind::already_exists,
                "Topic '" + request_.topic + "' was recreated, or the cursor belongs to another topic. Start again.");
}

void scan_step::create_lanes() {
  auto& partitions = cursor_.partitions;
  if (request_.cursor.empty()) {
    const auto ids = request_.partitions.empty() ? all_partitions(*topic_) : request_.partitions;
    for (const auto id : std::set(ids.begin(), ids.end())) partitions.push_back({id});
  } else if (cursor_.extent == scan_extent::tail_of_all_partitions) {
    for (const auto& p : topic_->partitions) {
      if (partitions.empty() || p.id > partitions.back().id) partitions.push_back({p.id, offset{0}, offset{0}});
    }
  }
  constexpr std::size_t bytes_per_lane = 768;
  memory_.hold(record_memory::positions, partitions.size() * bytes_per_lane);
  for (const auto& p : partitions) {
    lanes_.push_back({p});
    lanes_.back().needs_offsets = cursor_.is_tail() || !p.is_resolved();
    page_.scanned_offsets += p.high - p.low;
  }
}

void scan_step::record_failure(scan_lane& lane, const partition_outcome& what) {
  using code = protocol::error_code;
  if (what.error == code::topic_authorization_failed) throw refused("topic '" + request_.topic + "'", what.error);
  if (what.error == code::leader_not_available) {
    lane.unavailable = {what.leader, "the partition has no leader"};
  } else if (what.error == code::network_exception) {
    lane.unavailable = {what.leader, what.cause};
    unreachable_leaders_.emplace(what.leader, what.cause);
  } else if (++lane.failures == scan_attempts_max) {
    const auto returned = what.error == code::none ? "no records" : std::string(name_of(what.error));
    lane.unavailable = {what.leader, "the leader returned " + returned};
  } else {
    lane.needs_offsets = true;
    needs_metadata_ |= what.error != code::offset_out_of_range;
  }
}

// Removes the lanes that fail.
scan_step::lane_offsets scan_step::list(lane_list& lanes, std::int64_t timestamp, bool is_read_committed) {
  std::vector<partition_id> ids;
  for (const auto* lane : lanes) ids.push_back(lane->id);
  const auto listed = list_record_offsets(client_, *topic_, ids, timestamp, is_read_committed);
  lane_offsets found;
  for (std::size_t i = 0; i < lanes.size(); ++i) {
    if (listed[i].error == protocol::error_code::none) {
      found[lanes[i]] = listed[i].at;
    } else {
      record_failure(*std::exchange(lanes[i], nullptr), listed[i]);
    }
  }
  std::erase(lanes, nullptr);
  return found;
}

void scan_step::update_offsets() {
  lane_list lanes;
  bool has_new = false;
  bool has_failed = false;
  for (auto& lane : lanes_) {
    if (!lane.needs_offsets || lane.unavailable) continue;
    lanes.push_back(&lane);
    has_new |= !lane.is_resolved();
    has_failed |= lane.failures > 0;
  }
  const auto& start = cursor_.start;
  auto starts = has_new || has_failed ? list(lanes, earliest_offset, false) : lane_offsets();
  // Before the last stable offsets, so that records produced between the two requests do not count as unstable.
  auto watermarks = has_new && start.is_read_committed ? list(lanes, latest_offset, false) : lane_offsets();
  auto ends = list(lanes, latest_offset, start.is_read_committed);
  const auto time = std::min(start.timestamp.value_or(0), INT64_MAX - 1) + (cursor_.is_forward() ? 0 : 1);
  auto at_time = has_new && start.timestamp ? list(lanes, time, false) : lane_offsets();
  for (auto* lane : lanes) {
    const offset end = std::max(ends[lane], starts[lane]);
    page_.scanned_offsets -= lane->high - lane->low;
    lane->needs_offsets = false;
    lane->log_start = starts[lane];
    if (!lane->is_resolved()) {
      resolve(*lane, end, at_time[lane]);
      page_.unstable_offsets += std::max(watermarks[lane], end) - end;
    }
    // The end moves back only after an unclean leader election.
    lane->high = cursor_.is_tail() ? end : std::min(lane->high, end);
    lane->low = std::min(lane->low, lane->high);
    page_.scanned_offsets += lane->high - lane->low;
  }
}

void scan_step::resolve(scan_lane& lane, offset end, offset at_time) {
  initial_ends_[lane.id] = end;
  lane.low = lane.log_start;
  lane.high = end;
  const auto& start = cursor_.start;
  if (!start.at && !start.timestamp) return;
  offset bound = at_time == no_offset ? end : at_time;
  if (start.at) bound = std::min(offset{*start.at}, end) + (cursor_.is_forward() ? 0 : 1);
  (cursor_.is_forward() ? lane.low : lane.high) = std::clamp(bound, lane.log_start, end);
}

// Best rank first, so that a long search also proceeds through all partitions in time order.
scan_step::lane_list scan_step::wanted_lanes() {
  lane_list lanes;
  for (auto& lane : lanes_) {
    if (lane.needs_offsets || !builder_.wants(lane)) continue;
    // Otherwise, each round would wait for the same leader to time out.
    if (const auto at = unreachable_leaders_.find(record_leader(*topic_, lane.id)); at != unreachable_leaders_.end()) {
      lane.unavailable = {at->first, at->second};
      continue;
    }
    if (cursor_.is_forward() ? lane.low < lane.log_start : lane.high <= lane.log_start)
      builder_.skip(lane, {lane.low, lane.log_start}, "the records were deleted before they were read");
    if (builder_.wants(lane)) lanes.push_back(&lane);
  }
  std::stable_sort(lanes.begin(), lanes.end(), [](const auto* a, const auto* b) { return a->rank < b->rank; });
  return lanes;
}

// False if the step must end.
bool scan_step::fetch_round(const lane_list& lanes) {
  const bool is_search = !request_.filter.is_empty();
  const auto round_bytes = std::min(scan_round_bytes, static_cast<std::int64_t>(memory_.capacity() / 8));
  const auto share = std::max(round_bytes / std::ssize(lanes), is_search ? round_bytes / 8 : 2048);
  std::vector<fetch_window> windows;
  std::int64_t total = 0;
  for (auto* lane : lanes) {
    // The best-ranked partitions often fill the page, and then the others need no fetch. So the rounds start small.
    if (windows.size() >= round_partitions_ && lane->rank != unknown_rank) break;
    // A lane that is still wanted after a page's worth of offsets has gaps, so its windows grow.
    const auto page_offsets = static_cast<std::int64_t>(request_.limit + 1) << std::min(3 * lane->windows_read, 42);
    const window_limits limits{cursor_.is_forward(), is_search ? INT64_MAX : page_offsets, share};
    auto window = plan_window(*lane, limits);
    if (!windows.empty() && total + window.bytes > round_bytes + round_bytes / 2) break;
    if (!memory_.try_hold(record_memory::fetching, fetch_memory(total + window.bytes))) {
      if (!windows.empty()) break;
      if (builder_.has_progress()) return false;
      window.bytes = lane->batch_bytes + window_bytes_min;
      if (!memory_.try_hold(record_memory::fetching, fetch_memory(window.bytes))) window.bytes = window_bytes_min;
    }
    total += window.bytes;
    windows.push_back(window);
  }
  round_partitions_ = std::max(round_partitions_, 2 * windows.size());
  auto fetched = fetch_windows(client_, *topic_, windows, cursor_.start.is_read_committed);
  memory_.shrink(record_memory::fetching, static_cast<std::size_t>(total));
  for (std::size_t i = 0; i < windows.size(); ++i) {
    if (!consume(*lanes[i], windows[i], fetched.windows[i])) return false;
  }
  return true;
}

bool scan_step::consume(scan_lane& lane, const fetch_window& window, fetched_window& got) {
  if (got.is_throttled) {
    client_.poll(retry_pause);
    return net::client::clock::now() < until_;
  }
  if (got.error == protocol::error_code::none && got.is_crowded_out) {
    lane.batch_bytes = std::max(lane.batch_bytes, std::min(4 * window.bytes, usual_batch_bytes_max));
    return true;
  }
  if (got.error != protocol::error_code::none || got.end <= window.from) {
    record_failure(lane, got);
    return true;
  }
  lane.log_start = std::clamp(got.log_start, offset{0}, window.from);
  if (lane.is_closed || !learn_from_window(lane, window, got, cursor_.is_forward())) return true;
  if (got.first >= lane.high) return builder_.scan(lane, got.batches, {window.from, lane.high}, until_);
  if (!got.is_truncated) return builder_.scan(lane, got.batches, {std::min(window.from, got.first), got.end}, until_);
  if (memory_.try_hold(record_memory::fetching, fetch_memory(got.largest_batch_bytes + window_bytes_min))) return true;
  if (builder_.has_progress()) return false;
  builder_.skip(lane, {got.first, got.end}, oversized_batch_reason(std::exchange(lane.batch_bytes, 0)));
  return true;
}

scan_page scan_step::run(const net::topic_metadata& topic, omissions& omitted) {
  set_topic(topic);
  create_lanes();
  update_offsets();
  until_ = net::client::clock::now() + (request_.filter.is_empty() ? browse_step_time : search_step_time);
  const auto is_pending = [](const scan_lane& lane) { return lane.needs_offsets && !lane.unavailable; };
  while (true) {
    const auto lanes = wanted_lanes();
    if (lanes.empty() && std::none_of(lanes_.begin(), lanes_.end(), is_pending)) break;
    const bool is_late = client_.has_expired() || (builder_.has_progress() && net::client::clock::now() >= until_);
    if (is_late || (!lanes.empty() && !fetch_round(lanes))) {
      page_.is_ordered = lanes_.size() == 1;
      break;
    }
    if (std::exchange(needs_metadata_, false) && !client_.has_expired()) {
      client_.poll(retry_pause);
      set_topic(load_record_topic(client_, request_.topic));
    }
    update_offsets();
  }
  finish(omitted);
  return std::move(page_);
}

// A partition whose end is unknown starts at the current time once it is available.
std::string scan_step::tail_cursor() const {
  scan_cursor tail{
      cursor_.topic_id,
      {record_order::oldest_first, std::nullopt, started_ms_, cursor_.start.is_read_committed},
      request_.partitions.empty() ? scan_extent::tail_of_all_partitions : scan_extent::tail_of_listed_partitions};
  for (const auto& lane : lanes_) {
    const offset end = lane.is_resolved() ? initial_ends_.at(lane.id) : no_offset;
    tail.partitions.push_back({lane.id, end, end});
  }
  tail.now_ms = cursor_.now_ms;
  return encode_cursor(tail);
}

void scan_step::finish(omissions& omitted) {
  builder_.finish();
  cursor_.partitions.clear();
  std::set<std::pair<broker_id, std::string>> causes;
  for (const auto& lane : lanes_) {
    const bool is_open = !lane.is_resolved() || lane.low < lane.high;
    if (is_open || cursor_.is_tail()) cursor_.partitions.push_back(static_cast<const partition_cursor&>(lane));
    page_.remaining_offsets += lane.high - lane.low;
    page_.has_more |= is_open && !lane.unavailable;
    if (!lane.unavailable) continue;
    page_.unavailable.push_back(lane.id);
    causes.emplace(lane.unavailable->node, lane.unavailable->reason);
  }
  for (const auto& [node, reason] : causes) omitted.push_back({node, "Records were not read: " + reason});
  if (request_.filter.is_malformed && formatter_.subject_error())
    omitted.push_back({broker_id{-1}, "Values were not checked for a schema ID: " + *formatter_.subject_error()});
  page_.scanned_offsets -= page_.remaining_offsets;
  page_.partition_count = topic_->partitions.size();
  if (!cursor_.partitions.empty()) page_.next_cursor = encode_cursor(cursor_);
  if (request_.cursor.empty()) page_.tail_cursor = tail_cursor();
}

}  // namespace

scan_page scan_records(net::client& client, const scan_request& request, record_memory& memory, omissions& omitted) {
  return scan_step(client, request, memory, nullptr).run(load_record_topic(client, request.topic), omitted);
}

scan_page scan_with_cached_metadata(net::client& client, const scan_request& request, record_memory& memory,
                                    omissions& omitted) {
  return scan_step(client, request, memory, nullptr).run(*loaded_topic(client, request.topic), omitted);
}

scan_page scan_rendered_records(net::client& client, const scan_request& request, rendered_page& rendered,
                                record_memory& memory, omissions& omitted) {
  return scan_step(client, request, memory, &rendered).run(load_record_topic(client, request.topic), omitted);
}

}  // namespace jackdaw::admin
