#include "offset_reader.hpp"

#include "batch_search.hpp"
#include "jackdaw/admin/offsets.hpp"
#include "record_requests.hpp"

namespace jackdaw::admin {
namespace {

class offset_reader {
 public:
  offset_reader(net::client& client, const wanted_offsets& wanted, record_memory& memory, const offset_visitor& visitor)
      : client_(client), wanted_(wanted), memory_(memory), visitor_(visitor), rest_(wanted.offsets), reader_(memory) {}

  void run();

 private:
  static constexpr std::int64_t sparse_window_bytes = 16 << 10;
  static constexpr std::int64_t dense_window_bytes = 512 << 10;
  static constexpr std::int64_t dense_offset_gap = 1000;
  static constexpr int throttled_fetches_max = 100;

  const net::topic_metadata& topic() const;
  bool finds_new_leader(const partition_outcome& outcome);
  failure unavailable(const partition_outcome& outcome) const;
  void pass_before(offset end, const std::string& reason = "there is no record at this offset, or it was deleted");
  void pass_out_of_range();
  void consume(const fetch_window& window, const fetched_window& got);
  void read_batch(const protocol::batch_view& batch, bool is_visible);

  net::client& client_;
  const wanted_offsets& wanted_;
  record_memory& memory_;
  const offset_visitor& visitor_;
  std::span<const offset> rest_;
  bounded_batch_reader reader_;
  std::int64_t batch_bytes_ = 0;
  bool has_refreshed_metadata_ = false;
};

// Looked up for each request, because the visitor can refresh the client's metadata.
const net::topic_metadata& offset_reader::topic() const {
  const auto& found = *loaded_topic(client_, wanted_.topic);
  if (found.id == wanted_.topic_id) return found;
  throw failure(failure_kind::already_exists,
                "Topic '" + wanted_.topic + "' was recreated, or the token belongs to another topic. Start again.");
}

// The cached metadata can be stale. One refresh is enough for that, and a later failure is reported.
bool offset_reader::finds_new_leader(const partition_outcome& outcome) {
  if (!is_retriable(outcome.error) || std::exchange(has_refreshed_metadata_, true)) return false;
  return record_leader(load_record_topic(client_, wanted_.topic), wanted_.partition) != outcome.leader;
}

failure offset_reader::unavailable(const partition_outcome& outcome) const {
  const auto what = "Cannot read " + record_partition_name(wanted_.topic, wanted_.partition);
  if (outcome.error == protocol::error_code::none)
    return {failure_kind::unreachable, what + ": the leader returned no records"};
  auto why = refused(what, outcome.error, outcome.cause);
  if (is_retriable(outcome.error)) why.status = failure_kind::unreachable;
  return why;
}

void offset_reader::pass_before(offset end, const std::string& reason) {
  for (; !rest_.empty() && rest_.front() < end; rest_ = rest_.subspan(1)) visitor_.missing(rest_.front(), reason);
}

void offset_reader::pass_out_of_range() {
  const auto start = list_record_offsets(client_, topic(), {wanted_.partition}, earliest_offset, false).front();
  if (start.error != protocol::error_code::none) throw unavailable(start);
  pass_before(rest_.front() < start.at ? start.at : offset{INT64_MAX});
}

void offset_reader::read_batch(const protocol::batch_view& batch, bool is_visible) {
  pass_before(batch.base_offset());
  if (rest_.empty() || rest_.front() >= batch.next_offset()) return;
  if (batch.is_control()) return pass_before(batch.next_offset(), "the offset has a transaction marker");
  record_origin origin{batch.compressed_by().value_or(protocol::codec::none)};
  if (!is_visible) origin.transaction = record_transaction::aborted;
  offset_span span{rest_.front(), batch.next_offset()};
  const auto read = reader_.read(batch, span, [&](const protocol::record_view& record) {
    pass_before(record.offset);
    if (!rest_.empty() && rest_.front() == record.offset)
      rest_ = rest_.subspan(visitor_.found(record, origin) ? 1 : rest_.size());
    return !rest_.empty();
  });
  if (!read) pass_before(batch.next_offset(), read.error().detail);
  pass_before(batch.next_offset());
}

void offset_reader::consume(const fetch_window& window, const fetched_window& got) {
  if (got.error == protocol::error_code::offset_out_of_range) return pass_out_of_range();
  if (finds_new_leader(got)) return;
  if (got.error != protocol::error_code::none || got.data == nullptr) throw unavailable(got);
  if (got.end <= window.from) {
    const auto end = confirm_log_end(client_, topic(), wanted_.partition, window.from, !wanted_.allows_uncommitted);
    if (end.error != protocol::error_code::none) throw unavailable(end);
    pass_before(got.data->high_watermark, "the record is in or after an open transaction");
    return pass_before(offset{INT64_MAX});
  }
  batch_bytes_ = got.largest_batch_bytes;
  if (got.is_truncated) {
    if (batch_bytes_ <= window.bytes) throw unavailable(got);
    if (memory_.try_hold(record_memory::fetching, fetch_memory(batch_bytes_))) return;
    return pass_before(got.end, oversized_batch_reason(std::exchange(batch_bytes_, 0)));
  }
  // `got.batches` lacks the aborted batches, whose records are reported too.
  auto visible = got.batches.begin();
  protocol::batch_iterator batches(got.data->records->bytes());
  for (auto next = batches.next(); next && *next && (*next)->magic() == protocol::batch_magic; next = batches.next()) {
    const bool is_visible = visible != got.batches.end() && visible->base_offset() == (*next)->base_offset();
    if (is_visible) ++visible;
    read_batch(**next, is_visible);
  }
}

void offset_reader::run() {
  for (int throttled = 0; !rest_.empty();) {
    const bool is_dense = rest_.size() > 1 && rest_[1] - rest_[0] < dense_offset_gap;
    const fetch_window window{wanted_.partition, rest_.front(),
                              std::max(batch_bytes_, is_dense ? dense_window_bytes : sparse_window_bytes)};
    memory_.hold(record_memory::fetching, fetch_memory(window.bytes));
    const auto fetched = fetch_windows(client_, topic(), {window}, !wanted_.allows_uncommitted);
    memory_.shrink(record_memory::fetching, static_cast<std::size_t>(window.bytes));
    if (!fetched.windows.front().is_throttled) {
      consume(window, fetched.windows.front());
    } else if (++throttled == throttled_fetches_max) {
      throw unavailable({protocol::error_code::throttling_quota_exceeded});
    } else {
      client_.poll(retry_pause);
    }
  }
}

}  // namespace

void read_offsets(net::client& client, const wanted_offsets& wanted, record_memory& memory,
                  const offset_visitor& visitor) {
  offset_reader(client, wanted, memory, visitor).run();
}

}  // namespace jackdaw::admin
