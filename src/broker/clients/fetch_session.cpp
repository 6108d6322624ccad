#include "fetch_session.hpp"

#include <algorithm>

#include "jackdaw/base/assert.hpp"

namespace jackdaw::broker {

// A place and an entry of the index, with what they point at, and what the partition's owner notes.
std::size_t fetch_session::cost_of(const fetch_target& target) noexcept {
  return sizeof(place) + sizeof(key) + 2 * target.topic_name.size() + 120;
}

void fetch_session::put(fetch_target target, bool by_replica) {
  const auto [found, is_new] =
      index_.try_emplace(key_of(target.topic_id, target.topic_name, target.partition), slot{0});
  if (is_new) {
    if (free_.empty()) {
      found->second = static_cast<slot>(places_.size());
      places_.emplace_back();
    } else {
      found->second = free_.back();
      free_.pop_back();
    }
    places_[found->second].value = {};
    places_[found->second].is_used = true;
  } else {
    const auto before = cost_of(places_[found->second].value.target);
    JD_ASSERT(bytes_ >= before, id_, bytes_);
    bytes_ -= before;
  }
  bytes_ += cost_of(target);
  auto& value = places_[found->second].value;
  value.target = std::move(target);
  // A follower that restarts a fetch ignores the responses in flight, which may have carried the high watermark.
  if (by_replica && !value.was_given) value.high_watermark_sent = no_offset;
  value.was_given = false;
  set_due(found->second);
}

std::optional<fetch_target> fetch_session::forget(const uuid& topic_id, const std::string& topic_name,
                                                  partition_id partition) {
  const auto found = index_.find(key_of(topic_id, topic_name, partition));
  if (found == index_.end()) return std::nullopt;
  auto& p = places_[found->second];
  JD_ASSERT(p.is_used, id_, found->second);
  bytes_ -= cost_of(p.value.target);
  p.is_used = false;
  free_.push_back(found->second);
  index_.erase(found);
  JD_ASSERT(index_.size() + free_.size() == places_.size() && bytes_ >= sizeof(fetch_session), id_, index_.size());
  return std::move(p.value.target);
}

fetch_session::entry* fetch_session::find(slot at, const fetch_target& target) {
  if (at >= places_.size() || !places_[at].is_used) return nullptr;
  auto& value = places_[at].value;
  const bool same = value.target.partition == target.partition && value.target.topic_name == target.topic_name &&
                    (!by_topic_id_ || value.target.topic_id == target.topic_id);
  return same ? &value : nullptr;
}

void fetch_session::set_due(slot at) {
  if (at < places_.size() && places_[at].is_used && !std::exchange(places_[at].is_due, true)) due_.push_back(at);
}

void fetch_session::want_bytes(std::int64_t bytes) {
  if (bytes <= wanted_bytes_) return;
  wanted_bytes_ = bytes;
  set_all_due();
}

void fetch_session::want_committed(bool read_committed) {
  if (std::exchange(read_committed_, read_committed) != read_committed) set_all_due();
}

void fetch_session::set_all_due() {
  for (slot s = 0; s < places_.size(); ++s) set_due(s);
}

std::vector<fetch_session::slot> fetch_session::take_due() {
  auto out = std::exchange(due_, {});
  std::erase_if(out, [this](slot s) {
    places_[s].is_due = false;
    return !places_[s].is_used || places_[s].value.was_given;
  });
  return out;
}

std::shared_ptr<fetch_session> fetch_session_cache::find(std::int32_t id, time_point now) {
  const auto found = sessions_.find(id);
  if (found == sessions_.end()) return nullptr;
  found->second.last_used = now;
  by_use_.splice(by_use_.end(), by_use_, found->second.by_use);
  return found->second.session;
}

fetch_session* fetch_session_cache::find_numbered(std::uint64_t number) const noexcept {
  const auto found = by_number_.find(number);
  return found == by_number_.end() ? nullptr : found->second;
}

std::shared_ptr<fetch_session> fetch_session_cache::create(const wanted& w, random_source& random, time_point now) {
  auto& pool = w.is_replica ? pools_.followers : pools_.consumers;
  if (pool.slots.limit() == 0) return nullptr;
  auto place = acquire(pool.slots, 1, now);
  auto bytes = place ? acquire(pool.bytes, sizeof(fetch_session), now) : budget_lease();
  if (!bytes) return nullptr;
  std::int32_t id = 0;
  while (id == 0 || sessions_.contains(id)) id = static_cast<std::int32_t>(random.next() & INT32_MAX);
  auto session = std::make_shared<fetch_session>(id, w.by_topic_id, w.number);
  by_use_.push_back(id);
  sessions_.emplace(id, slot{session, std::move(place), std::move(bytes), now, &pool, std::prev(by_use_.end())});
  by_number_.emplace(w.number, session.get());
  use_.used_bytes += session->bytes();
  JD_ASSERT(sessions_.size() == by_use_.size(), sessions_.size(), by_use_.size());
  return session;
}

bool fetch_session_cache::keep(const fetch_session& session, time_point now) {
  auto& s = sessions_.at(session.id());
  const auto before = s.bytes.amount();
  JD_ASSERT(s.session.get() == &session && use_.used_bytes >= before, session.id(), before);
  // This session is in use, so acquire() doesn't evict it.
  if (session.bytes() > before && !acquire(s.pool->bytes, session.bytes() - before, now)) {
    remove(session.id());
    return false;
  }
  s.bytes.resize(session.bytes());
  use_.used_bytes = use_.used_bytes - before + session.bytes();
  return true;
}

budget_lease fetch_session_cache::acquire(shared_budget& from, std::size_t amount, time_point now) {
  auto lease = from.try_lease(amount);
  while (!lease && evict_oldest_if_idle(now)) lease = from.try_lease(amount);
  if (lease) return lease;
  ++use_.refused;
  // A client without a session asks for one in every fetch, which must not wake every shard.
  constexpr duration eviction_interval = std::chrono::seconds(5);
  auto due = pools_.next_eviction.load();
  if (due <= now && pools_.next_eviction.compare_exchange_strong(due, now + eviction_interval))
    notify_.evict_on_all_shards();
  return lease;
}

bool fetch_session_cache::evict_oldest_if_idle(time_point now) {
  if (by_use_.empty() || now - sessions_.at(by_use_.front()).last_used < idle_) return false;
  remove(by_use_.front());
  ++evicted_;
  return true;
}

void fetch_session_cache::evict_idle(time_point now) {
  while (evict_oldest_if_idle(now)) {
  }
}

void fetch_session_cache::remove_numbered(std::uint64_t number) {
  if (const auto* session = find_numbered(number)) remove(session->id());
}

void fetch_session_cache::remove(std::int32_t id) {
  const auto found = sessions_.find(id);
  if (found == sessions_.end()) return;
  const auto session = found->second.session;
  by_use_.erase(found->second.by_use);
  by_number_.erase(session->number());
  use_.used_bytes -= found->second.bytes.amount();
  sessions_.erase(found);
  JD_ASSERT(sessions_.empty() == (use_.used_bytes == 0), sessions_.size(), use_.used_bytes);
  notify_.ended(*session);
}

}  // namespace jackdaw::broker
