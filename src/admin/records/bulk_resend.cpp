// A call writes the records that its token lists, and then plans the next step. So a repeated call writes the same
// records even if the search would now find others.
#include <deque>

#include "offset_reader.hpp"
#include "page_builder.hpp"
#include "record_requests.hpp"
#include "resend_offsets.hpp"
#include "scan_cursor.hpp"

namespace jackdaw::admin {
namespace {

constexpr std::chrono::milliseconds resend_planning_time{500};
constexpr std::size_t resend_preview_records = 1000;
// Planning stops when a response has this many entries in one list.
constexpr std::size_t resend_report_entries = 200;

struct resend_candidates {
  std::vector<offset> offsets;
  offset end;  // of the offsets that were searched
  std::vector<skipped_records> skipped{};
};

// Owns the bytes that the records of a step point to.
struct resend_copies {
  std::vector<step_record> records;
  std::vector<offset> offsets;
  std::set<offset> to_original_topic;
  std::vector<unsent_records> missing;
  std::deque<std::string> bytes;
  std::deque<std::vector<protocol::record_header>> headers;

  protocol::new_record copy(const protocol::record_view& record, bool removes_dead_letter_headers) {
    auto& store = bytes.emplace_back();
    store.reserve(record.size_bytes);  // the views point into it
    const auto keep = [&](std::optional<bytes_view> part) -> std::optional<bytes_view> {
      if (!part) return std::nullopt;
      return as_bytes(store.append(as_text(*part))).last(part->size());
    };
    auto& kept = headers.emplace_back(resent_headers(record, removes_dead_letter_headers));
    for (auto& header : kept) header = {as_text(*keep(as_bytes(header.key))), keep(header.value)};
    return {{}, keep(record.key), keep(record.value), kept};
  }
};

std::size_t resend_copy_bytes(const protocol::record_view& record) {
  return record.size_bytes + record.headers.size() * sizeof(protocol::record_header);
}

constexpr std::string_view unleased_step_reason =
    "A resend by Jackdaw 0.5.0 or an offset reset has changed the progress within this step, so the step's other "
    "records "
    "may also have been written.";

std::string abandoned_step_reason(const std::string& topic, resend_position end) {
  return "Another resend has not completed its step that ends at offset " + std::to_string(end.at.value() - 1) +
         " of " + record_partition_name(topic, end.partition) +
         ", so it may have written those records. If possible, resume that resend first.";
}

class resend_call {
 public:
  resend_call(net::client& client, resend_request request, record_memory& memory);

  resend_preview preview();
  resend_progress step();

 private:
  // Returns false if the record belongs to the next step.
  using record_taker = std::function<bool(const protocol::record_view&, const std::string& topic)>;

  void load_state(const std::string& token);
  void resolve_ranges();
  scan_page scan(const scan_request& request);
  resend_candidates find_candidates(std::size_t limit);
  void survey(std::size_t limit, const record_taker& take);
  bool can_survey() const;
  resend_copies copy_batch();
  resend_overlap overlap_of(const resend_copies& copies);
  resend_step_action claim_step(const resend_copies& copies, resend_progress& out);
  void write_claimed_step(resend_copies copies, resend_step_action action, resend_progress& out);
  void write_exclusively(resend_copies copies, resend_progress& out);
  void write_batch(resend_copies copies, bool commits_progress, resend_progress& out);
  void replan();
  void report_gaps(resend_search_gaps& out);
  void begin_writing();
  void write_and_plan(resend_progress& out);
  void release_memory();
  void add_notice(std::optional<std::string> notice) {
    if (notice) gaps_.notices.push_back(std::move(*notice));
  }
  void note_unsent(partition_id partition, offset at) {
    if (state_.writes) state_.note_unsent({partition, at});
  }
  wanted_offsets wanted(partition_id partition, std::span<const offset> offsets) const {
    return {request_.search.topic, state_.topic_id, partition, offsets, request_.allows_uncommitted};
  }

