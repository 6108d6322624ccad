// Transactional producers as the clients that people use: records and a group's offset, committed or aborted together.
// Now and then one gives up on what is on its way, or is taken for dead: another takes over its id.
#pragma once

#include <fmt/format.h>

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <vector>

#include "cluster_view.hpp"
#include "jackdaw/protocol/messages/init_producer_id.hpp"
#include "numbered_records.hpp"
#include "transact_lanes.hpp"
#include "transactional_requests.hpp"
#include "used_epochs.hpp"
#include "world.hpp"

namespace jackdaw::sim {

inline constexpr auto transact_answer_max = std::chrono::seconds(2);

class transactor {
  using error_code = protocol::error_code;

 public:
  transactor(world& w, const option_values& options, std::uint64_t seed)
      : world_(w),
        options_(options),
        random_(w.source(seed)),
        client_(w.time(), w.net(), w.next_client()),
        view_(w, client_, w.source(seed + 1)),
        how_(options.word("protocol") == "new" ? new_protocol : old_protocol),
        group_(w.next_group()),
        who_{"transactions-" + std::to_string(group_), {}, {}},
        request_timeout_(draw_request_timeout(options, w.source(~seed))) {
    next_record_ = w.next_producer();
    for (log_number log = 0; log < w.log_count() && keys() != 0; ++log) w.facts().add(log_compacted{log, keys()});
  }

  void start() {
    view_.refresh([this] { init(); });
  }
  void finish() { is_finishing_ = true; }
  bool is_over() const { return is_over_; }  // no transaction will begin
  bool is_finished() const { return is_fetched_; }
  const std::string& id() const { return who_.id; }

 private:
  using next_function = void (transactor::*)();

  std::uint64_t keys() const { return options_.word("keyed") == "yes" ? unique_keys : 0; }

