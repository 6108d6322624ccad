// OffsetForLeaderEpoch, DeleteRecords, DescribeProducers: one thing of each of many partitions.
#include "handlers/cluster_view.hpp"
#include "handlers/handlers.hpp"
#include "handlers/partition_answers.hpp"
#include "handlers/transactions/marker_survey.hpp"
#include "jackdaw/base/deletion_protection.hpp"
#include "jackdaw/protocol/messages/delete_records.hpp"
#include "jackdaw/protocol/messages/describe_producers.hpp"
#include "jackdaw/protocol/messages/offset_for_leader_epoch.hpp"
#include "jackdaw/protocol/partition_rows.hpp"
#include "partitions/topic_settings.hpp"

namespace jackdaw::broker {
namespace {

using protocol::error_code;
using protocol::named_partition;

// ---- OffsetForLeaderEpoch (KIP-101, KIP-320)

struct epoch_question : partition_question {
  leader_epoch current_leader_epoch;
  leader_epoch epoch;
  log::epoch_end end;
};

task<> find_epoch_end(shard_state& owner, epoch_question* q) {
  const auto* p = co_await open_partition(owner, q);
  if (p == nullptr) co_return;
  q->error = check_leader_epoch(q->current_leader_epoch, p->epoch());
  if (q->error == error_code::none) q->end = p->end_of_epoch(q->epoch);
}

}  // namespace

task<> handle_offset_for_leader_epoch(request_ptr r) {
  protocol::offset_for_leader_epoch_request asked;
  if (!r->decode(asked)) co_return;
  auto& shard = r->home();
  std::vector<epoch_question> questions;
  protocol::for_each_partition(asked, [&](const named_partition& name, const auto& entry) {
    auto& q = questions.emplace_back(ask_partition<epoch_question>(*shard.image, name.topic, name.partition));
    q.current_leader_epoch = entry.current_leader_epoch;
    q.epoch = entry.leader_epoch;
  });
  co_await on_owners(shard, &questions, find_epoch_end);
  protocol::offset_for_leader_epoch_response response;
  protocol::answer_partitions(asked, response, [&](auto& row, std::size_t i) {
    row.error_code = questions[i].error;
    row.leader_epoch = questions[i].end.epoch;
    row.end_offset = questions[i].end.end_offset;
  });
  r->respond(response);
}

// ---- DeleteRecords (KIP-107)

namespace {

struct delete_question : partition_question {
  offset before;
  duration at_most{};
  events::origin from;
  offset low_watermark{-1};
};

task<> delete_before(shard_state& owner, delete_question* q) {
  auto* p = co_await open_partition(owner, q);
  if (p == nullptr) co_return;
  const auto outcome = co_await wait_for<deletion_outcome>(
      [&](auto done) { owner.partitions.delete_records(*p, q->before, q->at_most, std::move(done), q->from); });
  if (outcome) {
    q->low_watermark = *outcome;
  } else {
    q->error = outcome.error().code;
  }
}

}  // namespace

task<> handle_delete_records(request_ptr r) {
  protocol::delete_records_request asked;
  if (!r->decode(asked)) co_return;
  auto& shard = r->home();
  distinct_questions<delete_question> questions;
  protocol::for_each_partition(asked, [&](const named_partition& name, const auto& entry) {
    auto* q = questions.ask(*shard.image, name.topic, name.partition).first;
    q->before = entry.offset;  // if a partition is named twice, the last offset counts
    q->from = origin_of(*r);
    q->at_most = duration_of_ms(asked.timeout_ms);
    const auto layers = layers_for_topic(*shard.image, shard.config(), name.topic);
    if (q->error == error_code::none && find_protection_violation(name.topic, topic_operation::delete_records, layers))
      q->error = error_code::policy_violation;
    if (is_internal_topic(name.topic)) q->error = error_code::invalid_topic_exception;
  });
  co_await on_owners(shard, &questions.all, delete_before);
  protocol::delete_records_response response;
  for (const auto* q : questions.by_topic()) {
    auto& row = protocol::add_partition(response, q->topic, q->partition);
    row.error_code = q->error;
    row.low_watermark = q->low_watermark.value();
  }
  r->respond(response);
}

// ---- DescribeProducers (KIP-664)

namespace {

struct producers_question : partition_question {
  std::vector<log::producer_description> producers;
};

task<> list_producers(shard_state& owner, producers_question* q) {
  const auto* p = co_await open_partition(owner, q);
  if (p != nullptr) q->producers = p->log().describe_producers();
}

}  // namespace

task<> handle_describe_producers(request_ptr r) {
  protocol::describe_producers_request asked;
  if (!r->decode(asked)) co_return;
  if (is_marker_survey(asked)) co_return co_await respond_to_marker_survey(std::move(r), std::move(asked));
  auto& shard = r->home();
  std::vector<producers_question> questions;
  protocol::for_each_partition(asked, [&](const named_partition& name, partition_id partition) {
    auto& q = questions.emplace_back(ask_partition<producers_question>(*shard.image, name.topic, partition));
    if (q.error != error_code::none) q.error_message = "the topic or partition does not exist";
    if (!is_legal_topic_name(name.topic)) q.error = error_code::invalid_topic_exception;
  });
  co_await on_owners(shard, &questions, list_producers);
  protocol::describe_producers_response response;
  protocol::answer_partitions(asked, response, [&](auto& row, std::size_t i) {
    const auto& q = questions[i];
    row.error_code = q.error;
    if (!q.error_message.empty()) row.error_message = q.error_message;
    for (const auto& producer : q.producers) {
      auto& state = row.active_producers.emplace_back();
      state.producer_id = producer.id;
      state.producer_epoch = producer.epoch.value();
      state.last_sequence = producer.last_sequence;
      state.last_timestamp = producer.last_timestamp.value;
      state.coordinator_epoch = producer.coordinator_epoch;
      state.current_txn_start_offset = producer.transaction_start;
    }
  });
  r->respond(response);
}

}  // namespace jackdaw::broker
