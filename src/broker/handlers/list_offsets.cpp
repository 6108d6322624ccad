// ListOffsets: where a partition begins and ends, and where a point in time lies in it.
#include "jackdaw/protocol/messages/list_offsets.hpp"

#include <algorithm>
#include <map>

#include "handlers.hpp"
#include "internal_topics.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/protocol/frames.hpp"
#include "partition_answers.hpp"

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
  std::int64_t asked_timestamp = 0;
  leader_epoch current_leader_epoch;
  bool read_committed = false;
  bool to_log_end = false;

  std::int64_t timestamp = -1;
  offset at{-1};
  leader_epoch epoch;
};

offset visible_end(const hosted_partition& p, const offset_question& q) {
  if (q.to_log_end) return p.log->log_end_offset();
  return q.read_committed ? p.log->last_stable_offset(p.high_watermark()) : p.high_watermark();
}

// After a change of leader the end is unknown until the high watermark has reached the start of the new epoch: a client
// that was told an earlier offset would go back (KIP-207).
bool is_end_unknown(const hosted_partition& p, const offset_question& q) {
  const auto* l = p.as_leading();
  return l != nullptr && !q.to_log_end && l->core.high_watermark() < l->core.epoch_start();
}

void answer_by_time(shard_state& owner, hosted_partition& p, offset_question& q, unique_function<void()> finished) {
  struct search {
    log::timestamp_lookup lookup;
    result<std::optional<log::timestamp_and_offset>> outcome = std::optional<log::timestamp_and_offset>{};
  };
  const offset end = visible_end(p, q);
  const auto before = log::compactions(*p.log);
  auto s = std::make_shared<search>(search{q.asked_timestamp == max_timestamp
                                               ? p.log->find_max_timestamp(end)
                                               : p.log->find_timestamp({q.asked_timestamp}, end)});
  owner.env.run_on_worker(
      work_class::read, [s] { s->outcome = s->lookup.run(); },
      [s, &q, &owner, before, is_end_unknown = is_end_unknown(p, q), finished = std::move(finished)]() mutable {
        // Compaction has replaced the files that were searched.
        auto* now = owner.partitions.find_open({q.topic_id, q.partition});
        if (now != nullptr && log::compactions(*now->log) != before)
          return answer_by_time(owner, *now, q, std::move(finished));
        if (!s->outcome) {
          q.error = error_code::kafka_storage_error;
        } else if (const auto& found = *s->outcome) {
          q.timestamp = found->timestamp.value;
          q.at = found->at;
          q.epoch = found->epoch;
        } else if (is_end_unknown) {
          q.error = error_code::offset_not_available;
        }
        finished();
      });
}

void look_up(shard_state& owner, hosted_partition& p, offset_question& q, unique_function<void()> finished) {
  q.error = check_leader_epoch(q.current_leader_epoch, p.epoch);
  if (q.error != error_code::none) return finished();
  switch (q.asked_timestamp) {
    case latest:
      if (is_end_unknown(p, q)) {
        q.error = error_code::offset_not_available;
        return finished();
      }
      q.at = visible_end(p, q);
      q.epoch = p.epoch;
      return finished();
    case earliest:
    case earliest_local:
      q.at = p.log->log_start_offset();
      q.epoch = p.log->epochs().epoch_at(q.at).value_or(p.epoch);
      return finished();
    case latest_tiered:
    case earliest_pending_upload:
      return finished();  // nothing is in remote storage: "unknown", as Kafka answers without tiers
    default: return answer_by_time(owner, p, q, std::move(finished));
  }
}

void work(shard_state& owner, offset_question& q, unique_function<void()> finished) {
  auto answer = [&q, &owner, finished = std::move(finished)]() mutable {
    const auto find = [&q, &owner](hosted_partition& p, unique_function<void()> done) {
      look_up(owner, p, q, std::move(done));
    };
    when_open(owner, q, std::move(finished), find, q.to_log_end);
  };
  // Records of an internal topic are made when clients read it, so its end is known once the view is complete.
  auto& views = owner.internal->views;
  if (q.error != error_code::none || !views.is_one(q.topic_id)) return answer();
  views.look({q.topic_id, q.partition}, true, std::move(answer));
}

// Questions for one broker that leads their partitions by now, and where its answers belong.
struct asked_elsewhere {
  list_offsets_request request;
  std::vector<offset_question*> questions;  // in the request's order
};

struct list_offsets_operation {
  request_ptr r;
  list_offsets_request asked;
  distinct_partitions named;
  std::vector<offset_question> filled;
  std::size_t left = 0;  // brokers that were asked and haven't answered

  std::vector<offset_question> questions();
  std::map<broker_id, asked_elsewhere> elsewhere();
  void answer() const;
};

