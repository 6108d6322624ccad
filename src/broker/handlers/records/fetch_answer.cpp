// The end of a fetch: cuts what was read to the allowed size, charges the client's quota and answers.
#include <algorithm>
#include <utility>

#include "context/node_pools.hpp"
#include "entry/kafkajs.hpp"
#include "fetch_operation.hpp"
#include "handlers/handlers.hpp"
#include "handlers/leader_hints.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/log/aborted_order.hpp"
#include "jackdaw/log/empty_batches.hpp"

namespace jackdaw::broker {

using protocol::error_code;

namespace {

// Lists a consumer as a reader of topics that have no new records. Once per window, because it visits every partition.
void count_fetched_topics(request& r, fetch_session& session) {
  const auto now = r.home().now.steady;
  if (now < session.next_usage_report) return;
  for (const auto& e : session.entries()) {
    if (e.of == nullptr || e.high_watermark_sent == no_offset) continue;
    r.count_topic({.topic = e.target.topic_id});
    session.next_usage_report = now + usage_table::window;
  }
}

}  // namespace

void fetch_operation::answer_error(error_code code) {
  answer_.error_code = code;
  r_->respond(answer_);
  finish_fetch();
}

// Whether the row would say what the client doesn't know.
bool fetch_operation::is_news(const read_item& item, const fetch_session::entry& sent) {
  return item.records.size != 0 || item.error != error_code::none || item.diverging_end_offset.value() >= 0 ||
         item.preferred_replica.value() >= 0 || item.high_watermark != sent.high_watermark_sent ||
         item.log_start_offset != sent.log_start_sent;
}

bool fetch_operation::sends_removal_mark(const read_item& item) const {
  const bool is_below = item.target.fetch_offset < item.removals.end;
  // A lower mark confirms that the gaps held no tombstone or marker. A mark without an ID confirms nothing.
  const bool confirms = item.removals.id != 0 && item.records.size != 0;
  if (is_replica()) return is_below || (confirms && item.target.fetch_offset < item.high_watermark);
  if (!is_consumer()) return is_below || confirms;  // for the repair of another replica
  if (!is_jackdaw_client()) return false;
  // A mirror's mark omits the removals of its own source.
  return is_below || (confirms && r_->home().image->find_mirror(item.target.topic_id) == nullptr);
}

// The partition as the client last saw it.
protocol::fetch_response::partition_data& fetch_operation::add_row(const fetch_session::entry& e) {
  if (std::exchange(last_topic_, e.of) != e.of) {
    auto& topic = answer_.responses.emplace_back();
    topic.topic = e.of->name;
    topic.topic_id = e.target.topic_id;
    // Only if this is the session's one topic, because a client chooses how topics alternate.
    if (e.of->entries.size() == session_->size()) topic.partitions.reserve(std::max(order_.size(), items_.size()));
  }
  auto& row = answer_.responses.back().partitions.emplace_back();
  row.partition_index = e.target.partition;
  row.high_watermark = e.high_watermark_sent;
  row.last_stable_offset = e.last_stable_sent;
  row.log_start_offset = e.log_start_sent;
  row.preferred_read_replica = -1;
  row.records = protocol::records_view::external(0);
  if (terms_.read_committed) {
    row.aborted_transactions.emplace();
  } else {
    row.aborted_transactions.reset();
  }
  return row;
}

void fetch_operation::add_row(const fetch_session::entry& e, read_item& item) {
  auto& row = add_row(e);
  row.error_code = item.error;
  row.high_watermark = item.high_watermark;
  row.diverging_epoch.epoch = item.diverging_epoch;
  row.diverging_epoch.end_offset = item.diverging_end_offset;
  row.preferred_read_replica = item.preferred_replica.value();
  if (item.error == error_code::none && sends_removal_mark(item))
    row.unknown_tags.add({protocol::removal_mark_tag, marks_.emplace_front(item.removals.encode())});
  if (item.late_arrival && item.records.size != 0 && (is_replica() || is_jackdaw_client())) {
    const auto& time = arrival_times_.emplace_front(protocol::encode_arrival_time(*item.late_arrival));
    row.unknown_tags.add({protocol::arrival_time_tag, time});
  }
  if (session_->window.was_used)
    protocol::entry_values::append(positions_, item.target.fetch_offset.value(), streams(item));
  if (item.error != error_code::none) row.aborted_transactions.reset();
  if (request_.isolation_level == 1 && item.error == error_code::none) {
    if (item.records.size != 0 && r_->version() == 11 && has_kafkajs_handshake(*r_))
      log::order_by_first_batch(item.aborted, *item.records.file, item.records.position, item.records.size);
    auto& aborted = row.aborted_transactions.emplace();
    for (const auto& a : item.aborted) aborted.push_back({a.id, a.first_offset, {}});
  }
  if (item.error == error_code::topic_authorization_failed) row.aborted_transactions.emplace();  // as Kafka has it
  const auto* from = is_about_leader(item.error) && r_->version() >= 16 ? r_->client() : nullptr;
  if (from != nullptr) {
    name_leader(answer_, row, *r_->home().image, item.target.topic_id, item.target.partition, from->info.listener);
  }
  row.records = protocol::records_view::external(item.records.size);
  if (item.records.size == 0) return;
  if (r_->notes() != nullptr) {
    note_offsets(*r_, item.target.topic_id,
                 {item.target.partition, item.target.fetch_offset, offset{item.records_end.value() - 1}});
  }
  if (!is_replica()) r_->count_topic({.topic = item.target.topic_id, .out = item.records.size});
  // A search in the console is not consumer traffic.
  if (is_consumer() && !r_->is_delegated())
    r_->home().partitions.count_sent(item.target.topic_id, item.records.size,
                                     item.records_end - item.target.fetch_offset);
  slices_.push_back({std::move(item.records.file), item.records.position, item.records.size});
}

// The client's quota limits what is read at once, and what is waited for.
void fetch_operation::limit_by_quota() {
  auto& shard = r_->home();
  if (!shard.quotas.are_set()) return;
  auto* c = r_->quota_client();
  const auto portion = c != nullptr ? shard.quotas.portion_of(*c, r_->client_id(), security::quota_kind::fetch)
                                    : std::optional<double>();
  if (!portion || *portion >= request_.max_bytes) return;
  request_.max_bytes = static_cast<std::int32_t>(std::max(*portion, 1.0));
}

// Makes what was read fit into the answer.
void fetch_operation::trim() {
  std::int64_t left = std::min(request_.max_bytes, r_->home().config().fetch_max_bytes);
  bool first = true;
  for (auto& item : items_) {
    if (item.records.size == 0) continue;
    // Speculative reads may not fit. They are left out whole: a client gives up on a partition whose first batch is
    // torn.
    if (!first && item.records.size > std::min<std::int64_t>(left, item.target.max_bytes)) {
      if (item.is_charged)
        r_->home().pools().leader_replication.charge(-std::int64_t{item.records.size}, r_->home().now.steady);
      item.records = {};
      item.is_watched = false;
      continue;
    }
    if (item.records.size > truncate_at_) {
      item.records.size = truncate_at_;
      item.records_end = item.target.fetch_offset;  // the reader cannot decode a truncated batch
    }
    left -= item.records.size;
    first = false;
  }
  add_empty_batches(first ? std::max<std::int64_t>(left, protocol::batch_header_bytes) : left);
}

// They get only the space that is left: a client that ignores them would otherwise starve its other partitions.
void fetch_operation::add_empty_batches(std::int64_t left) {
  for (auto& item : items_) {
    if (!item.empty_batch_epoch || std::cmp_less(left, protocol::batch_header_bytes)) continue;
    auto slice = log::empty_batch_slice(item.records_end, *item.empty_batch_epoch);
    item.records = {std::move(slice.file), slice.position, slice.size_bytes};
    left -= slice.size_bytes;
  }
}

bool fetch_operation::is_over_quota() {
  auto& shard = r_->home();
  if (!shard.quotas.are_set()) return false;
  double bytes = 0;
  for (const auto& item : items_) bytes += item.records.size;
  if (auto* c = r_->quota_client())
    r_->throttle(shard.quotas.wait_before(*c, r_->client_id(), security::quota_kind::fetch, bytes));
  return r_->wait_for_time() > 0;
}

// The client gets no records until it has waited, and then asks for the same again (KIP-219). A session that would
// begin with this answer doesn't begin.
void fetch_operation::answer_throttled() {
  give_back();
  items_.clear();
  if (!incremental_ && session_->id() != 0) is_session_kept_ = false;
  answer_.session_id = incremental_ ? session_->id() : 0;
  r_->respond(answer_);
  finish_fetch();
}

// Charges the quota for the answer; is_over_quota() has decided before whether the client has to wait.
void fetch_operation::charge_answer() {
  auto& shard = r_->home();
  if (!shard.quotas.are_set()) return;
  auto bytes = static_cast<double>(answer_.encoded_size(r_->version()));
  for (const auto& slice : slices_) bytes += slice.size;
  if (auto* c = r_->quota_client()) shard.quotas.charge(*c, r_->client_id(), security::quota_kind::fetch, bytes);
}

// A response with records reports no store failure, because clients refresh their metadata after each error. The
// console would mistake an empty result for a missing record.
void fetch_operation::report_remote_misses() {
  if (!has_remote_miss_ || available_bytes_ > 0) return;
  if (!is_urgent_) r_->home().partitions.tiering_counters().events.add<metrics::metric::remote_fetch_expirations>();
  for (auto& item : items_) {
    if (item.remote == remote_status::failed || (item.remote == remote_status::pending && r_->is_delegated()))
      item.error = error_code::kafka_storage_error;
  }
}

// An incremental response has only the partitions with news (KIP-227), and a full one has all, in the request's order.
void fetch_operation::add_rows() {
  std::size_t next = 0;
  const auto add_unread_before = [&](std::size_t rank) {
    for (; next < std::min(rank, order_.size()); ++next) {
      const auto* e = session_->find(order_[next]);
      if (e != nullptr && e->high_watermark_sent != no_offset) add_row(*e);
    }
    ++next;
  };
  for (auto& item : items_) {
    auto* e = session_->find(item.slot);
    if (e == nullptr) continue;
    add_unread_before(e->rank);
    const bool is_needed = !incremental_ || is_news(item, *e);
    // Every response has an error until it is gone, and the next one has the partition too.
    e->high_watermark_sent = item.error == error_code::none ? item.high_watermark : no_offset;
    e->last_stable_sent = item.last_stable_offset;
    e->log_start_sent = item.log_start_offset;
    if (item.records.size == 0 && !item.is_watched) session_->set_due(item.slot);
    if (is_needed) add_row(*e, item);
  }
  add_unread_before(order_.size());
}

void fetch_operation::answer() {
  JD_ASSERT(reading_.empty() && !waiting_, id_, reading_.size());
  trim();
  if (is_over_quota()) return answer_throttled();
  report_remote_misses();
  add_rows();
  if (is_consumer()) count_fetched_topics(*r_, *session_);
  // Partitions that gave records are due after the others.
  for (const auto& item : items_) {
    auto* e = item.records.size != 0 ? session_->find(item.slot) : nullptr;
    if (e == nullptr) continue;
    if (streams(item)) fetch_session::move_ahead(*e, item.records_end);
    session_->gave(*e, item.is_watched ? item.records_end : no_offset, terms_.reader.is_replica() && !streams(item));
    session_->records_sent_at = r_->home().now.steady;
    session_->window.sent(item.slot, item.target.fetch_offset, session_->records_sent_at);
  }
  if (const auto& window = session_->window; is_windowed_ || window.is_offered()) {
    window_status_ = protocol::window_status{window.requests - request_number_, window.is_offered()}.encode();
    answer_.unknown_tags.add({protocol::window_status::tag, window_status_});
  }
  if (!positions_.empty()) answer_.unknown_tags.add({protocol::entry_values::tag, positions_});
  items_.clear();
  answer_.session_id = session_->id();
  charge_answer();
  r_->respond(answer_, std::move(slices_));
  finish_fetch();
}

void fetch_operation::finish_fetch() {
  stop_waiting();
  auto& shard = r_->home();
  if (auto* c = shard.find_connection(r_->connection())) std::erase(c->parked_fetches, id_);
  shard.fetches.erase(id_);
}

}  // namespace jackdaw::broker