  net::client& client_;
  resend_request request_;
  record_memory& memory_;
  resend_lease_store leases_{client_, request_};
  resend_history history_{client_, request_};
  resend_state state_;
  std::vector<unsent_records> skipped_;
  resend_search_gaps gaps_;
  bool has_skipped_other_group_ = false;
  std::optional<net::client::clock::time_point> until_;  // set by the first survey, so that each call has one
};

resend_call::resend_call(net::client& client, resend_request request, record_memory& memory)
    : client_(client), request_(std::move(request)), memory_(memory) {
  auto& selection = request_.selection;
  if (selection.size() > resend_selection_max)
    throw usage("A selection can have at most " + std::to_string(resend_selection_max) + " records");
  for (const auto& [partition, at] : selection) {
    if (partition.value() < 0 || at.value() < 0 || at.value() >= INT64_MAX >> 16)
      throw usage("Invalid selection: a partition or an offset is out of range");
  }
  std::sort(selection.begin(), selection.end());
  selection.erase(std::unique(selection.begin(), selection.end()), selection.end());
}

void resend_call::load_state(const std::string& token) {
  constexpr std::size_t decoded_token_factor = 24;
  memory_.hold(record_memory::positions, decoded_token_factor * token.size());
  if (token.empty()) return resolve_ranges();
  state_ = decode_resend_state(token);
  if (state_.fingerprint != resend_fingerprint(request_))
    throw usage("The token belongs to another resend. Repeat the source, the destination and the options unchanged.");
}

// Fixes the end offsets, so that records that fail again and return to the source are not resent in a loop.
void resend_call::resolve_ranges() {
  state_ = {load_record_topic(client_, request_.search.topic).id, resend_fingerprint(request_)};
  state_.started_ms = wall_clock_ms();
  auto& ranges = state_.ranges;
  for (const auto& [partition, at] : request_.selection) {
    if (ranges.empty() || ranges.back().partition != partition) ranges.push_back({partition, at, at});
    ranges.back().high = at + 1;
  }
  if (ranges.empty()) {
    auto bounds = request_.search;
    bounds.limit = 0;
    if (const auto cursor = scan(bounds).next_cursor) {
      for (const auto& p : decode_cursor(*cursor).partitions) {
        if (p.low < p.high) ranges.push_back({p.id, p.low, p.high});
      }
    }
  }
  add_notice(exclude_resent_offsets(client_, request_, ranges));
  state_.total_offsets = state_.remaining_offsets();
}

scan_page resend_call::scan(const scan_request& request) {
  omissions omitted;
  auto page = scan_with_cached_metadata(client_, request, memory_, omitted);
  gaps_.unstable_offsets += page.unstable_offsets;
  merge_tested_conditions(gaps_.tested_conditions, page.tested_conditions);
  gaps_.undecoded_values += page.undecoded_values;
  if (page.undecoded_reason) gaps_.undecoded_reason = page.undecoded_reason;
  for (const auto& one : omitted) {
    if (std::ranges::count(gaps_.warnings, one.reason) == 0) gaps_.warnings.push_back(one.reason);
  }
  if (page.unavailable.empty()) return page;
  throw failure(failure_kind::unreachable, "Partition " +
                                               record_partition_name(request.topic, page.unavailable.front()) +
                                               " is unavailable. " + omitted.front().reason);
}

resend_candidates resend_call::find_candidates(std::size_t limit) {
  const auto range = state_.ranges.front();
  resend_candidates found{{}, range.high};
  if (const auto& selection = request_.selection; !selection.empty()) {
    auto next = std::lower_bound(selection.begin(), selection.end(), resend_position{range.partition, range.low});
    for (; next != selection.end() && *next < resend_position{range.partition, found.end}; ++next) {
      if (found.offsets.size() == limit) return {found.offsets, next->at};
      found.offsets.push_back(next->at);
    }
    return found;
  }
  auto search = request_.search;
  search.start = {.order = record_order::oldest_first, .is_read_committed = search.start.is_read_committed};
  search.cursor = encode_cursor({state_.topic_id,
                                 search.start,
                                 scan_extent::snapshot,
                                 {{range.partition, range.low, range.high}},
                                 state_.started_ms});
  search.limit = limit;
  search.columns.clear();
  search.formats.text_bytes_max = 16;
  if (search.filter.is_empty()) search.formats.key = search.formats.value = requested_format::hex;
  auto page = scan(search);
  for (const auto& record : page.records) found.offsets.push_back(record.at);
  if (page.next_cursor) found.end = decode_cursor(*page.next_cursor).partitions.at(0).low;
  found.skipped = std::move(page.skipped);
  return found;
}

// Passes the next records of the first range to `take`, and reports those that cannot be resent.
void resend_call::survey(std::size_t limit, const record_taker& take) {
  if (!until_) {
    // Only once per call: each Metadata response lists all partitions, and counts against the console's memory limit.
    load_record_topic(client_, request_.search.topic);
    until_ = net::client::clock::now() + resend_planning_time;
  }
  const auto partition = state_.ranges.front().partition;
  auto found = find_candidates(limit);
  release_memory();
  const auto skip = [&](offset at, const std::string& reason) {
    add_unsent(skipped_, {partition, at, at, reason});
    note_unsent(partition, at);
  };
  const auto visit = [&](const protocol::record_view& record, const record_origin& origin) {
    const auto topic = resend_topic_of(request_, state_.writes ? &*state_.writes : nullptr, record, origin);
    if (!topic && !resend_topic_of(request_, nullptr, record, origin)) {
      // No later resend could write it either, so it does not hold back the committed offset.
      add_unsent(skipped_, {partition, record.offset, record.offset, topic.error().text});
    } else if (!topic) {
      skip(record.offset, topic.error().text);
    } else if (request_.skips_resent && is_original_topic(*topic, record) &&
               history_.is_in_other_group({partition, record.offset}, *topic)) {
      if (const auto& problem = history_.check_original_topic(*topic)) {
        skip(record.offset, *problem);
      } else {
        has_skipped_other_group_ = true;
      }
    } else if (resend_copy_bytes(record) > memory_.capacity() / 10) {
      skip(record.offset, "The record is too large to resend within the memory limit");
    } else if (!take(record, *topic)) {
      found.end = record.offset;
      return false;
    }
    return true;
  };
  read_offsets(client_, wanted(partition, found.offsets), memory_, {visit, skip});
  release_memory();
  for (auto& gap : found.skipped) {
    if (gap.first >= found.end) continue;
    add_unsent(skipped_, {partition, gap.first, gap.last, std::move(gap.reason)});
    note_unsent(partition, gap.first);
  }
  state_.advance(found.end);
}

bool resend_call::can_survey() const {
  return !state_.ranges.empty() && !state_.batch.is_closed && skipped_.size() < resend_report_entries &&
         (!until_ || net::client::clock::now() < *until_);
}

// Otherwise, the next phase could skip a batch for lack of memory that is no longer in use.
void resend_call::release_memory() {
  using enum record_memory::purpose;
  for (const auto use : {fetching, decompressing, schemas, decoding}) memory_.shrink(use, 0);
}

void resend_call::report_gaps(resend_search_gaps& out) {
  if (has_skipped_other_group_) {
    add_notice("Skipped records that an earlier resend already wrote to their original topic. To resend them, " +
               std::string(include_resent_advice) + '.');
  }
  for (const auto& group : history_.denied_groups())
    add_notice("Cannot check all earlier resends, so records may be delivered twice. Grant READ on group '" + group +
               "'.");
  out = std::move(gaps_);
}

resend_preview resend_call::preview() {
  resend_preview out;
  load_state(request_.token);
  if (state_.writes || !state_.batch.offsets.empty()) throw usage("Invalid token: expected the token of a preview");
  if (request_.token.empty()) out.snapshot = encode_resend_state(state_);
  std::map<std::string, resend_destination> destinations;
  std::set<std::string> hashed_topics;
  while (can_survey() && destinations.size() < resend_report_entries) {
    survey(resend_preview_records, [&](const protocol::record_view& record, const std::string& topic) {
      auto& destination = destinations.try_emplace(topic, resend_destination{topic}).first->second;
      if (record.key && !original_partition_in(topic, request_.search.topic, state_.ranges.front().partition, record))
        hashed_topics.insert(topic);
      ++destination.records;
      destination.bytes += static_cast<std::int64_t>(record.size_bytes);
      return true;
    });
  }
  std::vector<std::string> names;
  for (const auto& entry : destinations) names.push_back(entry.first);
  need(client_.refresh_metadata(names));
  for (auto& [name, destination] : destinations) {
    const auto* topic = client_.metadata().topic(name);
    const auto code = topic != nullptr ? topic->error : protocol::error_code::unknown_topic_or_partition;
    if (code != protocol::error_code::none) destination.problem = std::string(name_of(code));
    if (destination.problem) hashed_topics.erase(name);
    out.destinations.push_back(std::move(destination));
  }
  for (const auto& name : hashed_topics) add_notice(check_key_hash(client_, name, memory_).warning);
  report_gaps(out);
  out.skipped = std::move(skipped_);
  if (!state_.ranges.empty()) out.next_token = encode_resend_state(state_);
  out.total_offsets = state_.total_offsets;
  out.remaining_offsets = state_.remaining_offsets();
  return out;
}

resend_copies resend_call::copy_batch() {
  resend_copies copies;
  const auto partition = state_.batch.partition;
  const auto& topics = state_.writes->topics;
  const timestamp_ms now{wall_clock_ms()};
  std::size_t bytes = 0;
  const auto miss = [&](offset at, const std::string& why) { add_unsent(copies.missing, {partition, at, at, why}); };
  const auto visit = [&](const protocol::record_view& record, const record_origin& origin) {
    const auto topic = resend_topic_of(request_, &*state_.writes, record, origin);
    if (!topic) {
      miss(record.offset, topic.error().text);
      return true;
    }
    memory_.hold(record_memory::results, bytes += resend_copy_bytes(record));
    const auto index = std::ranges::find(topics, *topic, &topic_write_state::name) - topics.begin();
    auto& added = copies.records.emplace_back();
    added.topic = static_cast<std::size_t>(index);
    added.partition = original_partition_in(*topic, request_.search.topic, partition, record);
    added.position = static_cast<std::uint64_t>(record.offset.value());
    added.content = copies.copy(record, request_.removes_dead_letter_headers);
    added.content.timestamp = now;
    added.codec = origin.codec;
    copies.offsets.push_back(record.offset);
    if (is_original_topic(*topic, record)) copies.to_original_topic.insert(record.offset);
    return true;
  };
  load_record_topic(client_, request_.search.topic);
  read_offsets(client_, wanted(partition, state_.batch.offsets), memory_, {visit, miss});
  release_memory();
  return copies;
}

void resend_call::write_batch(resend_copies copies, bool commits_progress, resend_progress& out) {
  auto& batch = state_.batch;
  // Without the missing records, the others would get the sequence numbers of records that may have been written.
  write_result result{.next = *state_.writes,
                      .uncertain =
                          "Records of this step were deleted from the source or cannot be read. If the token "
                          "was used before, the step's records may already have been written."};
  if (copies.missing.empty()) result = write_step(client_, *state_.writes, copies.records, memory_);
  if (result.uncertain && !request_.accepts_duplicates) {
    out.uncertain = *result.uncertain + " The step covers offsets " + std::to_string(batch.offsets.front().value()) +
                    " to " + std::to_string(batch.offsets.back().value()) + " of " +
                    record_partition_name(request_.search.topic, batch.partition) + '.';
    return;
  }
  // The caller must save the new producer ID before it is used, so this call writes nothing more.
  state_.writes = result.uncertain ? renew_writes(client_, std::move(result.next)) : std::move(result.next);
  if (!copies.missing.empty()) {
    for (auto& topic : state_.writes->topics) topic.partitions.clear();
    note_unsent(batch.partition, copies.missing.front().first);
    skipped_ = std::move(copies.missing);
    batch.offsets = copies.offsets;
    std::erase_if(batch.rejected, [&](offset at) { return std::ranges::count(batch.offsets, at) == 0; });
  }
  std::ranges::sort(result.rejected, {}, &rejected_record::index);
  for (auto& [index, reason] : result.rejected) {
    const offset at = copies.offsets[index];
    add_unsent(out.rejected, {batch.partition, at, at, std::move(reason)});
    if (std::ranges::count(batch.rejected, at) == 0) batch.rejected.push_back(at);
  }
  if (!out.rejected.empty()) note_unsent(batch.partition, out.rejected.front().first);
  if (result.is_complete && commits_progress) add_notice(commit_resent_offsets(client_, request_, state_));
  state_.resent_records += static_cast<std::int64_t>(result.written);
  out.wait_ms = static_cast<std::int64_t>(result.written) * 1000 / request_.records_per_second;
  if (result.is_complete || batch.offsets.empty()) batch = {};
}

// The token fixes the hashes, so that a repeated step chooses the same partitions.
void resend_call::begin_writing() {
  const auto& confirmed = request_.confirmed_topics;
  state_.writes = begin_writes(client_, request_.destination ? std::vector{*request_.destination} : confirmed);
  state_.step_records = std::min(request_.records_per_second, resend_step_records_max);
  for (auto& topic : state_.writes->topics) {
    auto check = check_key_hash(client_, topic.name, memory_);
    topic.hash = check.hash;
    // A preview has already reported the warnings that concern its records.
    if (request_.snapshot.empty()) add_notice(std::move(check.warning));
  }
  if (!request_.skips_resent) return;
  // After this commit, a missing lease shows that another program has replaced the offset.
  if (!leases_.fetch()) leases_.commit({state_.writes->producer});
  if (!request_.snapshot.empty()) add_notice(exclude_resent_offsets(client_, request_, state_.ranges));
}

resend_overlap resend_call::overlap_of(const resend_copies& copies) {
  resend_history latest(client_, request_);
  std::size_t count = 0;
  for (std::size_t i = 0; i < copies.offsets.size(); ++i) {
    const resend_position record{state_.batch.partition, copies.offsets[i]};
    const auto& topic = state_.writes->topics[copies.records[i].topic].name;
    if (latest.is_in_own_group(record) ||
        (copies.to_original_topic.contains(record.at) && latest.is_in_other_group(record, topic)))
      ++count;
  }
  if (count == 0) return resend_overlap::none;
  return count == copies.offsets.size() ? resend_overlap::all : resend_overlap::some;
}

// Acquires the lease if necessary. If the result is `write` or `retry`, the lease records the step.
resend_step_action resend_call::claim_step(const resend_copies& copies, resend_progress& out) {
  using enum resend_step_action;
  const auto own = state_.writes->producer;
  const resend_position end{state_.batch.partition, state_.batch.offsets.back() + 1};
  for (bool has_acquired = false;;) {
    const auto before = leases_.fetch();
    const auto overlap = overlap_of(copies);
    // Every step changes the lease, so an unchanged lease shows that the overlap is still current.
    const auto stored = leases_.fetch();
    const auto now_ms = wall_clock_ms();
    if (stored != before) return wait;
    const auto action = decide_resend_step(stored, {own, end, overlap, request_.accepts_duplicates}, now_ms);
    if (action == write || action == retry)
      leases_.commit({own, now_ms + resend_writing_lease_ms, end, /*is_writing=*/true});
    if (action == stop_abandoned) out.uncertain = abandoned_step_reason(request_.search.topic, stored->step_end);
    if (action == stop_unleased) out.uncertain = unleased_step_reason;
    if (action != acquire) return action;
    if (std::exchange(has_acquired, true)) return wait;
    resend_lease lease{own, now_ms + resend_idle_lease_ms};
    if (stored && stored->holder == own) lease.step_end = stored->step_end;
    leases_.acquire(lease);
  }
}

// The new plan gets a new producer ID, because an earlier attempt can have used the old one's sequence numbers.
void resend_call::replan() {
  state_.discard_batch();
  add_notice(exclude_resent_offsets(client_, request_, state_.ranges));
  for (auto& topic : state_.writes->topics) topic.partitions.clear();
  state_.writes = renew_writes(client_, *state_.writes);
}

void resend_call::write_claimed_step(resend_copies copies, resend_step_action action, resend_progress& out) {
  const auto holder = state_.writes->producer;
  const resend_position start{state_.batch.partition, state_.batch.offsets.front()};
  const bool is_recorded = action != resend_step_action::repeat;
  const bool has_one_topic = std::ranges::all_of(
      copies.records, [&](const step_record& record) { return record.topic == copies.records.front().topic; });
  const auto done = attempt([&] { write_batch(std::move(copies), is_recorded, out); });
  if (!done) {
    // The step has provably written nothing, so the next resend need not stop at it.
    if (action == resend_step_action::write && has_one_topic &&
        done.error().code == protocol::error_code::topic_authorization_failed)
      leases_.cancel_step(holder, start);
    throw failure(done.error());
  }
  if (is_recorded && state_.batch.offsets.empty())
    leases_.complete_step(holder, wall_clock_ms() + resend_idle_lease_ms);
}

void resend_call::write_exclusively(resend_copies copies, resend_progress& out) {
  const auto holder = state_.writes->producer;
  // With missing records, write_batch writes nothing.
  const auto action = copies.missing.empty() ? claim_step(copies, out) : resend_step_action::repeat;
  if (action == resend_step_action::wait) {
    out.wait_ms = resend_lease_wait_ms;
    add_notice("Another resend of this topic started first, so this one waits for it.");
  } else if (action == resend_step_action::replan) {
    replan();
  } else if (!out.uncertain) {
    write_claimed_step(std::move(copies), action, out);
  }
  // The old producer has no unfinished step, or the caller has accepted its duplicates.
  if (state_.writes->producer != holder) leases_.complete_step(holder, 0);
}

void resend_call::write_and_plan(resend_progress& out) {
  if (state_.batch.is_closed) {
    if (request_.skips_resent) {
      write_exclusively(copy_batch(), out);
    } else {
      write_batch(copy_batch(), /*commits_progress=*/true, out);
    }
    memory_.shrink(record_memory::results, 0);
  }
  while (can_survey()) {
    const auto partition = state_.ranges.front().partition;
    survey(static_cast<std::size_t>(state_.step_records) - state_.batch.offsets.size(),
           [&](const protocol::record_view& record, const std::string&) {
             const auto bytes = static_cast<std::int64_t>(resend_copy_bytes(record));
             return state_.batch.add({partition, record.offset}, bytes, state_.step_records);
           });
  }
  if (request_.skips_resent && state_.remaining_offsets() == 0) leases_.release(state_.writes->producer);
}

resend_progress resend_call::step() {
  if (request_.records_per_second < 1) throw usage("The rate limit must be at least 1 record per second");
  resend_progress out;
  const bool is_first = request_.token.empty();
  load_state(is_first ? request_.snapshot : request_.token);
  if (is_first == state_.writes.has_value() || (is_first && !state_.batch.offsets.empty()))
    throw usage("Invalid token: pass a preview's snapshot as the snapshot, and a resend's token as the token");
  // The preview of a finished queue has no topics to confirm.
  if (is_first && (!state_.ranges.empty() || request_.destination)) begin_writing();
  if (state_.remaining_offsets() != 0) write_and_plan(out);
  report_gaps(out);
  out.skipped = std::move(skipped_);
  out.resent_records = state_.resent_records;
  out.total_offsets = state_.total_offsets;
  out.remaining_offsets = state_.remaining_offsets();
  if (out.remaining_offsets != 0) out.next_token = encode_resend_state(state_);
  return out;
}

}  // namespace

resend_preview preview_resend(net::client& client, const resend_request& request, record_memory& memory) {
  return resend_call(client, request, memory).preview();
}

resend_progress resend_step(net::client& client, const resend_request& request, record_memory& memory) {
  return resend_call(client, request, memory).step();
}

void pause_resend(net::client& client, const resend_request& request) {
  if (!request.skips_resent || request.token.empty()) return;
  if (const auto writes = decode_resend_state(request.token).writes)
    resend_lease_store(client, request).release(writes->producer);
}

}  // namespace jackdaw::admin
