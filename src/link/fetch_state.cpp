// Which session fetches each partition. fetch_responses.cpp and fetch_gaps.cpp have the requests and responses.
#include "jackdaw/link/fetch_state.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace jackdaw::link {
namespace {

using std::chrono::milliseconds;

constexpr duration longest_backoff = milliseconds(1000);
// Outside a fetch session, no error shows that the source has replaced the log.
constexpr duration verified_pause_max = std::chrono::seconds(2);

// Why the partition cannot be fetched, or an empty string.
std::string obstacle_at_source(const source_metadata& metadata, const mirror_source& mirror, partition_id id) {
  const auto* topic = metadata.find(mirror.name);
  if (topic == nullptr) return "the source's metadata lacks the topic";
  if (topic->error != protocol::error_code::none) return source_error("Metadata", topic->error);
  if (!topic->may_be(mirror.id)) return "the source's topic has another topic ID";
  if (id.value() >= std::ssize(topic->partitions)) return "the source's topic lacks the partition";
  const auto leader = topic->partitions[static_cast<std::size_t>(id.value())].leader;
  return metadata.brokers.contains(leader) ? "" : "the source partition has no leader";
}

}  // namespace

fetch_state::partition* fetch_state::find(const mirror_key& key) {
  const auto t = topics_.find(key.topic);
  if (t == topics_.end()) return nullptr;
  const auto p = t->second.partitions.find(key.partition);
  return p != t->second.partitions.end() ? &p->second : nullptr;
}

void fetch_state::add(const mirror_key& key, const mirror_source& source, time_point now) {
  if (const auto known = topics_.find(key.topic); known != topics_.end() && known->second.source.id != source.id)
    remove_topic(key.topic);
  auto& t = topics_[key.topic];
  update_source(t, source, now);
  by_name_[source.name] = key.topic;
  if (!source.id.is_zero()) by_source_id_[source.id] = key.topic;
  auto& p = t.partitions.try_emplace(key.partition, now).first->second;
  // An operator who resumes a stopped mirror accepts the tombstones that it misses until it catches up.
  if (std::exchange(p.was_stopped, source.is_stopped) && !source.is_stopped) {
    p.lag = fetch_lag(now);
    p.was_resumed = true;
    p.has_passed_removals = false;
    p.starts = {};
  }
  if (!source.is_active) {
    p.source = {};
    p.epochs.verified_in.reset();
    p.error.clear();
  }
  needs_metadata_ |= source.is_active && p.source.leader == broker_id{};
  schedule(key, p, source.is_active ? std::optional(now) : std::nullopt);
  place(key, p);
}

void fetch_state::remove(const mirror_key& key) {
  auto* p = find(key);
  if (p == nullptr) return;
  leave_session(key, *p);
  schedule(key, *p, std::nullopt);
  auto& t = topics_.at(key.topic);
  t.partitions.erase(key.partition);
  if (!t.partitions.empty()) return;
  // Forgetting a partition takes its topic's name.
  for (auto& [id, broker] : brokers_) broker.session.reset();
  if (const auto named = by_name_.find(t.source.name); named != by_name_.end() && named->second == key.topic)
    by_name_.erase(named);
  if (const auto known = by_source_id_.find(t.source.id); known != by_source_id_.end() && known->second == key.topic)
    by_source_id_.erase(known);
  topics_.erase(key.topic);
}

void fetch_state::remove_topic(const uuid& id) {
  while (topics_.contains(id)) remove({id, topics_.at(id).partitions.begin()->first});
}

void fetch_state::restart(time_point now) {
  for (auto& [id, t] : topics_) {
    for (auto& [index, p] : t.partitions) {
      leave_session({id, index}, p);
      p.source = {};
      p.epochs.verified_in.reset();
      p.read_replica = {};
      if (t.source.is_active) schedule({id, index}, p, now);
    }
  }
  brokers_.clear();
  needs_metadata_ = true;
}

void fetch_state::leave_session(const mirror_key& key, partition& p) {
  if (p.session == broker_id{}) return;
  auto& broker = brokers_.at(std::exchange(p.session, broker_id{}));
  broker.session.set(key, std::nullopt);
  if (std::exchange(p.is_confirmed, false)) p.lag.confirm(broker.responded_at);
}

void fetch_state::place(const mirror_key& key, partition& p) {
  const bool is_ready = topics_.at(key.topic).source.is_active && p.position && !p.is_backing_off;
  if (!is_ready || p.source.leader == broker_id{}) {
    p.read_replica = {};
    return leave_session(key, p);
  }
  const auto broker = p.read_replica != broker_id{} ? p.read_replica : p.source.leader;
  if (broker != p.session) leave_session(key, p);
  p.session = broker;
  const auto from = p.fetch_offset();
  // Below its log start offset the source knows no epochs, and the mirror may have only its own empty batch.
  const auto last_epoch = from > p.source_start ? p.epochs.last_fetched(*p.position, p.source.epoch) : leader_epoch{};
  brokers_[broker].session.set(key, fetch_point{from, last_epoch, p.source.epoch});
}

void fetch_state::schedule(const mirror_key& key, partition& p, std::optional<time_point> when) {
  if (p.due) due_.erase({*p.due, key});
  p.due = when;
  if (when) due_.emplace(*when, key);
}

