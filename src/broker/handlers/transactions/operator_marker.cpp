#include "operator_marker.hpp"

#include <algorithm>
#include <optional>
#include <string>

#include "context/calls.hpp"
#include "jackdaw/metadata/fenced_producers.hpp"
#include "jackdaw/protocol/messages/describe_transactions.hpp"
#include "jackdaw/protocol/messages/init_producer_id.hpp"
#include "jackdaw/protocol/messages/list_transactions.hpp"

namespace jackdaw::broker {
namespace {

using protocol::error_code;

// Below the default request timeout of admin clients.
constexpr duration operator_marker_timeout = std::chrono::seconds(15);
constexpr duration operator_marker_backoff = std::chrono::milliseconds(20);

struct coordinator_view {
  std::string transactional_id;
  std::string state;
  std::int64_t started_ms = -1;
  bool includes_partition = false;
};

class operator_marker_run {
 public:
  operator_marker_run(shard_state& owner, partition_question& entry, const operator_marker& marker)
      : owner_(owner), entry_(entry), marker_(marker), deadline_(owner.now.steady + operator_marker_timeout) {}

  // A result of true is valid only until the caller's next wait.
  task<bool> may_append() {
    co_await read_partition();
    if (has_failed()) co_return false;
    if (!open_ || is_rejected_by_log(*open_)) co_return true;
    const auto before = *open_;
    const auto live = co_await find_transaction();
    if (!live) co_return reject(error_code::coordinator_not_available);
    co_await read_partition();
    if (has_failed()) co_return false;
    if (!is_still_open(before)) co_return reject(error_code::invalid_txn_state);
    if (!live->includes_partition) {
      // The producer may have begun a transaction since the coordinator's response.
      const bool has_written = open_->epoch != before.epoch || open_->last_sequence != before.last_sequence;
      co_return !has_written || reject(error_code::concurrent_transactions);
    }
    const bool is_recovered = marker_.producer < metadata::first_unfenced_producer_id(*owner_.image);
    const auto action = decide_operator_marker(live->state, marker_.commits, is_recovered);
    if (action == operator_marker_action::append) co_return true;
    if (action == operator_marker_action::reject) co_return reject(error_code::invalid_txn_state);
    entry_.error = co_await abort_at_coordinator(*live);
    co_await read_partition();
    if (has_failed()) co_return false;
    // Otherwise, the coordinator's marker has arrived.
    co_return is_still_open(before);
  }

 private:
  bool has_failed() const { return entry_.error != error_code::none; }

  bool reject(error_code code) {
    entry_.error = code;
    return false;
  }

  bool is_still_open(const log::producer_description& before) const {
    return open_ && open_->transaction_start == before.transaction_start;
  }

  // Such a marker must have no effect, so it must not fence the producer either.
  bool is_rejected_by_log(const log::producer_description& open) const {
    return marker_.epoch < open.epoch || (marker_.must_raise_epoch && marker_.epoch == open.epoch) ||
           marker_.coordinator_epoch < open.coordinator_epoch;
  }

  // Waits while appends wait, because the marker would then be queued behind batches that this check misses.
  task<> read_partition() {
    for (;;) {
      const auto* p = co_await open_partition(owner_, &entry_);
      if (p == nullptr) co_return;
      if (!p->must_wait(operation::append)) {
        open_.reset();
        for (const auto& producer : p->log().describe_producers()) {
          if (producer.id == marker_.producer && producer.transaction_start != no_offset) open_ = producer;
        }
        co_return;
      }
      if (owner_.now.steady >= deadline_) break;
      co_await pause(owner_, operator_marker_backoff);
    }
    entry_.error = error_code::request_timed_out;
  }

  // Returns nothing if the coordinator's state is unknown. The requests have this broker's permissions, so no ACL hides
  // the transaction.
  task<std::optional<coordinator_view>> find_transaction() {
    protocol::list_transactions_request message;
    message.producer_id_filters.push_back(marker_.producer.value());
    const auto listed = co_await call(owner_, to_this_node(), with_version(0, message), deadline_);
    if (!listed || listed->body.error_code != error_code::none) co_return std::nullopt;
    for (const auto& t : listed->body.transaction_states) {
      auto view = co_await describe_id(std::string(t.transactional_id));
      if (!view || view->includes_partition) co_return view;
    }
    co_return coordinator_view();
  }

  task<std::optional<coordinator_view>> describe_id(std::string transactional_id) {
    protocol::describe_transactions_request message;
    message.transactional_ids.emplace_back(transactional_id);
    const auto described = co_await call(owner_, to_this_node(), with_version(0, message), deadline_);
    if (!described || described->body.transaction_states.size() != 1) co_return std::nullopt;
    const auto& t = described->body.transaction_states.front();
    if (t.error_code != error_code::none) co_return std::nullopt;
    coordinator_view view{transactional_id, std::string(t.transaction_state), t.transaction_start_time_ms};
    for (const auto& topic : t.topics) {
      if (t.producer_id != marker_.producer || topic.topic != entry_.topic) continue;
      if (std::ranges::count(topic.partitions, entry_.partition) != 0) view.includes_partition = true;
    }
    co_return view;
  }

  // InitProducerId aborts an ongoing transaction and fences its producer. Its response is the same if the producer's
  // commit came first, so only the stored state shows the outcome.
  task<error_code> abort_at_coordinator(coordinator_view live) {
    protocol::init_producer_id_request message;
    message.transactional_id = live.transactional_id;
    message.transaction_timeout_ms = 1;  // The next producer sets its own timeout.
    const auto fenced = co_await call(owner_, to_this_node(), with_version(4, message), deadline_);
    const auto code = fenced ? fenced->body.error_code : error_code::coordinator_not_available;
    if (code != error_code::none && code != error_code::concurrent_transactions)
      co_return error_code::coordinator_not_available;
    while (owner_.now.steady < deadline_) {
      const auto view = co_await describe_id(live.transactional_id);
      if (view && view->started_ms != live.started_ms) co_return error_code::invalid_txn_state;
      if (view && view->state != "Ongoing")
        co_return view->state.ends_with("Abort") ? error_code::none : error_code::invalid_txn_state;
      co_await pause(owner_, operator_marker_backoff);
    }
    co_return error_code::request_timed_out;
  }

  shard_state& owner_;
  partition_question& entry_;
  operator_marker marker_;
  time_point deadline_;
  std::optional<log::producer_description> open_;  // as of the last read_partition()
};

}  // namespace

task<> run_operator_marker(shard_state& owner, partition_question* entry, operator_marker marker,
                           marker_appender append) {
  operator_marker_run run(owner, *entry, marker);
  const bool is_safe = co_await run.may_append();
  if (is_safe) co_await wait_for([&](resumer<> done) { append(std::move(done)); });
}

}  // namespace jackdaw::broker
