// The end of a fetch: cuts what was read to the allowed size, charges the client's quota and answers.
#include <algorithm>

#include "context/node_pools.hpp"
#include "fetch_operation.hpp"
#include "handlers/handlers.hpp"
#include "handlers/leader_hints.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/protocol/software_name.hpp"

namespace jackdaw::broker {

using protocol::error_code;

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

// Whether an incremental answer (KIP-227) leaves out the partition's row.
bool fetch_operation::leave_out(const read_item& item, fetch_session::entry& sent) const {
  const bool changed = is_news(item, sent);
  // An error is told in every answer until it is gone, and then the first row without it, too.
  sent.high_watermark_sent = item.error == error_code::none ? item.high_watermark : offset{-1};
  sent.log_start_sent = item.log_start_offset;
  return incremental_ && !changed;
}

bool fetch_operation::sends_removal_mark(const read_item& item) const {
  const bool is_below = item.target.fetch_offset < item.removals.end;
  // A lower mark confirms that the gaps held no tombstone or marker. A mark without an ID confirms nothing.
  const bool confirms = item.removals.id != 0 && item.records.size != 0;
  if (is_replica()) return is_below || (confirms && item.target.fetch_offset < item.high_watermark);
  if (!is_consumer()) return is_below || confirms;  // for the repair of another replica
  const auto* from = r_->client();
  if (from == nullptr || from->software_name != protocol::own_software_name) return false;
  // A mirror's mark omits the removals of its own source.
  return is_below || (confirms && r_->home().image->find_mirror(item.target.topic_id) == nullptr);
}

void fetch_operation::add_row(read_item& item) {
  const bool by_id = r_->version() >= 13;
  auto& topics = answer_.responses;
  const bool same = !topics.empty() && (by_id ? topics.back().topic_id == item.target.topic_id
                                              : topics.back().topic == item.target.topic_name);
  auto& topic = same ? topics.back() : topics.emplace_back();
  if (!same) {
    topic.topic = item.target.topic_name;
    topic.topic_id = item.target.topic_id;
  }
  auto& row = topic.partitions.emplace_back();
  row.partition_index = item.target.partition;
  row.error_code = item.error;
  row.high_watermark = item.high_watermark;
  row.last_stable_offset = item.last_stable_offset;
  row.log_start_offset = item.log_start_offset;
  row.diverging_epoch.epoch = item.diverging_epoch;
  row.diverging_epoch.end_offset = item.diverging_end_offset;
  row.preferred_read_replica = item.preferred_replica.value();
  if (item.error == error_code::none && sends_removal_mark(item))
    row.unknown_tags.add({protocol::removal_mark_tag, marks_.emplace_front(item.removals.encode())});
  row.aborted_transactions.reset();
  if (request_.isolation_level == 1 && item.error == error_code::none) {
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
  // A search in the console is not consumer traffic.
  if (is_consumer() && !r_->is_delegated())
    r_->home().partitions.count_sent(item.target.topic_id, item.records.size,
                                     item.records_end - item.target.fetch_offset);
  slices_.push_back(std::move(item.records));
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
      continue;
    }
    item.records.size = std::min(item.records.size, truncate_at_);
    left -= item.records.size;
    first = false;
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
  if (session_ && !incremental_) {
    r_->home().sessions.remove(session_->id());
    session_.reset();
  }
  answer_.session_id = session_ ? session_->id() : 0;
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

void fetch_operation::answer() {
  JD_ASSERT(reading_.empty() && !waiting_, id_, reading_.size());
  trim();
  if (is_over_quota()) return answer_throttled();
  report_remote_misses();
  const bool by_replica = is_replica();
  std::vector<fetch_session::slot> gave;  // partitions that gave records are due after the others
  for (auto& item : items_) {
    const bool has_data = item.records.size != 0;
    auto* sent = session_ ? session_->find(item.slot, item.target) : nullptr;
    if (sent == nullptr || !leave_out(item, *sent)) add_row(item);
    if (sent == nullptr) continue;
    if (has_data && by_replica) {
      sent->was_given = true;
      session_->records_sent_at = r_->home().now.steady;
    } else if (has_data) {
      gave.push_back(item.slot);
    } else if (!item.is_watched) {
      session_->set_due(item.slot);
    }
  }
  for (const auto slot : gave) session_->set_due(slot);
  answer_.session_id = session_ ? session_->id() : 0;
  charge_answer();
  r_->respond(answer_, std::move(slices_));
  items_.clear();  // not before: the answer has views of their topics' names
  finish_fetch();
}

void fetch_operation::finish_fetch() {
  stop_waiting();
  auto& shard = r_->home();
  if (auto* c = shard.find_connection(r_->connection())) std::erase(c->parked_fetches, id_);
  shard.fetches.erase(id_);
}

}  // namespace jackdaw::broker
