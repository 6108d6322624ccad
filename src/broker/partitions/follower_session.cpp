#include "follower_session.hpp"

#include <algorithm>
#include <utility>

#include "jackdaw/base/assert.hpp"

namespace jackdaw::broker {

void follower_session::list(const partition_key& key, entry& e) {
  e.requested_in = never;
  if (!std::exchange(e.is_listed, true)) news_.push_back(key);
}

void follower_session::follow(const partition_key& key, const fetch_position& at) {
  auto& e = entries_[key];
  if (e.is_wanted && e.at == at) return;
  if (!std::exchange(e.is_wanted, true)) ++wanted_;
  e.at = at;
  list(key, e);
}

void follower_session::leave(const partition_key& key) {
  const auto found = entries_.find(key);
  if (found == entries_.end() || !std::exchange(found->second.is_wanted, false)) return;
  --wanted_;
  list(key, found->second);
}

follower_session::request_number follower_session::next(protocol::fetch_request& request,
                                                        std::int32_t partition_max_bytes) {
  const auto number = ++last_;
  request.session_id = id_;
  request.session_epoch = epoch_;
  if (epoch_ != 0) epoch_ = epoch_ == INT32_MAX ? 1 : epoch_ + 1;
  std::vector<partition_key> wanted;
  std::vector<partition_key> unwanted;
  while (!news_.empty() && wanted.size() + unwanted.size() < named_max_) {
    const auto key = news_.front();
    news_.pop_front();
    const auto found = entries_.find(key);
    JD_ASSERT(found != entries_.end() && found->second.is_listed, to_string(key.topic_id), key.partition.value());
    auto& e = found->second;
    e.is_listed = false;
    if (e.is_wanted) {
      e.is_known = true;
      e.requested_in = number;
      wanted.push_back(key);
      continue;
    }
    if (e.is_known) unwanted.push_back(key);
    entries_.erase(found);
  }
  name(request, wanted, partition_max_bytes);
  std::sort(unwanted.begin(), unwanted.end());
  auto& forgotten = request.forgotten_topics_data;
  for (const auto& key : unwanted) {
    if (forgotten.empty() || forgotten.back().topic_id != key.topic_id)
      forgotten.emplace_back().topic_id = key.topic_id;
    forgotten.back().partitions.push_back(key.partition);
  }
  return number;
}

void follower_session::name(protocol::fetch_request& request, std::vector<partition_key>& wanted,
                            std::int32_t partition_max_bytes) {
  std::sort(wanted.begin(), wanted.end());
  auto& topics = request.topics;
  for (const auto& key : wanted) {
    if (topics.empty() || topics.back().topic_id != key.topic_id) topics.emplace_back().topic_id = key.topic_id;
    const auto& at = entries_.at(key).at;
    auto& row = topics.back().partitions.emplace_back();
    row.partition = key.partition;
    row.current_leader_epoch = at.epoch;
    row.fetch_offset = at.from;
    row.last_fetched_epoch = at.last_fetched;
    row.log_start_offset = at.log_start;
    row.partition_max_bytes = partition_max_bytes;
  }
}

void follower_session::answered(std::int32_t session_id) {
  if (id_ != 0) return;
  if (session_id == 0) return lost();  // the leader has no room: all partitions are named again, part by part
  id_ = session_id;
  epoch_ = 1;
}

bool follower_session::is_awaited(const partition_key& key, request_number number) const noexcept {
  const auto found = entries_.find(key);
  return found != entries_.end() && found->second.is_wanted && found->second.requested_in <= number;
}

void follower_session::lost() {
  id_ = epoch_ = 0;
  for (auto at = entries_.begin(); at != entries_.end();) {
    auto& e = at->second;
    e.is_known = false;
    if (e.is_wanted) list(at->first, e);
    // next() erases a listed entry that isn't wanted when its turn comes.
    at = e.is_wanted || e.is_listed ? std::next(at) : entries_.erase(at);
  }
}

}  // namespace jackdaw::broker
