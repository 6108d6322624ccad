// How a producer's transactions end.
#include "transactor.hpp"

#include <algorithm>

namespace jackdaw::sim {

using protocol::error_code;

void transactor::check_reason(error_code code) {
  const bool is_young = world_.time().now() - began_ < duration(options_.range("timeout").low) / 2;
  if (!is_young || world_.time().now() < shared_until_) return;
  // As in Kafka: a replica that is added after DeleteRecords may have a producer's marker but none of its records, and
  // then expects sequence 0.
  const auto deletes_records = [this](const scenario_line& line) {
    return line.kind == "delete_records" && world_.applies_here(line);
  };
  if (code == error_code::out_of_order_sequence_number && std::ranges::any_of(world_.scenario().lines, deletes_records))
    return;
  world_.violated("transactions aren't ended without a reason",
                  fmt::format("{} in transaction {} heard {}", who_.id, transaction_, protocol::name_of(code)));
}

void transactor::failed(error_code code, next_function again) {
  if (!ends_transaction(code) && ++attempts_ < 100) return later(again);
  if (ends_transaction(code)) check_reason(code);
  is_ending_ = true;
  if (code == error_code::producer_fenced || code == error_code::invalid_producer_epoch ||
      code == error_code::invalid_producer_id_mapping) {
    ended(transaction_fate::aborted);  // nobody else ends it otherwise
    return begin_anew();
  }
  abort();
}

void transactor::abort() {
  has_given_up_ = true;
  commits_ = false;
  end();
}

void transactor::end() {
  attempts_ = 0;
  send_end();
}

void transactor::send_end() {
  ask<protocol::end_txn_response>(
      view_.any_broker(), how_.end, who_.to_end(commits_), [this](const protocol::end_txn_response* r) {
        const auto code = r == nullptr ? error_code::network_exception : r->error_code;
        tell(commits_ ? "commit" : "abort", code);
        // Where transactions share an epoch, a late EndTxn ends the next transaction, as in Kafka (KIP-890).
        if (r == nullptr && how_.tells_partitions) shared_until_ = world_.time().now() + late_questions_max;
        if (code == error_code::none) return end_known(*r);
        if (!is_final(code)) {
          ++attempts_;
          return later(&transactor::send_end);
        }
        check_reason(code);
        // The first question may have been heard, and its answer lost.
        ended(commits_ && attempts_ > 0 ? transaction_fate::unknown : transaction_fate::aborted);
        begin_anew();
      });
}

void transactor::end_known(const protocol::end_txn_response& r) {
  ended(commits_ ? transaction_fate::committed : transaction_fate::aborted);
  if (is_last_ && commits_) is_shown_ = true;
  if (r.producer_id.value() >= 0) is_now(r.producer_id, r.producer_epoch);
  // Where the epoch stays nobody knows which sequence comes next.
  has_given_up_&& how_.tells_partitions ? begin_anew() : begin_later();
}

void transactor::fetch_offset() {
  const auto asked = who_.to_fetch(world_.topic_of(0).name);
  ask<protocol::offset_fetch_response>(view_.any_broker(), 7, asked, [this](const protocol::offset_fetch_response* r) {
    const auto committed = committed_in(r);
    if (!committed) return later(&transactor::fetch_offset);
    world_.facts().add(transactional_offset_fetched{group_, transaction_, *committed});
    is_over_ ? void(is_fetched_ = true) : begin();
  });
}

}  // namespace jackdaw::sim
