// Requests that ask one thing of each of many partitions: each partition's owner fills its row of the answer.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "jackdaw/protocol/error_codes.hpp"
#include "partitions/partition_store.hpp"
#include "scatter.hpp"

namespace jackdaw::broker {

// What every item of such a request has. `error` starts as none; work leaves items alone that already failed.
struct partition_question {
  std::string_view topic;  // a view of the request, or of an image that the handler keeps
  uuid topic_id;
  partition_id partition;
  protocol::error_code error = protocol::error_code::none;
  std::string error_message;
};

// A question about the partition, with an error if there is no such partition.
template <class Question>
Question ask_partition(const metadata::image& image, std::string_view topic, partition_id partition) {
  Question q;
  q.topic = topic;
  q.partition = partition;
  const auto* known = image.find_topic(topic);
  if (known == nullptr || !known->has(partition)) {
    q.error = protocol::error_code::unknown_topic_or_partition;
  } else {
    q.topic_id = known->id();
  }
  return q;
}

// The question's partition with its log open, good until the next wait. Null if the question had failed before, or
// fails here. Only the leader answers, unless `any_replica` may.
inline task<partition*> open_partition(shard_state& owner, partition_question* q, bool any_replica = false) {
  if (q->error != protocol::error_code::none) co_return nullptr;
  const partition_key key{q->topic_id, q->partition};
  const auto found = co_await wait_for<open_outcome>([&](resumer<open_outcome> done) {
    if (any_replica) return owner.partitions.with_held(key, std::move(done));
    owner.partitions.with_open(key, std::move(done));
  });
  if (found) co_return *found;
  q->error = found.error().code;
  q->error_message = found.error().detail;
  co_return nullptr;
}

// 0 reads uncommitted, 1 committed.
inline bool is_isolation_level(std::int8_t level) { return level == 0 || level == 1; }

// The questions of a request whose answer has every topic, and in it every partition, once.
template <class Question>
class distinct_questions {
 public:
  // The question about the partition, and whether this call has added it.
  std::pair<Question*, bool> ask(const metadata::image& image, std::string_view topic, partition_id partition) {
    const auto [number, is_new] = numbers_.try_emplace({topic, partition}, all.size());
    if (is_new) all.push_back(ask_partition<Question>(image, topic, partition));
    topic_ranks_.try_emplace(topic, topic_ranks_.size());
    return {&all[number->second], is_new};
  }
  // Topics, and the partitions of each, in the order in which they were first named.
  std::vector<Question*> by_topic() {
    std::vector<std::vector<Question*>> topics(topic_ranks_.size());
    for (auto& q : all) topics[topic_ranks_.at(q.topic)].push_back(&q);
    std::vector<Question*> ordered;
    for (const auto& questions : topics) ordered.insert(ordered.end(), questions.begin(), questions.end());
    return ordered;
  }

  std::vector<Question> all;

 private:
  std::map<std::pair<std::string_view, partition_id>, std::size_t> numbers_;
  std::map<std::string_view, std::size_t> topic_ranks_;
};

// -1: the client doesn't say which epoch it knows.
inline protocol::error_code check_leader_epoch(leader_epoch asked, leader_epoch ours) {
  if (asked == leader_epoch{-1} || asked == ours) return protocol::error_code::none;
  return asked < ours ? protocol::error_code::fenced_leader_epoch : protocol::error_code::unknown_leader_epoch;
}

}  // namespace jackdaw::broker