std::vector<offset_question> list_offsets_operation::questions() {
  std::vector<offset_question> items;
  const auto& image = *r->home().image;
  for (const auto& t : asked.topics) {
    for (const auto& p : t.partitions) {
      const auto [number, is_new] = named.number_of(t.name, p.partition_index);
      if (!is_new) {
        items[number].error = error_code::invalid_request;
        continue;
      }
      JD_ASSERT(number == items.size(), number, items.size());
      auto& q = items.emplace_back(ask_partition<offset_question>(image, t.name, p.partition_index));
      q.asked_timestamp = p.timestamp;
      q.current_leader_epoch = p.current_leader_epoch;
      q.read_committed = asked.isolation_level == 1;
      q.to_log_end = asked.replica_id == debugging_consumer;
      if (p.timestamp < earliest_pending_upload || r->version() < version_of(p.timestamp))
        q.error = error_code::unsupported_version;
      if (!is_isolation_level(asked.isolation_level)) q.error = error_code::invalid_request;
    }
  }
  return items;
}

std::map<broker_id, asked_elsewhere> list_offsets_operation::elsewhere() {
  std::map<broker_id, asked_elsewhere> out;
  if (asked.replica_id != a_consumer) return out;
  const auto& shard = r->home();
  for (const auto& t : named.topics()) {
    for (const auto number : t.questions) {
      auto& q = filled[number];
      if (q.error != error_code::not_leader_or_follower) continue;
      const auto* now = shard.image->find_partition(q.topic_id, q.partition);
      // Only if the leader epoch is newer than the client's, so that brokers with different images can't send a
      // question in a circle.
      if (now == nullptr || now->leader.value() < 0 || now->leader == shard.node_id()) continue;
      if (now->leader_epoch <= q.current_leader_epoch) continue;
      auto& to = out[now->leader];
      to.request.replica_id = asked.replica_id;
      to.request.isolation_level = asked.isolation_level;
      to.request.timeout_ms = asked.timeout_ms;
      auto& topics = to.request.topics;
      if (topics.empty() || topics.back().name != t.name) topics.emplace_back().name = t.name;
      auto& row = topics.back().partitions.emplace_back();
      row.partition_index = q.partition;
      row.current_leader_epoch = now->leader_epoch;
      row.timestamp = q.asked_timestamp;
      to.questions.push_back(&q);
    }
  }
  return out;
}

void take_offsets(const asked_elsewhere& of, const buffer& frame, std::int16_t version) {
  const auto came = protocol::decode_response<list_offsets_response>(frame.view(), version);
  if (!came) return;
  std::size_t at = 0;
  for (const auto& topic : came->body.topics) {
    for (const auto& row : topic.partitions) {
      if (at == of.questions.size() || of.questions[at]->partition != row.partition_index) return;
      auto& q = *of.questions[at++];
      if (row.error_code != error_code::none && row.error_code != error_code::offset_not_available) continue;
      q.error = row.error_code;
      q.timestamp = row.timestamp;
      q.at = row.offset;
      q.epoch = row.leader_epoch;
    }
  }
}

// Clients ask the last leader that they know, and some don't ask again when the leader has changed (librdkafka's admin
// client gives up at once). So this broker asks the new leaders; partitions without an answer stay refused.
void ask_leaders(const std::shared_ptr<list_offsets_operation>& op) {
  auto& shard = op->r->home();
  auto shares = op->elsewhere();
  op->left = shares.size();
  if (shares.empty()) return op->answer();
  const std::int16_t version = std::max(op->r->version(), first_with_epochs);
  for (auto& [leader, share] : shares) {
    protocol::request_header header;
    header.api_version = version;
    auto frame = protocol::encode_request_frame(std::move(header), share.request);
    const auto to = shard.address_of_broker(leader);
    auto ended = [op, share = std::move(share), version](const result<std::shared_ptr<buffer>>& came) {
      if (came) take_offsets(share, **came, version);
      if (--op->left == 0) op->answer();
    };
    if (frame && to) {
      shard.env.call_peer(*to, peer_lane::relay, std::move(*frame), std::move(ended));
    } else {
      shard.env.post(shard.id(),
                     [ended = std::move(ended)](broker::shard&) { ended(fail(errc::unreachable, "it is gone")); });
    }
  }
}

void list_offsets_operation::answer() const {
  list_offsets_response message;
  for (const auto& t : named.topics()) {
    auto& topic = message.topics.emplace_back();
    topic.name = t.name;
    for (const auto number : t.questions) {
      JD_ASSERT(number < filled.size(), number, filled.size(), t.name);
      const auto& q = filled[number];
      auto& row = topic.partitions.emplace_back();
      row.partition_index = q.partition;
      const bool is_new_to_client = q.error == error_code::offset_not_available && r->version() < 5;
      row.error_code = is_new_to_client ? error_code::leader_not_available : q.error;
      row.timestamp = q.timestamp;
      row.offset = q.at;
      row.leader_epoch = q.epoch;
    }
  }
  r->respond(message);
}

}  // namespace

void handle_list_offsets(request_ptr r) {
  auto op = std::make_shared<list_offsets_operation>();
  op->r = std::move(r);
  if (!op->r->decode(op->asked)) return;
  auto& shard = op->r->home();
  auto items = op->questions();
  scatter<offset_question>::run(shard, std::move(items), work, [op](std::vector<offset_question> filled) {
    op->filled = std::move(filled);
    ask_leaders(op);
  });
}

}  // namespace jackdaw::broker
