// A transactional producer's requests, and which of their errors are justified.
#include "transactor.hpp"

#include <algorithm>

namespace jackdaw::sim {

using protocol::error_code;

broker_id transactor::next_coordinator() {
  if (!coordinator_ || options_.count("switches") == 100 || options_.happens("switches", random_))
    coordinator_ = view_.any_broker();
  return *coordinator_;
}

void transactor::init() {
  initialized_at_ = world_.time().now();
  protocol::init_producer_id_request asked;
  asked.transactional_id = who_.id;
  asked.transaction_timeout_ms = static_cast<std::int32_t>(options_.range("timeout").low / 1'000'000);
  if (bumps_epoch_) {
    asked.producer_id = who_.producer_id;
    asked.producer_epoch = who_.epoch;
  }
  ask_coordinator<protocol::init_producer_id_response>(4, asked, [this](const auto* r) {
    const auto code = r == nullptr ? error_code::network_exception : r->error_code;
    tell("init", code);
    if (ends_transaction(code))
      world_.violated("no error ends a client",
                      fmt::format("{} got {} for InitProducerId", who_.id, protocol::name_of(code)));
    if (code != error_code::none) return later(&transactor::init);
    bumps_epoch_ = false;
    world_.facts().add(producer_id_given{r->producer_id.value(), who_.id});
    is_now(r->producer_id, r->producer_epoch);
    if (who_.epoch >= worn_epoch || ++times_worn_ > 5) return begin_later();
    use_up_epochs(world_, who_, producer_epoch{static_cast<std::int16_t>(worn_epoch.value() + random_.below(7))});
    later(&transactor::init);
  });
}

void transactor::send(const std::map<log_number, sent_batch*>& together) {
  struct sent_records {
    log_number log;
    numbered_batch records;
    std::int32_t sequence;
  };
  std::vector<sent_records> sent;
  protocol::produce_request asked;
  for (const auto& [log, b] : together) {
    b->is_in_flight = true;
    sent.push_back({log, {b->first, b->count}, protocol::batch_view(b->bytes).base_sequence()});
    add_to(asked, to_request(log, b->bytes));
  }
  const auto answered = [this, sent, t = transaction_](const std::vector<produce_result>& results) {
    for (std::size_t i = 0; i < sent.size() && t == transaction_ && !is_ending_; ++i) {
      const auto& [log, records, sequence] = sent[i];
      const auto& [code, base] = results.at(i);
      if (code == error_code::none) {
        auto& last = last_acknowledged_[log];
        last = std::max(last, base + (records.count - 1));
      }
      take_answer(log, records.first, sequence, code);
    }
  };
  const auto& at = view_.of(sent[0].log);
  if (at.leader.value() < 0) {
    world_.time().after(std::chrono::milliseconds(1), [answered, this, count = sent.size(), round = round_] {
      if (round == round_) answered(std::vector(count, produce_result{error_code::leader_not_available}));
    });
    return;
  }
  ask<protocol::produce_response>(
      at.leader, how_.produce, asked,
      [answered, count = sent.size()](const protocol::produce_response* r) { answered(results_in(r, count)); });
}

void transactor::take_answer(log_number log, std::uint64_t first, std::int32_t sequence, error_code code) {
  const auto effect = lanes_.take(log, first, code);
  if (effect == transact_lanes::effect::none) return;
  tell(fmt::format("write to log {}", log), code);
  if (effect == transact_lanes::effect::ends && code == error_code::out_of_order_sequence_number) {
    const auto last = last_acknowledged_.find(log);
    world_.facts().add(sequence_rejected{log, last == last_acknowledged_.end() ? no_offset : last->second, true});
  }
  if (code == error_code::unknown_producer_id && sequence < purged_until_[log]) {
    world_.struck("transact: reused sequence rejected");
    is_ending_ = true;
    return abort();
  }
  if (effect == transact_lanes::effect::ends) return failed(code, nullptr);
  if (effect == transact_lanes::effect::sends_again) {
    if (should_purge()) return purge_and_abort();
    send_again(log);
  }
  go_on();
}

// Before it aborts, librdkafka waits for its requests in flight. Without `purges`, no random number is drawn, because
// tests depend on the outcomes of fixed seeds.
bool transactor::should_purge() {
  return options_.count("purges") > 0 && !is_last_ && batches_left_ == 0 && !lanes_.has_batch_in_flight() &&
         options_.happens("purges", random_);
}

// Like librdkafka, discards the batches that wait for a retry and keeps the epoch, although the log may have them.
void transactor::purge_and_abort() {
  world_.struck("transact: purge");
  for (auto& [log, next] : sequences_) {
    purged_until_[log] = std::max(purged_until_[log], next);
    next -= lanes_.unacknowledged_records(log);
  }
  is_ending_ = true;
  commits_ = false;
  end();
}

void transactor::check_reason(error_code code) {
  const bool is_young = world_.time().now() - began_ < duration(options_.range("timeout").low) / 2;
  // A checker has judged the sequence error.
  if (!is_young || code == error_code::out_of_order_sequence_number) return;
  // A quorum recovery fences the producers that were initialized before it, and no others.
  if (is_final(code) && world_.quorum_lost_at() >= initialized_at_) return;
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
  if (is_last_ || has_given_up_ || options_.range("holds").high == 0) return send_end();
  world_.time().after(options_.wait("holds", random_), [this, round = round_] {
    if (round == round_) send_end();
  });
}

void transactor::send_end() {
  ask_coordinator<protocol::end_txn_response>(
      how_.end, who_.to_end(commits_), [this](const protocol::end_txn_response* r) {
        const auto code = r == nullptr ? error_code::network_exception : r->error_code;
        tell(commits_ ? "commit" : "abort", code);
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
  if (!has_given_up_ || !how_.tells_partitions) return begin_later();
  // The next sequence of this epoch is unknown.
  bumps_epoch_ = options_.count("purges") > 0;
  begin_anew();
}

void transactor::fetch_offset() {
  const auto asked = who_.to_fetch(world_.topic_of(0).name);
  ask_coordinator<protocol::offset_fetch_response>(7, asked, [this](const protocol::offset_fetch_response* r) {
    const auto committed = committed_in(r);
    if (!committed) return later(&transactor::fetch_offset);
    world_.facts().add(transactional_offset_fetched{group_, transaction_, *committed});
    is_over_ ? void(is_fetched_ = true) : begin();
  });
}

}  // namespace jackdaw::sim
