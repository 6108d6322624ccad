#include "fetch_session.hpp"

#include <algorithm>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/base/bytes.hpp"

namespace jackdaw::broker {
namespace {

constexpr std::size_t session_entry_bytes = sizeof(fetch_session::entry) + 200;
std::size_t bytes_of(const fetch_session::topic& t) noexcept { return 400 + 3 * t.key.size(); }

}  // namespace

// ---- partitions

std::string_view fetch_session::key_of(const uuid& id, std::string_view name) const noexcept {
  return by_topic_id_ ? as_text(std::as_bytes(std::span(&id, 1))) : name;
}

fetch_session::topic& fetch_session::topic_of(const uuid& id, std::string_view name) {
  const auto key = key_of(id, name);
  auto found = topics_.find(key);
  if (found == topics_.end()) {
    found = topics_.emplace(key, topic{std::string(key), {}}).first;
    bytes_ += bytes_of(found->second);
  }
  if (found->second.name != name) found->second.name = name;
  return found->second;
}

fetch_session::entry& fetch_session::put(topic& of, fetch_target target, bool by_replica) {
  const auto [found, is_new] = of.entries.try_emplace(target.partition);
  if (is_new) {
    if (free_.empty()) {
      free_.push_back(static_cast<std::uint32_t>(entries_.size()));
      entries_.emplace_back().slot = free_.back();
      bytes_ += session_entry_bytes;
    }
    found->second = free_.back();
    free_.pop_back();
  }
  auto& e = entries_[found->second];
  if (!is_new) target.topic_id = e.target.topic_id;  // a read has looked up the name
  if (!is_new && id_ == 0 && target == e.target) return e;
  e.of = &of;
  e.target = target;
  // A follower that restarts a fetch ignores the responses in flight, which may have carried the high watermark.
  if (by_replica && !e.was_given) e.high_watermark_sent = no_offset;
  e.was_given = e.is_armed = false;
  e.acknowledged.reset();
  queue(e);
  return e;
}

fetch_session::entry* fetch_session::find(const uuid& topic_id, std::string_view topic_name, partition_id partition) {
  const auto t = topics_.find(key_of(topic_id, topic_name));
  if (t == topics_.end()) return nullptr;
  const auto found = t->second.entries.find(partition);
  return found != t->second.entries.end() ? &entries_[found->second] : nullptr;
}

void fetch_session::forget(entry& e) {
  topic& of = *e.of;
  of.entries.erase(e.target.partition);
  if (of.entries.empty()) {
    bytes_ -= bytes_of(of);
    topics_.erase(topics_.find(of.key));
  }
  free_.push_back(static_cast<std::uint32_t>(e.slot));
  e = {.slot = e.slot + (session_slot{1} << 32), .target = {}, .is_due = e.is_due};
}

// ---- what must be read

void fetch_session::set_terms(read_terms terms) {
  terms.version = terms_.version;
  if (terms == terms_) return;
  terms_ = std::move(terms);
  ++terms_.version;
  set_all_due();
}

void fetch_session::queue(entry& e) {
  if (!std::exchange(e.is_due, true)) due_.push_back(static_cast<std::uint32_t>(e.slot));
}

bool fetch_session::set_due(session_slot slot) {
  auto* e = find(slot);
  if (e == nullptr || e->of == nullptr) return false;
  e->given_end = no_offset;
  e->is_armed = false;
  if (!e->was_given) queue(*e);
  return !e->was_given;
}

void fetch_session::set_all_due() {
  for (const auto& e : entries_) set_due(e.slot);
}

void fetch_session::set_changes_due() {
  for (const auto slot : changed_) set_due(slot);
  changed_.clear();
}

void fetch_session::refresh(time_point now) {
  if (now < refresh_at_) return;
  refresh_at_ = now + std::chrono::milliseconds(500);
  if (id_ == 0) set_all_due();
  set_changes_due();
}

// A consumer gets the same records again unless it sends another offset.
void fetch_session::gave(entry& e, offset end, bool holds) {
  e.given_end = e.is_due ? no_offset : end;
  e.was_given = holds;
  if (!holds) queue(e);
}

void fetch_session::move_ahead(entry& e, offset end) {
  if (!e.acknowledged) e.acknowledged = std::make_unique<fetch_target>(e.target);
  e.target.fetch_offset = end;
  e.target.last_fetched_epoch = {};
  e.target.is_ahead = true;
}

// ---- the cache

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

std::shared_ptr<fetch_session> fetch_session_cache::create_unlisted(bool by_topic_id, std::uint64_t number) {
  auto session = std::make_shared<fetch_session>(0, by_topic_id, number);
  unlisted_.emplace(number, unlisted{session, pools_.consumers.bytes.force_lease(0)});
  by_number_.emplace(number, session.get());
  return session;
}

std::shared_ptr<fetch_session> fetch_session_cache::find_unlisted(std::uint64_t number) const {
  const auto found = unlisted_.find(number);
  return found != unlisted_.end() ? found->second.session : nullptr;
}

bool fetch_session_cache::keep_unlisted(fetch_session& session) {
  if (session.entries().size() > 4 * session.size() + 256) return false;
  auto& held = unlisted_.at(session.number()).bytes;
  const auto& pool = pools_.consumers.bytes;
  if (session.bytes() > held.amount() && pool.used() + session.bytes() - held.amount() > pool.limit() / 2) return false;
  use_.used_bytes = use_.used_bytes - held.amount() + session.bytes();
  held.resize(session.bytes());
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
  if (const auto removed = unlisted_.extract(number)) {
    by_number_.erase(number);
    use_.used_bytes -= removed.mapped().bytes.amount();
    notify_.ended(*removed.mapped().session);
  } else if (const auto* session = find_numbered(number)) {
    remove(session->id());
  }
}

void fetch_session_cache::remove(std::int32_t id) {
  const auto found = sessions_.find(id);
  if (found == sessions_.end()) return;
  const auto session = found->second.session;
  by_use_.erase(found->second.by_use);
  by_number_.erase(session->number());
  use_.used_bytes -= found->second.bytes.amount();
  sessions_.erase(found);
  JD_ASSERT(!by_number_.empty() || use_.used_bytes == 0, use_.used_bytes);
  notify_.ended(*session);
}

}  // namespace jackdaw::broker
