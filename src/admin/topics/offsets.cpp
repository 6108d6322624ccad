#include "jackdaw/admin/offsets.hpp"

#include "jackdaw/admin/requests.hpp"
#include "jackdaw/protocol/messages/delete_records.hpp"
#include "jackdaw/protocol/messages/list_offsets.hpp"

namespace jackdaw::admin {

using protocol::error_code;
using clock = std::chrono::steady_clock;

namespace {

constexpr int tries_max = 20;
// A broker that died is missed after 9 s (broker.session.timeout.ms). Then others lead its partitions.
constexpr std::chrono::seconds succession_time{12};

// What has to be asked for again, and why, where a leader can't be reached.
struct open_questions {
  std::vector<partition_id> partitions;
  std::optional<failure> silence;
};

failure no_leader(std::string_view topic, partition_id p) {
  return {failure_kind::failed, "topic '" + std::string(topic) + "' partition " + std::to_string(p.value()) +
                                    " has no leader; see: jackdaw topic describe " + std::string(topic)};
}

// One leader's share.
void ask_leader(net::client& client, broker_id leader, std::string_view topic,
                const std::vector<partition_id>& partitions, std::int64_t timestamp,
                std::map<partition_id, offset>& found, open_questions& again) {
  protocol::list_offsets_request request;
  request.replica_id = broker_id{-1};
  auto& asked = request.topics.emplace_back();
  asked.name = topic;
  for (const partition_id p : partitions) asked.partitions.push_back({p, {}, timestamp, {}});
  auto answered = client.call<protocol::list_offsets_response>(request, leader);
  if (!answered && answered.error().code == errc::closed) {
    // It may be stopping: then another one leads, or will.
    again.partitions.insert(again.partitions.end(), partitions.begin(), partitions.end());
    again.silence = failure(answered.error());
    return;
  }
  if (!answered) throw failure(answered.error());
  for (const auto& t : answered->body.topics) {
    for (const auto& p : t.partitions) {
      if (p.error_code == error_code::none) {
        found[p.partition_index] = p.offset;
      } else if (is_retriable(p.error_code)) {
        again.partitions.push_back(p.partition_index);
      } else {
        throw refused("topic '" + std::string(topic) + "' partition " + std::to_string(p.partition_index.value()),
                      p.error_code);
      }
    }
  }
}

void ask_leaders(net::client& client, std::string_view topic, const std::vector<partition_id>& partitions,
                 std::int64_t timestamp, std::map<partition_id, offset>& found, open_questions& again) {
  std::map<broker_id, std::vector<partition_id>> by_leader;
  for (const partition_id p : partitions) {
    const auto* known = client.metadata().partition(topic, p);
    if (known == nullptr) {
      throw usage("topic '" + std::string(topic) + "' has no partition " + std::to_string(p.value()));
    }
    if (known->leader.value() < 0) {
      again.partitions.push_back(p);
    } else {
      by_leader[known->leader].push_back(p);
    }
  }
  for (const auto& [leader, share] : by_leader) {
    ask_leader(client, leader, topic, share, timestamp, found, again);
  }
}

// Nothing: the leader has moved or is gone, and `why` says which.
std::optional<offset> delete_at_leader(net::client& client, const std::string& topic, partition_id partition,
                                       offset before, failure& why) {
  const auto what = "topic '" + topic + "' partition " + std::to_string(partition.value());
  const auto* known_topic = client.metadata().topic(topic);
  if (known_topic != nullptr && known_topic->error != error_code::none) throw refused(what, known_topic->error);
  const auto* known = client.metadata().partition(topic, partition);
  if (known == nullptr) throw refused(what, error_code::unknown_topic_or_partition);
  why = no_leader(topic, partition);
  if (known->leader.value() < 0) return std::nullopt;
  protocol::delete_records_request request;
  request.timeout_ms = timeout_of(client);
  request.topics.emplace_back().name = topic;
  request.topics.back().partitions.push_back({partition, before, {}});
  const auto answered = client.call<protocol::delete_records_response>(request, known->leader);
  if (!answered) {
    why = failure(answered.error());
    if (answered.error().code != errc::closed) throw failure(why);
    return std::nullopt;
  }
  for (const auto& t : answered->body.topics) {
    for (const auto& p : t.partitions) {
      if (p.error_code == error_code::none) return offset{p.low_watermark};
      why = refused(what, p.error_code);
      if (!wants_metadata_refresh(p.error_code)) throw failure(why);
    }
  }
  return std::nullopt;
}

}  // namespace

offset delete_records(net::client& client, const std::string& topic, partition_id partition, offset before) {
  const auto until = clock::now() + succession_time;
  if (client.metadata().topic(topic) == nullptr) need(client.refresh_metadata(std::vector{topic}));
  for (failure why;;) {
    if (const auto start = delete_at_leader(client, topic, partition, before, why)) return *start;
    if (clock::now() >= until) throw failure(why);
    client.poll(retry_pause);
    const auto fresh = client.refresh_metadata(std::vector{topic});
    if (!fresh && fresh.error().code != errc::closed) throw failure(fresh.error());
  }
}

std::map<partition_id, offset> list_offsets(net::client& client, std::string_view topic,
                                            const std::vector<partition_id>& partitions, std::int64_t timestamp) {
  std::map<partition_id, offset> found;
  open_questions left{partitions, std::nullopt};
  const auto until = clock::now() + succession_time;
  for (int tries = 0; !left.partitions.empty();) {
    open_questions again;
    ask_leaders(client, topic, left.partitions, timestamp, found, again);
    left = std::move(again);
    if (left.partitions.empty()) break;
    if (left.silence && clock::now() >= until) throw *left.silence;
    if (!left.silence && ++tries == tries_max) throw no_leader(topic, left.partitions.front());
    client.poll(retry_pause);
    const auto fresh = client.refresh_metadata(std::vector{std::string(topic)});
    if (!fresh && fresh.error().code != errc::closed) throw failure(fresh.error());
  }
  return found;
}

std::vector<partition_id> all_partitions(const net::topic_metadata& topic) {
  std::vector<partition_id> out;
  for (const auto& p : topic.partitions) out.push_back(p.id);
  return out;
}

const net::topic_metadata* find_topic(net::client& client, std::string_view name) {
  auto found = client.topic(name, std::chrono::milliseconds(0));
  if (found) return *found;
  failure f(found.error());
  if (f.status == failure_kind::not_found) f.text += "; see: jackdaw topic list";
  throw f;
}

}  // namespace jackdaw::admin
