// A fetch's session, and which of its partitions the fetch reads.
#include "fetch_operation.hpp"
#include "handlers/handlers.hpp"
#include "jackdaw/base/config_lookup.hpp"

namespace jackdaw::broker {

using protocol::error_code;

// False after a response with an error.
bool fetch_operation::open_session() {
  auto& shard = r_->home();
  const bool by_id = r_->version() >= 13;
  if (request_.session_epoch == fetch_session::epoch_final || request_.session_epoch == fetch_session::epoch_initial) {
    if (request_.session_id != 0) shard.sessions.remove(request_.session_id);
    if (request_.session_epoch == fetch_session::epoch_initial) begin_session(by_id);
    if (!session_) use_unlisted_session(by_id);
    session_->fetch = id_;
    return true;
  }
  incremental_ = true;
  session_ = shard.sessions.find(request_.session_id, shard.now.steady);
  auto problem = error_code::none;
  if (!session_) {
    problem = error_code::fetch_session_id_not_found;
  } else if (session_->next_epoch() != request_.session_epoch) {
    problem = error_code::invalid_fetch_session_epoch;
  } else if (session_->by_topic_id() != by_id) {
    problem = error_code::fetch_session_topic_id_error;
  } else {
    update_session();
    // A session that has grown too large is dropped: the client begins a new one, or fetches without.
    if (!shard.sessions.keep(*session_, shard.now.steady)) problem = error_code::fetch_session_id_not_found;
  }
  if (problem != error_code::none) {
    session_.reset();
    if (std::exchange(is_windowed_, false)) end_windows(r_->home(), r_->connection());
    answer_error(problem);
    return false;
  }
  session_->advance_epoch();
  request_number_ = ++session_->window.requests;
  if (!is_windowed_) follow_on();
  return true;
}

void fetch_operation::begin_session(bool by_id) {
  auto& shard = r_->home();
  // An unauthorized client must not use the slots of followers.
  const bool is_follower = is_replica() && may_read({});
  session_ = shard.sessions.create({by_id, is_follower, ++shard.last_fetch_id}, shard.random, shard.now.steady);
  if (!session_) return;
  update_session();
  if (!shard.sessions.keep(*session_, shard.now.steady)) return session_.reset();
  if (is_follower)
    session_->linger = duration_of_ms(setting<std::int32_t>(shard.config(), "jackdaw.replica.linger.ms"));
  auto* c = shard.find_connection(r_->connection());
  if (c == nullptr) return;
  std::erase_if(c->sessions, [&shard](auto number) { return shard.sessions.find_numbered(number) == nullptr; });
  c->sessions.push_back(session_->number());
}

// A fetch that does not wait must not miss records whose news is in flight, so it starts with a new session.
void fetch_operation::use_unlisted_session(bool by_id) {
  auto& shard = r_->home();
  auto* c = wants_to_wait() && is_consumer() && r_->came_directly() ? r_->client() : nullptr;
  if (c != nullptr) session_ = shard.sessions.find_unlisted(c->unlisted_session);
  if (session_ && (session_->fetch != 0 || session_->by_topic_id() != by_id)) c = nullptr;
  if (!session_ || c == nullptr) session_ = shard.sessions.create_unlisted(by_id, ++shard.last_fetch_id);
  update_session();
  is_session_kept_ = c != nullptr && shard.sessions.keep_unlisted(*session_);
  if (is_session_kept_) c->unlisted_session = session_->number();
}

void fetch_operation::update_session() {
  const auto& image = *r_->home().image;
  const bool by_replica = is_replica();
  order_.clear();
  std::size_t named = 0;
  protocol::entry_values orders(request_.unknown_tags);
  protocol::entry_values stored(request_.unknown_tags, protocol::stored_positions_tag);
  if (!incremental_) order_.reserve(session_->size());
  for (const auto& topic : request_.topics) {
    if (topic.partitions.empty()) continue;
    const auto* known = session_->by_topic_id() ? image.find_topic(topic.topic_id) : nullptr;
    auto& of = session_->topic_of(topic.topic_id, known != nullptr ? std::string_view(known->name()) : topic.topic);
    const bool is_denied = !incremental_ && !of.entries.empty() && !may_read(of.name);  // idle rows are not read
    for (const auto& p : topic.partitions) {
      const auto order = orders.next(protocol::fetch_order{});
      const fetch_target target{
          topic.topic_id,       p.partition,           p.current_leader_epoch,
          p.last_fetched_epoch, p.partition_max_bytes, p.fetch_offset,
          p.log_start_offset,   order.fetch_id,        stored.next(protocol::stored_position{}).end};
      if (order.only_acknowledges && take_acknowledgement(topic, target)) continue;
      auto& e = session_->put(of, target, by_replica);
      moves_partitions_ = true;
      if (by_replica) session_->window.fetched(e.slot, p.fetch_offset, r_->home().now.steady);
      if (is_denied) session_->set_due(e.slot);
      if (incremental_) continue;
      // As in Kafka, a repeated partition has a second row.
      if (!is_named(e)) {
        e.rank = static_cast<std::uint32_t>(order_.size());
        ++named;
      }
      order_.push_back(e.slot);
    }
  }
  if (named != session_->size() || incremental_) forget_partitions();
}

// The partitions that an incremental request lists, or that a full one omits.
void fetch_operation::forget_partitions() {
  if (!incremental_) {
    for (auto& e : session_->entries()) {
      if (e.of != nullptr && !is_named(e)) forget(e);
    }
    return;
  }
  for (const auto& topic : request_.forgotten_topics_data) {
    for (const auto p : topic.partitions) {
      if (auto* e = session_->find(topic.topic_id, topic.topic, p)) forget(*e);
    }
  }
}

void fetch_operation::forget(fetch_session::entry& e) {
  close_cursor(e.target);
  session_->forget(e);
}

void fetch_operation::close_cursor(const fetch_target& target) {
  if (target.topic_id.is_zero()) return;
  auto& shard = r_->home();
  const fetch_key reader{shard.id(), session_->number()};
  const partition_key key{target.topic_id, target.partition};
  const auto owner = shard.owner_of(key.topic_id, key.partition);
  if (owner == shard.id()) return shard.partitions.cursors().close(reader, key);
  shard.env.post(owner, [reader, key](broker::shard& s) { s.state().partitions.cursors().close(reader, key); });
}

// A follower may send the next fetch of its session before the last one has a response. The last one then stops
// waiting, and a partition that gave it records is read again only when the follower sends its next offset.
void fetch_operation::follow_on() {
  const auto before = std::exchange(session_->fetch, id_);
  if (!is_replica()) return;
  if (auto* fetch = find_fetch(r_->home(), before)) fetch->superseded();
}

// A partition whose cursor waits at the new fetch offset needs no read, so the fetch does not wait for its owner.
void fetch_operation::collect_targets() {
  auto& shard = r_->home();
  const bool may_advance = !has_read_ && wants_to_wait() && terms_.pushes();
  position_list advanced;
  session_->refresh(shard.now.steady);
  session_->take_due(!incremental_, [&](fetch_session::entry& e) {
    const auto error = why_not_read(e);
    // Every read reports the follower's latest position again.
    if (e.acknowledged && e.given_end == no_offset && error == error_code::none)
      acknowledgements_.emplace_back(e.slot, *e.acknowledged);
    const offset end = std::exchange(e.given_end, no_offset);
    e.is_armed = may_advance && error == error_code::none && end != no_offset && end == e.target.fetch_offset;
    if (!e.is_armed) {
      items_.push_back({.target = e.target, .slot = e.slot, .error = error, .is_deferred = error == error_code::none});
    } else {
      advanced.emplace_back(e.slot, e.target);
    }
  });
  send_acknowledgements();
  send_to_owners(advanced, [reader = terms_.watcher](shard_state& owner, session_slot slot, const fetch_target& to) {
    owner.partitions.reads().advance(reader, slot, to);
  });
}

// The session's next fetch reads the partitions of this one.
void fetch_operation::give_back() {
  for (const auto& item : items_) session_->set_due(item.slot);
}

// The same for partitions that have news. The cursors of the others report when they change.
void fetch_operation::settle() {
  for (const auto& item : items_) {
    auto* sent = session_->find(item.slot);
    if (sent == nullptr) continue;
    if (!item.is_watched || is_news(item, *sent)) session_->set_due(item.slot);
    sent->last_stable_sent = item.last_stable_offset;  // alone, it is no reason for a row
  }
  items_.clear();
}

}  // namespace jackdaw::broker