  void tell(std::string_view what, error_code code) {
    world_.told().say(
        0, world_.time().now(),
        fmt::format("{} (producer {} epoch {}, transaction {}): {}: {}", who_.id, who_.producer_id.value(),
                    who_.epoch.value(), transaction_, what, protocol::name_of(code)));
  }
  void later(next_function next) {
    coordinator_.reset();
    world_.time().after(std::chrono::microseconds(500 + random_.below(20'000)), [this, next, round = round_] {
      if (round == round_)
        view_.refresh([this, next, round] {
          if (round == round_) (this->*next)();
        });
    });
  }
  // Asks a node, whoever it is. An answer that came too late for what was asked is none.
  template <class Response, class Request, class Answered>
  void ask(broker_id to, std::int16_t version, const Request& request, Answered answered,
           duration timeout = transact_answer_max) {
    client_.call<Response>(to, version, request, timeout,
                           [this, round = round_, answered = std::move(answered)](const Response* r) mutable {
                             if (round == round_) answered(r);
                           });
  }
  template <class Response, class Request, class Answered>
  void ask_coordinator(std::int16_t version, const Request& request, Answered answered) {
    ask<Response>(next_coordinator(), version, request, std::move(answered), request_timeout_);
  }
  broker_id next_coordinator();

  // ---- who it is

  void init();
  void is_now(producer_id id, producer_epoch epoch) {
    if (id != who_.producer_id || epoch != who_.epoch) {
      sequences_.clear();
      purged_until_.clear();
      last_acknowledged_.clear();
    }
    who_.producer_id = id;
    who_.epoch = epoch;
  }
  // Whatever it was: another one now, which has the old one's transaction aborted if it is open.
  void begin_anew() {
    ++round_;
    times_worn_ = 0;
    next_record_ = world_.next_producer();
    later(&transactor::init);
  }

  // ---- one transaction

  void begin_later() {
    if (is_finishing_ && is_shown_) {
      is_over_ = true;
      return fetch_offset();
    }
    // A producer that got a new id soon uses up its epochs, too.
    if (!is_finishing_ && who_.epoch < worn_epoch && random_.one_in(4)) return begin_anew();
    world_.time().after(options_.wait("every", random_), [this, round = round_] {
      if (round == round_) options_.happens("looks", random_) ? fetch_offset() : begin();
    });
  }
  void begin() {
    transaction_ = world_.next_transaction();
    is_last_ = is_finishing_;
    // The last one writes everywhere, so that each partition is seen to work.
    batches_left_ = is_last_ ? static_cast<std::int64_t>(world_.log_count()) : options_.range("batches").draw(random_);
    wants_offset_ = is_last_ || options_.happens("offsets", random_);
    commits_ = is_last_ || !options_.happens("aborts", random_);
    joined_.clear();
    lanes_.clear();
    attempts_ = 0;
    is_ending_ = has_given_up_ = has_thought_ = false;
    began_ = world_.time().now();
    write();
  }
  // After each batch, and each answer.
  void go_on() {
    if (is_ending_ || batches_left_ > 0) return;
    const bool is_quiet = lanes_.are_empty();
    if (!is_quiet && (is_last_ || has_thought_ || !options_.happens("gives_up", random_))) {
      has_thought_ = true;
      return;
    }
    is_ending_ = true;
    if (!is_quiet) return abort();
    go_on_with_offsets();
  }
  void go_on_with_offsets() {
    if (std::exchange(wants_offset_, false)) return how_.tells_partitions ? add_group() : commit_offset();
    end();
  }
  void be_taken_for_dead() {
    tell("is taken for dead", error_code::none);
    ended(transaction_fate::aborted);
    // One more batch of the old one, whenever that comes.
    log_ = static_cast<log_number>(random_.below(world_.log_count()));
    auto late = std::make_shared<std::vector<std::byte>>(next_batch().bytes);
    world_.time().after(std::chrono::microseconds(random_.below(300'000)), [this, late, log = log_] {
      const auto& at = view_.of(log);
      if (at.leader.value() < 0 || world_.are_faults_over()) return;
      client_.call<protocol::produce_response>(at.leader, how_.produce, to_request(log, *late), transact_answer_max,
                                               [](const protocol::produce_response*) {});
    });
    begin_anew();
  }
  void ended(transaction_fate fate) { world_.facts().add(transaction_ended{transaction_, fate}); }

  // ---- records

  // The next batch, whatever becomes of those before.
  void write() {
    if (is_ending_) return;
    if (!is_last_ && options_.happens("takeovers", random_)) return be_taken_for_dead();
    log_ = is_last_ ? static_cast<log_number>(batches_left_ - 1)
                    : static_cast<log_number>(random_.below(world_.log_count()));
    how_.tells_partitions && !joined_.contains(log_) ? add_partition() : produce();
  }
  void in_a_moment(next_function next) {
    world_.time().after(std::chrono::microseconds(random_.below(2'000)),
                        [this, next, t = transaction_, round = round_] {
                          if (round == round_ && t == transaction_) (this->*next)();
                        });
  }
  void produce() {
    if (is_ending_) return;
    if (!lanes_.has_room(log_)) return in_a_moment(&transactor::produce);
    std::map<log_number, sent_batch*> together{{log_, &lanes_.add(log_, next_batch())}};
    for (const auto wanted = log_; --batches_left_ > 0 && !is_last_ && random_.one_in(2);) {
      log_ = static_cast<log_number>(random_.below(world_.log_count()));
      const bool may_join = (!how_.tells_partitions || joined_.contains(log_)) && lanes_.has_room(log_) &&
                            !together.contains(log_) && view_.of(log_).leader == view_.of(wanted).leader;
      if (!may_join) break;
      together.emplace(log_, &lanes_.add(log_, next_batch()));
    }
    send(together);
    if (batches_left_ > 0) return in_a_moment(&transactor::write);
    go_on();
  }
  sent_batch next_batch() {
    const numbered_batch records{next_record_, static_cast<std::uint32_t>(options_.range("records").draw(random_))};
    next_record_ += records.count;
    const auto sequence = std::exchange(sequences_[log_], sequences_[log_] + static_cast<std::int32_t>(records.count));
    world_.facts().add(records_sent{log_, records.first, records.count});
    world_.facts().add(records_in_transaction{transaction_, records.first, records.count});
    const auto wall_ms = std::chrono::duration_cast<std::chrono::milliseconds>(world_.time().now()).count();
    return {records.first,
            encode(records, 20, timestamp_ms{1'700'000'000'000 + wall_ms}, who_.of_batch(sequence), keys()),
            records.count};
  }
  protocol::produce_request to_request(log_number log, const std::vector<std::byte>& batch) const {
    return who_.to_produce(world_.topic_of(log).name, partition_id{world_.partition_of(log).second}, batch);
  }
  void add_partition() {
    const auto asked = who_.to_add(world_.topic_of(log_).name, partition_id{world_.partition_of(log_).second});
    ask_coordinator<protocol::add_partitions_to_txn_response>(
        3, asked, [this](const protocol::add_partitions_to_txn_response* r) {
          const auto code = code_in(r);
          tell(fmt::format("add log {}", log_), code);
          if (is_ending_) return;
          if (code != error_code::none) return failed(code, &transactor::add_partition);
          joined_.insert(log_);
          produce();
        });
  }
  // In one request, as they are of one leader.
  void send(const std::map<log_number, sent_batch*>& together);
  void take_answer(log_number log, std::uint64_t first, std::int32_t sequence, error_code code);
  bool should_purge();
  void purge_and_abort();
  void send_again(log_number log) {
    world_.time().after(std::chrono::microseconds(500 + random_.below(20'000)),
                        [this, log, t = transaction_, round = round_] {
                          if (round != round_) return;
                          view_.refresh([this, log, t, round] {
                            if (round != round_ || t != transaction_ || is_ending_) return;
                            lanes_.send_again(log, [this, log](sent_batch& b) { send({{log, &b}}); });
                          });
                        });
  }

  // ---- offsets

  void add_group() {
    ask_coordinator<protocol::add_offsets_to_txn_response>(
        3, who_.to_add_group(), [this](const protocol::add_offsets_to_txn_response* r) {
          const auto code = r == nullptr ? error_code::network_exception : r->error_code;
          tell("add the group", code);
          if (code != error_code::none) return failed(code, &transactor::add_group);
          commit_offset();
        });
  }
  void commit_offset() {
    const auto asked = who_.to_commit(world_.topic_of(0).name, offset{transaction_});
    ask_coordinator<protocol::txn_offset_commit_response>(
        how_.offsets, asked, [this](const protocol::txn_offset_commit_response* r) {
          const auto code = code_in(r);
          tell("commit an offset", code);
          if (code != error_code::none) return failed(code, &transactor::commit_offset);
          world_.facts().add(offset_in_transaction{transaction_, group_});
          end();
        });
  }

  // ---- the end (transactor.cpp)

  // No broker has a reason for that, unless the transaction took too long.
  void check_reason(error_code code);
  void failed(error_code code, next_function again);
  // Though something may be on its way.
  void abort();
  void end();
  void send_end();
  void end_known(const protocol::end_txn_response& r);
  void fetch_offset();

  world& world_;
  const option_values& options_;
  random_source random_;
  client client_;
  cluster_view view_;
  transaction_protocol how_;
  std::uint32_t group_;
  transactional_producer who_;
  duration request_timeout_;
  std::optional<broker_id> coordinator_;
  std::uint64_t next_record_ = 0;
  std::uint64_t round_ = 0;  // counts those that this one has been
  int times_worn_ = 0;       // in this round
  std::map<log_number, std::int32_t> sequences_;
  std::map<log_number, std::int32_t> purged_until_;  // an aborted transaction may have used the sequences below
  bool bumps_epoch_ = false;                         // InitProducerId continues from the current ID and epoch
  std::map<log_number, offset> last_acknowledged_;
  // The transaction that is under way.
  std::uint32_t transaction_ = 0;
  std::int64_t batches_left_ = 0;
  bool wants_offset_ = false;
  bool commits_ = false;
  bool is_last_ = false;
  std::set<log_number> joined_;
  transact_lanes lanes_;
  log_number log_ = 0;
  int attempts_ = 0;
  bool is_ending_ = false;
  bool has_thought_ = false;   // of giving up
  bool has_given_up_ = false;  // on a batch that may be stored
  duration initialized_at_{};
  duration began_{};
  bool is_finishing_ = false;
  bool is_shown_ = false;  // one was committed after faults
  bool is_over_ = false;
  bool is_fetched_ = false;
};

}  // namespace jackdaw::sim
