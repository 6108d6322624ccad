#include "follower_session.hpp"

#include <algorithm>
#include <utility>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/protocol/fetch_window.hpp"

namespace jackdaw::broker {

void follower_session::list(const partition_key& key, entry& e) {
  if (!std::exchange(e.is_listed, true)) news_.push_back(key);
}

void follower_session::follow(const partition_key& key, const fetch_position& at) {
  auto& e = entries_[key];
  const bool is_same_fetch = e.is_wanted && e.at.fetch_id == at.fetch_id;
  if (is_same_fetch && (e.is_held || e.at == at)) return;
  if (!is_same_fetch || (!e.is_streaming && e.at.from != at.from)) {
    e.requested_in = never;
    e.is_streaming = false;
  }
  e.is_held = false;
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

void follower_session::hold(const partition_key& key) { entries_.at(key).is_held = true; }

void follower_session::stream(const partition_key& key) { entries_.at(key).is_streaming = true; }

follower_session::positions follower_session::leave_if(unique_function<bool(const partition_key&)> matches) {
  positions left;
  for (const auto& [key, e] : entries_) {
    if (e.is_wanted && !e.is_held && matches(key)) left.emplace_back(key, e.at);
  }
  for (const auto& [key, at] : left) leave(key);
  return left;
}

follower_session::request_number follower_session::next(protocol::fetch_request& request,
                                                        std::int32_t partition_max_bytes) {
  const auto number = ++last_;
  request.session_id = id_;
  request.session_epoch = epoch_;
  if (epoch_ != 0) epoch_ = epoch_ == INT32_MAX ? 1 : epoch_ + 1;
  std::vector<partition_key> wanted;
  wanted.reserve(std::min(news_.size(), named_max_));
  std::vector<partition_key> unwanted;
  while (!news_.empty() && wanted.size() + unwanted.size() < named_max_) {
    const auto key = news_.front();
    news_.pop_front();
    const auto found = entries_.find(key);
    JD_ASSERT(found != entries_.end() && found->second.is_listed, to_string(key.topic_id), key.partition.value());
    auto& e = found->second;
    e.is_listed = false;
    if (e.is_wanted && e.is_held) continue;
    if (e.is_wanted) {
      e.is_known = true;
      e.requested_in = std::min(e.requested_in, number);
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
  orders_.clear();
  stored_.clear();
  bool has_unstored = false;
  auto& topics = request.topics;
  for (const auto& key : wanted) {
    if (topics.empty() || topics.back().topic_id != key.topic_id) topics.emplace_back().topic_id = key.topic_id;
    if (key.topic_id == wanted.front().topic_id && key.topic_id == wanted.back().topic_id)
      topics.back().partitions.reserve(wanted.size());
    const auto& e = entries_.at(key);
    const auto& at = e.at;
    auto& row = topics.back().partitions.emplace_back();
    row.partition = key.partition;
    row.current_leader_epoch = at.epoch;
    row.fetch_offset = at.from;
    row.last_fetched_epoch = at.last_fetched;
    row.log_start_offset = at.log_start;
    row.partition_max_bytes = partition_max_bytes;
    // Otherwise the leader would send the records again that are on their way.
    const bool only_acknowledges = e.is_streaming || e.requested_in < last_;
    protocol::entry_values::append(orders_, static_cast<std::int64_t>(at.fetch_id), only_acknowledges);
    protocol::entry_values::append(stored_, at.stored_end.value(), false);
    has_unstored = has_unstored || at.stored_end < at.from;
  }
  if (!orders_.empty()) request.unknown_tags.add({protocol::entry_values::tag, orders_});
  if (has_unstored) request.unknown_tags.add({protocol::stored_positions_tag, stored_});
}

void follower_session::answered(std::int32_t session_id) {
  if (id_ != 0) return;
  if (session_id == 0) return lost();  // the leader has no room: all partitions are named again, part by part
  id_ = session_id;
  epoch_ = 1;
}

const fetch_position* follower_session::awaited_fetch(const partition_key& key, request_number number) const noexcept {
  const auto found = entries_.find(key);
  if (found == entries_.end()) return nullptr;
  const auto& e = found->second;
  if (!e.is_wanted || e.is_held || e.requested_in > number) return nullptr;
  return &e.at;
}

void follower_session::lost() {
  id_ = epoch_ = 0;
  for (auto at = entries_.begin(); at != entries_.end();) {
    auto& e = at->second;
    e.is_known = e.is_streaming = false;
    e.requested_in = never;
    if (e.is_held && std::exchange(e.is_wanted, false)) --wanted_;
    if (e.is_wanted) list(at->first, e);
    // next() erases a listed entry that isn't wanted when its turn comes.
    at = e.is_wanted || e.is_listed ? std::next(at) : entries_.erase(at);
  }
}

}  // namespace jackdaw::broker
