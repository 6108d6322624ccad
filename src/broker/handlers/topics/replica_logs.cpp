#include "replica_logs.hpp"

#include <algorithm>
#include <chrono>
#include <map>
#include <memory>
#include <utility>

#include "context/calls.hpp"
#include "entry/metadata_submit.hpp"
#include "entry/own_epoch.hpp"
#include "handlers/handlers.hpp"
#include "handlers/partition_answers.hpp"
#include "jackdaw/base/backoff.hpp"
#include "jackdaw/log/imported_epochs.hpp"
#include "jackdaw/metadata/link_records.hpp"
#include "jackdaw/protocol/messages/get_replica_log_info.hpp"
#include "jackdaw/protocol/partition_rows.hpp"
#include "jackdaw/tier/reconciliation.hpp"
#include "member/cluster_member.hpp"
#include "partitions/replication/unverified_batch.hpp"

namespace jackdaw::broker {
namespace {

using protocol::error_code;
using protocol::get_replica_log_info_request;
using protocol::get_replica_log_info_response;

constexpr std::size_t measured_max = 1'000;  // partitions in one answer, as in Kafka
constexpr backoff log_info_timeouts(std::chrono::seconds(1), std::chrono::seconds(16));

struct log_question : partition_question {
  leader_epoch current{};
  controller::log_extent extent{};
  bool is_omitted = false;  // the controller elects no leader until a later response has the partition
};

result<controller::superseded_prefix> prefix_superseded_by(shard_state& owner, const partition& p) {
  controller::superseded_prefix prefix;
  const auto* mirror = owner.image->find_mirror(p.topic_id());
  // All replicas copy the same source log, but the epochs that they store depend on the batches that the source still
  // had. Only the log end offset orders mirrored records.
  const leader_epoch first_local = p.log().config().foreign.below_epoch;
  const bool awaits_failback = p.as_preparing() != nullptr && p.as_preparing()->wanted == replica::role::following;
  if (mirror != nullptr && !awaits_failback && first_local > leader_epoch{0})
    return controller::superseded_prefix{log::epoch_decrease::anywhere, first_local + -1};
  if (!owner.image->is_imported()) return prefix;
  const auto decrease = log::read_epoch_decrease(owner.disk(), p.log().directory());
  if (!decrease) return decrease.error();
  if (*decrease) prefix = {(*decrease)->at, (*decrease)->highest};
  return prefix;
}

task<> measure_log(shard_state& owner, log_question* q) {
  const auto* p = co_await open_partition(owner, q, true);
  if (p == nullptr) co_return;
  // The controller trusts a comparison with the last leader's log, until the report of its loss arrives.
  const auto* state = owner.image->find_partition(q->topic_id, q->partition);
  q->is_omitted =
      p->health().has_unreported_loss() && state != nullptr && state->last_known_elr.contains(owner.node_id());
  q->current = p->epoch();
  const auto superseded = prefix_superseded_by(owner, *p);
  if (!superseded) {
    q->error = error_code::kafka_storage_error;
    co_return;
  }
  q->extent = {p->log().epochs().latest().value_or(leader_epoch{}), p->log().log_end_offset(), *superseded};
  if (const auto* last = unverified_batch::of(*p); last != nullptr && last->is_suspect) q->extent.end = last->gap_start;
  if (const auto& epochs = p->log().epochs().entries(); owner.image->is_imported() && !epochs.empty())
    q->extent.last_epoch_start = std::max(epochs.back().start_offset, p->log().log_start_offset());
  // A replica with a corrupt leader epoch cannot lead, so it must also lose a tie.
  const auto refetch = p->health().missing().first(missing_range::cause::refetch);
  if (refetch && p->has_epoch_above(p->epoch())) {
    const offset end = std::min(std::max(refetch->first - 1, offset{0}), q->extent.end);
    q->extent = {p->log().epochs().epoch_at(refetch->first - 1).value_or(leader_epoch{}), end, *superseded};
  }
  // As leader, this replica would discard its log, however recent its epoch is.
  const auto* remote = owner.image->find_remote_log(p->topic_id(), p->name().partition);
  if (remote != nullptr && !tier::continues_remote_log(p->log(), *remote)) q->extent = {};
  q->extent.has_lost_tail = p->health().has_lost_tail();
}

// `found` is shared, because the answer may come when measure_logs() has stopped waiting.
task<> ask_for_extents(shard_state& shard, broker_id replica, get_replica_log_info_request question,
                       std::shared_ptr<controller::log_extents> found) {
  const auto answer = co_await call(shard, to_broker(replica), question);
  if (!answer) co_return;
  for (const auto& t : answer->body.topic_partition_log_info_list) {
    for (const auto& p : t.partition_log_info) {
      const bool is_known = p.error_code == error_code::none;
      // A broker that is starting or stopping can still have the longest log.
      if (!is_known && p.error_code != error_code::kafka_storage_error) continue;
      const controller::superseded_prefix superseded{p.superseded_end_offset, p.superseded_leader_epoch};
      (*found)[{t.topic_id, p.partition}][replica] =
          is_known ? controller::log_extent{p.last_written_leader_epoch, p.log_end_offset, superseded,
                                            p.last_epoch_start_offset, p.has_lost_tail}
                   : controller::log_extent{{}, offset{-1}};
    }
  }
}

task<> measure_and_elect(shard_state& control_shard, std::vector<controller::partition_number> partitions,
                         duration timeout) {
  auto found = co_await measure_logs(control_shard, std::move(partitions), timeout);
  if (found.empty()) co_return;
  const auto shared = std::make_shared<const controller::log_extents>(std::move(found));
  control_shard.metadata->submit(
      [shared, &config = control_shard.config()](const metadata::image& image, random_source&) {
        return controller::elect_longest(image, config, *shared).records;
      },
      [](const result<void>&) {});
}

}  // namespace

task<> handle_get_replica_log_info(request_ptr r) {
  get_replica_log_info_request asked;
  if (!r->decode(asked)) co_return;
  auto& shard = r->home();
  get_replica_log_info_response response;
  std::vector<log_question> questions;
  protocol::for_each_partition(asked, [&](const protocol::named_partition& name, partition_id partition) {
    response.has_more_data = questions.size() == measured_max;
    if (response.has_more_data) return;
    questions.emplace_back().topic_id = name.topic_id;
    questions.back().partition = partition;
  });
  co_await on_owners(shard, &questions, measure_log);
  response.broker_epoch = epoch_of_this_process(shard);
  for (const auto& q : questions) {
    if (q.is_omitted) continue;
    auto& row = protocol::add_partition(response, q.topic_id, q.partition);
    row.last_written_leader_epoch = q.extent.last;
    row.current_leader_epoch = q.current;
    row.log_end_offset = q.extent.end;
    row.error_code = q.error;
    row.superseded_end_offset = q.extent.superseded.end;
    row.superseded_leader_epoch = q.extent.superseded.highest;
    row.last_epoch_start_offset = q.extent.last_epoch_start;
    row.has_lost_tail = q.extent.has_lost_tail;
  }
  r->respond(response);
}

task<controller::log_extents> measure_logs(shard_state& shard, std::vector<controller::partition_number> partitions,
                                           duration timeout) {
  std::map<broker_id, get_replica_log_info_request> requests;
  const auto found = std::make_shared<controller::log_extents>();
  if (partitions.size() > measured_max) partitions.resize(measured_max);
  for (const auto& [topic, p] : partitions) {
    (*found)[{topic, p}];  // each partition has a row, so that a missing answer is seen
    const auto* state = shard.image->find_partition(topic, p);
    if (state == nullptr) continue;
    for (const broker_id id : state->replicas) {
      const auto* b = shard.image->find_broker(id);
      if (b != nullptr && !b->fenced) protocol::add_partition(requests[id], topic, p);
    }
  }
  if (requests.empty()) co_return controller::log_extents();
  std::vector<task<>> parts;
  for (auto& [id, question] : requests) parts.push_back(ask_for_extents(shard, id, std::move(question), found));
  const auto deadline = shard.now.steady + timeout;
  co_await wait_at_most<bool>(shard, deadline, [&](first_of<bool> all_answered) {
    shard.tasks.spawn(then_call(when_all(std::move(parts)), std::move(all_answered)));
  });
  co_return std::exchange(*found, {});
}

task<> elect_longest_logs(shard_state& control_shard) {
  constexpr duration period = std::chrono::milliseconds(500);
  const auto began = control_shard.now.steady;
  std::uint32_t timeouts = 0;  // consecutive
  while (true) {
    co_await pause(control_shard, period - (control_shard.now.steady - began) % period);
    auto* watch = control_shard.metadata->watch();
    if (watch == nullptr) continue;
    auto partitions = watch->partitions_to_measure(measured_max);
    if (partitions.empty()) {
      timeouts = 0;
      if (!watch->awaits_restart()) co_await control_shard.next_image.wait();  // so that an idle node sleeps
    } else {
      const auto timeout = log_info_timeouts.after(timeouts + 1);
      const auto deadline = control_shard.now.steady + timeout;
      co_await measure_and_elect(control_shard, std::move(partitions), timeout);
      if (control_shard.now.steady >= deadline) ++timeouts;
    }
  }
}

}  // namespace jackdaw::broker
