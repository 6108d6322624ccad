#include "jackdaw/admin/offsets.hpp"

#include "jackdaw/admin/requests.hpp"
#include "jackdaw/protocol/messages/list_offsets.hpp"

namespace jackdaw::admin {

using protocol::error_code;
using clock = std::chrono::steady_clock;

namespace {

constexpr int tries_max = 20;

// What has to be asked for again, and why, where a leader can't be reached.
struct open_questions {
  std::vector<partition_id> partitions;
  std::optional<failure> silence;
};

protocol::list_offsets_request offsets_request(std::string_view topic, const std::vector<partition_id>& partitions,
                                               std::int64_t timestamp) {
  protocol::list_offsets_request request;
  request.replica_id = broker_id{-1};
  auto& asked = request.topics.emplace_back();
  asked.name = topic;
  for (const partition_id p : partitions) asked.partitions.push_back({p, {}, timestamp, {}});
  return request;
}

// One leader's share.
void collect_offsets(const result<net::answer<protocol::list_offsets_response>>& answered, std::string_view topic,
                     const std::vector<partition_id>& partitions, std::map<partition_id, offset>& found,
                     open_questions& again) {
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
  std::vector<broker_id> brokers;
  brokers.reserve(by_leader.size());
  for (const auto& [leader, share] : by_leader) brokers.push_back(leader);
  const auto make = [&](broker_id to, std::int16_t) { return offsets_request(topic, by_leader.at(to), timestamp); };
  for (const auto& [leader, response] : call_each<protocol::list_offsets_response>(client, brokers, make))
    collect_offsets(response, topic, by_leader.at(leader), found, again);
}

}  // namespace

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
    if (left.silence && client.has_expired()) throw *left.silence;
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
  if (f.status == failure_kind::not_found) f = {f.status, f.text, "see: jackdaw topic list"};
  if (const auto* known = client.metadata().topic(name)) f.code = known->error;
  f.message = f.text;  // the kafka-* tools would otherwise print a generic sentence for the code
  throw f;
}

failure no_leader(std::string_view topic, partition_id p) {
  return {failure_kind::failed,
          "topic '" + std::string(topic) + "' partition " + std::to_string(p.value()) + " has no leader",
          "see: jackdaw topic describe " + std::string(topic)};
}

}  // namespace jackdaw::admin