void fetch_state::back_off(const mirror_key& key, partition& p, duration least, time_point now) {
  p.backoff = std::clamp(2 * p.backoff, least, longest_backoff);
  p.is_backing_off = true;
  if (p.session != broker_id{}) p.paused_at = now;
  schedule(key, p, now + p.backoff);
  place(key, p);
}

void fetch_state::fail(const mirror_key& key, partition& p, std::string why, time_point now) {
  p.error = std::move(why);
  p.is_confirmed = false;
  p.epochs.verified_in.reset();
  back_off(key, p, milliseconds(20), now);
}

mirror_write fetch_state::write_for(const mirror_key& key, const partition& p, mutable_bytes batches) const {
  mirror_write write{p.position->log_end, batches, p.source_start};
  if (topics_.at(key.topic).source.is_protected) write.keep_from = p.copy_start;
  return write;
}

std::vector<owner_call> fetch_state::take_due(time_point now) {
  std::vector<owner_call> calls;
  while (next_due() <= now) {
    auto& call = calls.emplace_back(owner_call{due_.begin()->second});
    auto& p = *find(call.key);
    schedule(call.key, p, std::nullopt);
    p.is_backing_off = false;
    if (std::exchange(p.read_replica, broker_id{}) != broker_id{}) leave_session(call.key, p);
    if (!p.position) continue;
    if (const auto write = write_for(call.key, p); write.moves_start(*p.position)) call.write = write;
  }
  return calls;
}

void fetch_state::on_outcome(const mirror_key& key, const mirror_outcome& outcome, time_point now) {
  auto* p = find(key);
  if (p == nullptr) return;
  const bool has_grown = p->position && outcome.position && outcome.position->log_end > p->position->log_end;
  p->position = outcome.position;
  if (p->position) p->lag.mirror_ends_at(p->position->log_end);
  if (!topics_.at(key.topic).source.is_active) return;
  if (!outcome.problem.empty()) return fail(key, *p, outcome.problem, now);
  if (has_grown) p->backoff = {};
  if (!p->position || (p->session == broker_id{} && now - p->paused_at > verified_pause_max))
    p->epochs.verified_in.reset();
  if (!p->position || p->position->is_backlogged) return back_off(key, *p, milliseconds(2), now);
  place(key, *p);
  // The log start offset cannot pass the high watermark, and the source may send no further row.
  auto write = write_for(key, *p);
  write.source_log_start = std::min(write.source_log_start, p->position->log_end);
  if (!p->due && write.moves_start(*p->position)) schedule(key, *p, now + milliseconds(100));
}

std::vector<std::string> fetch_state::begin_metadata() {
  needs_metadata_ = false;
  std::vector<std::string> names;
  for (const auto& [id, t] : topics_) {
    if (t.source.is_active) names.push_back(t.source.name);
  }
  return names;
}

void fetch_state::on_metadata(const source_metadata& metadata) {
  for (auto& [id, t] : topics_) {
    if (!t.source.is_active) continue;
    for (auto& [index, p] : t.partitions) {
      const broker_id former_leader = p.source.leader;
      if (auto obstacle = obstacle_at_source(metadata, t.source, index); obstacle.empty()) {
        p.source = metadata.find(t.source.name)->partitions[static_cast<std::size_t>(index.value())];
      } else {
        p.source = {};
        p.error = std::move(obstacle);
        needs_metadata_ = true;
      }
      if (p.source.leader != former_leader) p.epochs.verified_in.reset();
      if (p.source.epoch >= p.starts.highest_epoch) {
        p.starts.highest_epoch = p.source.epoch;
        p.starts.lower_epoch_since.reset();
      }
      place({id, index}, p);
    }
  }
}

void fetch_state::on_metadata_failure(const std::string& why) {
  needs_metadata_ = true;
  for (auto& [id, t] : topics_) {
    for (auto& [index, p] : t.partitions) {
      if (t.source.is_active && p.source.leader == broker_id{}) p.error = why;
    }
  }
}

std::vector<broker_id> fetch_state::busy_brokers() const {
  std::vector<broker_id> busy;
  for (const auto& [id, broker] : brokers_) {
    if (!broker.session.partitions().empty()) busy.push_back(id);
  }
  return busy;
}

void fetch_state::set_validates_epochs(broker_id broker, bool value) {
  auto& to = brokers_.at(broker);
  // The source keeps the LastFetchedEpoch of idle partitions, and rejects a session that mixes topic IDs and names.
  if (std::exchange(to.validates_epochs, value) != value) to.session.reset();
}

bool fetch_state::has_partitions(broker_id broker) const {
  const auto found = brokers_.find(broker);
  return found != brokers_.end() && !found->second.session.partitions().empty();
}

fetch_lag fetch_state::confirmed_lag(const partition& p) const {
  auto lag = p.lag;
  if (p.is_confirmed) lag.confirm(brokers_.at(p.session).responded_at);
  return lag;
}

void fetch_state::for_each_status(time_point now, const std::function<void(const fetch_status&)>& visit) const {
  for (const auto& [id, t] : topics_) {
    for (const auto& [index, p] : t.partitions) {
      const auto lag = confirmed_lag(p);
      visit({mirror_key{id, index}, p.position ? p.position->log_end : no_offset,
             may_be_behind(p) ? no_offset : lag.source_end(), lag.lag(now), lag.idle_time(now), p.error,
             t.source.is_active});
    }
  }
}

}  // namespace jackdaw::link
