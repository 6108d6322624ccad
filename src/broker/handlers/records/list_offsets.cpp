// ListOffsets: where a partition begins and ends, and where a point in time lies in it.
#include "jackdaw/protocol/messages/list_offsets.hpp"

#include <algorithm>
#include <map>

#include "context/calls.hpp"
#include "handlers/handlers.hpp"
#include "handlers/partition_answers.hpp"
#include "jackdaw/protocol/partition_rows.hpp"

namespace jackdaw::broker {
namespace {

using protocol::error_code;
using protocol::list_offsets_request;
using protocol::list_offsets_response;

// Special values of the timestamp field, and the version that brought them.
constexpr std::int64_t latest = -1;
constexpr std::int64_t earliest = -2;
constexpr std::int64_t max_timestamp = -3;            // KIP-734
constexpr std::int64_t earliest_local = -4;           // KIP-405
constexpr std::int64_t latest_tiered = -5;            // KIP-1005
constexpr std::int64_t earliest_pending_upload = -6;  // KIP-1023

constexpr std::int16_t version_of(std::int64_t timestamp) {
  switch (timestamp) {
    case max_timestamp: return 7;
    case earliest_local: return 8;
    case latest_tiered: return 9;
    case earliest_pending_upload: return 11;
    default: return 1;
  }
}

constexpr std::int16_t first_with_epochs = 4;

constexpr broker_id a_consumer{-1};
constexpr broker_id debugging_consumer{-2};  // asks any replica, and sees up to the log's end

struct offset_question : partition_question {
  std::int64_t requested_timestamp = 0;
  leader_epoch current_leader_epoch;
  bool read_committed = false;
  bool to_log_end = false;
  time_point deadline;  // for tiered storage

