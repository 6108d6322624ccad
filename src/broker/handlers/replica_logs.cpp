#include "replica_logs.hpp"

#include <chrono>
#include <map>
#include <memory>
#include <utility>

#include "entry/broker_calls.hpp"
#include "entry/metadata_submit.hpp"
#include "entry/own_epoch.hpp"
#include "handlers.hpp"
#include "jackdaw/metadata/older_programs.hpp"
#include "jackdaw/protocol/messages/get_replica_log_info.hpp"
#include "quorum/cluster_member.hpp"
#include "scatter.hpp"

namespace jackdaw::broker {
namespace {

using protocol::error_code;
using protocol::get_replica_log_info_request;
using protocol::get_replica_log_info_response;

constexpr std::int16_t log_info_version = 0;
constexpr std::size_t measured_max = 1'000;  // partitions in one answer, as in Kafka
constexpr duration patience = std::chrono::seconds(1);

struct log_question {
  uuid topic_id;
  partition_id partition;
  leader_epoch current{};
  controller::log_extent extent{};
  error_code error = error_code::none;
};

void measure_log(shard_state& owner, log_question& q, unique_function<void()> finished) {
  owner.partitions.with_held(
      {q.topic_id, q.partition}, [&q, finished = std::move(finished)](open_outcome found) mutable {
        if (found) {
          const auto& p = **found;
          q.current = p.epoch;
          q.extent = {p.log->epochs().latest().value_or(leader_epoch{}), p.log->log_end_offset()};
        } else {
          q.error = found.error().code;
        }
        finished();
      });
}

}  // namespace

void handle_get_replica_log_info(request_ptr r) {
  get_replica_log_info_request asked;
  if (!r->decode(asked)) return;
  std::vector<log_question> items;
  bool has_more = false;
  if (asked.topic_partitions) {
    for (const auto& t : *asked.topic_partitions) {
      for (const auto p : t.partitions) {
        has_more = items.size() == measured_max;
        if (!has_more) items.push_back({t.topic_id, p});
      }
    }
  }
  auto& shard = r->home();
  scatter<log_question>::run(shard, std::move(items), measure_log,
                             [r = std::move(r), has_more](const std::vector<log_question>& found) {
                               get_replica_log_info_response message;
                               message.broker_epoch = epoch_of_this_process(r->home());
                               message.has_more_data = has_more;
                               for (const auto& q : found) {
                                 auto& topics = message.topic_partition_log_info_list;
                                 if (topics.empty() || topics.back().topic_id != q.topic_id)
                                   topics.emplace_back().topic_id = q.topic_id;
                                 auto& row = topics.back().partition_log_info.emplace_back();
                                 row.partition = q.partition;
                                 row.last_written_leader_epoch = q.extent.last;
                                 row.current_leader_epoch = q.current;
                                 row.log_end_offset = q.extent.end;
                                 row.error_code = q.error;
                               }
                               r->respond(message);
                             });
}

namespace {

// What the brokers have answered so far.
class measurement {
 public:
  // Each of `which` has a row, so that an answer that is missing is seen.
  measurement(std::size_t asked, const std::vector<controller::partition_number>& which,
              unique_function<void(controller::log_extents)> done)
      : left_(asked), done_(std::move(done)) {
    for (const auto& p : which) found_[p];
  }

  void answered(broker_id who, bytes_view frame) {
    if (const auto answer = protocol::decode_response<get_replica_log_info_response>(frame, log_info_version)) {
      for (const auto& t : answer->body.topic_partition_log_info_list) {
        for (const auto& p : t.partition_log_info) {
          const bool is_known = p.error_code == error_code::none;
          found_[{t.topic_id, p.partition}][who] =
              is_known ? controller::log_extent{p.last_written_leader_epoch, p.log_end_offset}
                       : controller::log_extent{{}, offset{-1}};
        }
      }
    }
    if (--left_ == 0) end();
  }
  // Late answers are of no use.
  void end() {
    if (done_) std::exchange(done_, nullptr)(std::move(found_));
  }

 private:
  std::size_t left_;
  controller::log_extents found_;
  unique_function<void(controller::log_extents)> done_;
};

}  // namespace

void measure_logs(shard_state& shard, std::vector<controller::partition_number> which,
                  unique_function<void(controller::log_extents)> done) {
  std::map<broker_id, get_replica_log_info_request> asked;
  const auto& image = *shard.image;
  if (which.size() > measured_max) which.resize(measured_max);
  for (const auto& [topic, p] : which) {
    const auto* state = image.find_partition(topic, p);
    if (state == nullptr || !metadata::all_know_directories(image)) continue;
    for (const broker_id id : state->replicas) {
      const auto* b = image.find_broker(id);
      if (b == nullptr || b->fenced) continue;
      auto& topics = asked[id].topic_partitions;
      if (!topics) topics.emplace();
      if (topics->empty() || topics->back().topic_id != topic) topics->emplace_back().topic_id = topic;
      topics->back().partitions.push_back(p);
    }
  }
  if (asked.empty()) return done({});
  const auto m = std::make_shared<measurement>(asked.size(), which, std::move(done));
  shard.timers.schedule(shard.now.steady + patience, [m] { m->end(); });
  for (const auto& [id, request] : asked) {
    call_broker(shard, id, log_info_version, protocol::message_ref::of(request),
                [m, who = id](bytes_view frame) { m->answered(who, frame); });
  }
}

void elect_longest_logs(shard_state& control_shard) {
  auto* watch = control_shard.metadata->watch();
  if (watch == nullptr) return;
  auto which = watch->partitions_to_measure(measured_max);
  if (which.empty()) return;
  measure_logs(control_shard, std::move(which), [&control_shard](controller::log_extents found) {
    if (found.empty()) return;
    const auto shared = std::make_shared<const controller::log_extents>(std::move(found));
    control_shard.metadata->submit(
        [shared, &config = control_shard.config()](const metadata::image& image, random_source&) {
          return controller::elect_longest(image, config, *shared).records;
        },
        [](const result<void>&) {});
  });
}

}  // namespace jackdaw::broker
