#include "page_builder.hpp"

#include "record_columns.hpp"

namespace jackdaw::admin {

page_builder::page_builder(const scan_request& request, const scan_cursor& cursor, record_formatter& formatter,
                           record_memory& memory, scan_page& page, rendered_page* rendered)
    : request_(request),
      is_forward_(cursor.is_forward()),
      formatter_(formatter),
      memory_(memory),
      page_(page),
      rendered_(rendered),
      limit_(request.limit),
      matcher_(request, cursor.now_ms.value_or(0), formatter, page),
      reader_(memory) {
  if (request.columns.size() > record_columns_max)
    throw usage("Too many columns: a search can have at most " + std::to_string(record_columns_max));
}

bool page_builder::admits(scan_rank rank) const noexcept {
  return entries_.size() < limit_ || (!entries_.empty() && rank < entries_.rbegin()->first);
}

bool page_builder::wants(const scan_lane& lane) const noexcept {
  return lane.low < lane.high && !lane.is_closed && !lane.unavailable && admits(std::max(lane.rank, lane.last_result));
}

void page_builder::pass(scan_lane& lane, offset_span span) {
  if (lane.is_closed) return;
  has_progress_ = true;
  (is_forward_ ? lane.low : lane.high) = std::clamp(is_forward_ ? span.end : span.first, lane.low, lane.high);
}

void page_builder::close_at(scan_lane& lane, offset_span span, scan_rank rank) const {
  (is_forward_ ? lane.low : lane.high) = is_forward_ ? span.first : span.end;
  lane.high = std::max(lane.low, lane.high);  // the log may have been truncated meanwhile
  lane.rank = rank;
  lane.is_closed = true;
}

void page_builder::evict_worst() {
  const auto worst = std::prev(entries_.end());
  close_at(*worst->second.lane, worst->second.span, worst->first);
  if (const auto* row = std::get_if<rendered_row>(&worst->second.content))
    rendered_bytes_ -= row->text.size() + row->warning.size();
  entries_.erase(worst);
}

// Never evicts an entry of the same lane, because those do not rank higher.
page_builder::entry* page_builder::add(scan_lane& lane, offset_span span, scan_rank rank) {
  if (lane.is_closed) return nullptr;
  lane.last_result = std::max(lane.last_result, rank);
  if (!admits(lane.last_result)) {
    close_at(lane, span, rank);
    return nullptr;
  }
  if (entries_.size() == limit_) evict_worst();
  pass(lane, span);
  return &entries_.emplace(lane.last_result, entry{&lane, span})->second;
}

void page_builder::skip(scan_lane& lane, offset_span span, std::string reason) {
  const offset_span within{std::max(span.first, lane.low), std::min(span.end, lane.high)};
  if (within.first >= within.end) return pass(lane, span);
  if (auto* added = add(lane, within, unknown_rank))
    added->content = skipped_records{lane.id, within.first, within.end - 1, std::move(reason)};
}

bool page_builder::scan(scan_lane& lane, std::vector<protocol::batch_view>& batches, offset_span covered,
                        clock::time_point until) {
  if (!is_forward_) std::reverse(batches.begin(), batches.end());
  for (const auto& batch : batches) {
    while (std::max(lane.low, batch.base_offset()) < std::min(lane.high, batch.next_offset())) {
      if (lane.is_closed) return true;
      if (!is_forward_ && lane.high <= lane.log_start) return true;
      const auto now = clock::now();
      if (has_progress_ && now >= until) return false;
      if (!scan_slice(lane, batch, now + std::chrono::milliseconds(500))) return false;
    }
  }
  pass(lane, {std::max(covered.first, lane.log_start), covered.end});
  return true;
}

// Decoding all records of one batch can take minutes. A slice that runs out of time is retried with fewer offsets.
bool page_builder::scan_slice(scan_lane& lane, const protocol::batch_view& batch, clock::time_point until) {
  const offset_span whole{std::max({lane.low, lane.log_start, batch.base_offset()}),
                          std::min(lane.high, batch.next_offset())};
  const auto count = std::min(whole.end - whole.first, slice_offsets_);
  const auto slice =
      is_forward_ ? offset_span{whole.first, whole.first + count} : offset_span{whole.end - count, whole.end};
  offset_span unread = slice;
  const auto read = find_hits(lane.id, batch, unread, until);
  if (!read && read.error().code == errc::timed_out) {
    slice_offsets_ = std::max<std::int64_t>(std::min(unread.first - slice.first, count / 2) / 2, 1);
    return true;
  }
  // The next step starts without reservations, and may be able to read the batch.
  if (!read && memory_.is_exhausted() && has_progress_) return false;
  lane.rank = rank_of(batch.max_timestamp());
  if (is_forward_) add_hits(lane, batch);
  if (!read) skip(lane, {unread.first, whole.end}, read.error().detail);
  if (!is_forward_) add_hits(lane, batch);
  pass(lane, slice);
  return true;
}

// Keeps one more hit than the page can take, so that the lane closes before any hit that was dropped.
result<void> page_builder::find_hits(partition_id partition, const protocol::batch_view& batch, offset_span& unread,
                                     clock::time_point until) {
  hits_.clear();
  bool is_late = false;
  const auto visit = [&](const protocol::record_view& record) {
    ++page_.scanned_records;
    page_.scanned_bytes += static_cast<std::int64_t>(record.size_bytes);
    if (matcher_.matches(partition, record)) {
      hits_.insert(is_forward_ ? hits_.end() : hits_.begin(), {record.offset, record.timestamp});
      if (hits_.size() > limit_ + 1) hits_.pop_back();
      if (is_forward_ && hits_.size() > limit_) return false;
    }
    is_late = matcher_.may_be_slow() && unread.first < unread.end && clock::now() >= until;
    return !is_late;
  };
  auto read = reader_.read(batch, unread, std::ref(visit));
  if (is_late) return fail(errc::timed_out, {});
  return read;
}

// Reads the batch again, so that only records on the page are formatted.
void page_builder::add_hits(scan_lane& lane, const protocol::batch_view& batch) {
  std::map<offset, entry*> added;
  for (const auto& found : hits_) {
    auto* one = add(lane, {found.at, found.at + 1}, rank_of(found.timestamp));
    if (one == nullptr) break;
    added.emplace(found.at, one);
  }
  if (added.empty()) return;
  if (rendered_ != nullptr) return render_hits(lane, batch, added);
  constexpr std::size_t overhead_bytes = 2048;
  const auto column_bytes = column_bytes_max(request_);
  const auto columns_bytes = request_.columns.size() * (column_bytes + sizeof(std::optional<std::string>));
  memory_.hold(record_memory::results,
               entries_.size() * (3 * request_.formats.text_bytes_max + columns_bytes + overhead_bytes));
  offset_span span{added.begin()->first, added.rbegin()->first + 1};
  need(reader_.read(batch, span, [&](const protocol::record_view& record) {
    const auto at = added.find(record.offset);
    if (at == added.end()) return true;
    auto formatted = formatter_.format(lane.id, record);
    formatted.columns = extract_columns(formatter_, lane.id, record, request_.columns, column_bytes);
    at->second->content = std::move(formatted);
    return true;
  }));
}

// A row's size is known only after it is rendered, so the page evicts its worst entries until the rows fit.
void page_builder::render_hits(scan_lane& lane, const protocol::batch_view& batch, std::map<offset, entry*>& added) {
  constexpr std::size_t entry_bytes = sizeof(entry) + 256;  // with its map nodes and its place on the page
  const auto entries_bytes = entries_.size() * entry_bytes;
  memory_.hold(record_memory::results, entries_bytes + 2 * rendered_->bytes_max);
  offset_span span{added.begin()->first, added.rbegin()->first + 1};
  need(reader_.read(batch, span, [&](const protocol::record_view& record) {
    const auto at = added.find(record.offset);
    if (at == added.end()) return true;
    auto& content = at->second->content;
    added.erase(at);
    if (auto row = rendered_->render(formatter_, lane.id, record)) {
      rendered_bytes_ += row->text.size() + row->warning.size();
      content = std::move(*row);
    } else {
      content = skipped_records{lane.id, record.offset, record.offset, row.error().detail};
    }
    while (rendered_bytes_ > rendered_->bytes_max && entries_.size() > 1) {
      const auto& worst = entries_.rbegin()->second;
      if (worst.lane == &lane) added.erase(worst.span.first);
      evict_worst();
      limit_ = entries_.size();
    }
    // The caller joins the rows, which copies them.
    memory_.hold(record_memory::results, entries_bytes + 2 * rendered_bytes_);
    return !added.empty();
  }));
}

void page_builder::finish() {
  for (auto& [rank, one] : entries_) {
    if (auto* record = std::get_if<formatted_record>(&one.content)) page_.records.push_back(std::move(*record));
    if (auto* row = std::get_if<rendered_row>(&one.content)) rendered_->rows.push_back(std::move(*row));
    if (auto* skipped = std::get_if<skipped_records>(&one.content)) page_.skipped.push_back(std::move(*skipped));
  }
}

}  // namespace jackdaw::admin