  std::int64_t timestamp = -1;
  offset at{-1};
  leader_epoch epoch;
};

offset visible_end(const partition& p, const offset_question& q) {
  if (q.to_log_end) return p.log().log_end_offset();
  return q.read_committed ? p.last_stable_offset() : p.high_watermark();
}

// After a change of leader the end is unknown until the high watermark has reached the start of the new epoch: a client
// that was told an earlier offset would go back (KIP-207).
bool is_end_unknown(const partition& p, const offset_question& q) {
  const auto* l = p.as_leading();
  return l != nullptr && !q.to_log_end && l->core.high_watermark() < l->core.epoch_start();
}

task<> search_by_time(shard_state& owner, const partition* p, offset_question* q) {
  const bool was_end_unknown = is_end_unknown(*p, *q);
  timestamp_query query{p->key(), std::nullopt, visible_end(*p, *q), q->deadline};
  if (q->requested_timestamp != max_timestamp) query.target = timestamp_ms{q->requested_timestamp};
  const auto outcome = co_await owner.partitions.reads().search(query);
  if (!outcome) {
    q->error = error_code::kafka_storage_error;
    if (outcome.error().code == errc::timed_out) {
      q->error = error_code::request_timed_out;
      owner.partitions.tiering_counters().events.add<metrics::metric::remote_list_offsets_expirations>();
    }
    if (outcome.error().code == errc::not_leader) q->error = error_code::not_leader_or_follower;
  } else if (const auto& found = *outcome) {
    q->timestamp = found->timestamp.value;
    q->at = found->at;
    q->epoch = found->epoch;
  } else if (was_end_unknown) {
    q->error = error_code::offset_not_available;
  }
}

// The offset for -2, -4, -5 and -6, which needs no request to the store; -1 if there is none.
offset tier_boundary(const metadata::image& image, const partition& p, std::int64_t which) {
  const offset start = p.log().log_start_offset();
  if (which == earliest) return start;
  if (which == earliest_local) return p.log().local_log_start_offset();
  if (!image.is_tiered(p.topic_id())) return no_offset;
  const auto* remote = image.find_remote_log(p.topic_id(), p.name().partition);
  if (which == latest_tiered) return remote != nullptr && !remote->ranges.empty() ? remote->end - 1 : no_offset;
  const offset pending = remote != nullptr ? std::max(start, remote->end) : start;
  return p.log().local_log_start_offset() < p.log().log_end_offset() ? pending : no_offset;
}

task<> find_offset(shard_state& owner, offset_question* q) {
  // Records of an internal topic are made when clients read it, so its end is known once the view is complete.
  auto& writer = owner.internal->writer;
  if (q->error == error_code::none && writer.is_one(q->topic_id)) {
    co_await wait_for([&](resumer<> done) { writer.look({q->topic_id, q->partition}, true, std::move(done)); });
  }
  auto* p = co_await open_partition(owner, q, q->to_log_end);
  if (p == nullptr) co_return;
  q->error = check_leader_epoch(q->current_leader_epoch, p->epoch());
  if (q->error != error_code::none) co_return;
  // A recopy takes an empty log as proof that the old one cannot return after a crash.
  if (q->to_log_end && p->is_mirror() && p->log().is_truncating()) {
    q->error = error_code::offset_not_available;
    co_return;
  }
  const bool depends_on_end = q->requested_timestamp >= latest || q->requested_timestamp == max_timestamp;
  if (depends_on_end && !q->to_log_end && writer.lacks_state(p->key())) {
    q->error = error_code::offset_not_available;
    co_return;
  }
  switch (q->requested_timestamp) {
    case latest:
      if (is_end_unknown(*p, *q)) {
        q->error = error_code::offset_not_available;
        co_return;
      }
      q->at = visible_end(*p, *q);
      q->epoch = p->is_mirror() ? p->log().epochs().latest().value_or(leader_epoch{}) : p->epoch();
      co_return;
    case earliest:
    case earliest_local:
    case latest_tiered:
    case earliest_pending_upload:
      q->at = tier_boundary(*owner.image, *p, q->requested_timestamp);
      if (q->at != no_offset)
        q->epoch = p->log().epochs().epoch_at(q->at).value_or(p->is_mirror() ? leader_epoch{} : p->epoch());
      co_return;
    default: break;
  }
  if (!p->is_placeholder()) co_await search_by_time(owner, p, q);
}

distinct_questions<offset_question> offset_questions(const request& r, const list_offsets_request& asked) {
  distinct_questions<offset_question> questions;
  const auto default_ms = std::min<std::int64_t>(r.home().dynamic.remote.list_offsets_timeout_ms, INT32_MAX);
  const auto deadline =
      r.home().now.steady + std::chrono::milliseconds(asked.timeout_ms > 0 ? asked.timeout_ms : default_ms);
  protocol::for_each_partition(asked, [&](const protocol::named_partition& name, const auto& entry) {
    const auto [q, is_new] = questions.ask(*r.home().image, name.topic, name.partition);
    q->requested_timestamp = entry.timestamp;
    q->current_leader_epoch = entry.current_leader_epoch;
    q->deadline = deadline;
    q->read_committed = asked.isolation_level == 1;
    q->to_log_end = asked.replica_id == debugging_consumer;
    if (entry.timestamp < earliest_pending_upload || r.version() < version_of(entry.timestamp))
      q->error = error_code::unsupported_version;
    if (!is_new || !is_isolation_level(asked.isolation_level)) q->error = error_code::invalid_request;
  });
  return questions;
}

// Questions for one broker that leads their partitions by now.
struct relayed_questions {
  list_offsets_request request;
  std::vector<offset_question*> questions;
};

void copy_offsets(const list_offsets_response& response, const std::vector<offset_question*>& questions) {
  // By name, because the leader puts the topics that this node may not describe last.
  std::map<std::pair<std::string_view, partition_id>, offset_question*> by_name;
  for (auto* q : questions) by_name.emplace(std::pair<std::string_view, partition_id>(q->topic, q->partition), q);
  for (const auto& topic : response.topics) {
    for (const auto& row : topic.partitions) {
      const auto found = by_name.find({topic.name, row.partition_index});
      const bool is_usable = row.error_code == error_code::none || row.error_code == error_code::offset_not_available;
      if (found == by_name.end() || !is_usable) continue;
      auto& q = *found->second;
      q.error = row.error_code;
      q.timestamp = row.timestamp;
      q.at = row.offset;
      q.epoch = row.leader_epoch;
    }
  }
}

task<> relay_questions(shard_state& shard, broker_id leader, std::int16_t version, relayed_questions relayed) {
  const auto response = co_await call(shard, to_other_broker(leader), with_version(version, relayed.request));
  if (response) copy_offsets(response->body, relayed.questions);
}

// Clients ask the last leader that they know, and some don't ask again when the leader has changed (librdkafka's admin
// client gives up at once). So this broker asks the new leaders; partitions without an answer stay refused.
task<> ask_new_leaders(const request& r, const list_offsets_request& asked, const std::vector<offset_question*>& all) {
  auto& shard = r.home();
  std::map<broker_id, relayed_questions> by_leader;
  for (auto* q : all) {
    if (q->error != error_code::not_leader_or_follower) continue;
    const auto* now = shard.image->find_partition(q->topic_id, q->partition);
    if (now == nullptr || now->leader.value() < 0 || now->leader == shard.node_id()) continue;
    // Only if the leader epoch is newer than the client's, so that brokers with different images can't send a
    // question in a circle.
    if (now->leader_epoch <= q->current_leader_epoch) continue;
    auto& relayed = by_leader[now->leader];
    auto& row = protocol::add_partition(relayed.request, q->topic, q->partition);
    row.current_leader_epoch = now->leader_epoch;
    row.timestamp = q->requested_timestamp;
    relayed.questions.push_back(q);
  }
  std::vector<task<>> parts;
  for (auto& [leader, relayed] : by_leader) {
    relayed.request.replica_id = asked.replica_id;
    relayed.request.isolation_level = asked.isolation_level;
    relayed.request.timeout_ms = asked.timeout_ms;
    parts.push_back(relay_questions(shard, leader, std::max(r.version(), first_with_epochs), std::move(relayed)));
  }
  return when_all(std::move(parts));
}

}  // namespace

task<> handle_list_offsets(request_ptr r) {
  list_offsets_request asked;
  if (!r->decode(asked)) co_return;
  auto& shard = r->home();
  auto questions = offset_questions(*r, asked);
  co_await on_owners(shard, &questions.all, find_offset);
  const auto ordered = questions.by_topic();
  if (asked.replica_id == a_consumer) co_await ask_new_leaders(*r, asked, ordered);
  list_offsets_response response;
  for (const auto* q : ordered) {
    auto& row = protocol::add_partition(response, q->topic, q->partition);
    const bool is_new_to_client = q->error == error_code::offset_not_available && r->version() < 5;
    row.error_code = is_new_to_client ? error_code::leader_not_available : q->error;
    row.timestamp = q->timestamp;
    row.offset = q->at;
    row.leader_epoch = q->epoch;
  }
  r->respond(response);
}

}  // namespace jackdaw::broker
