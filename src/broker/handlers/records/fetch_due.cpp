// Which partitions a fetch reads: those that it names, or in a session those that are due there.
#include "fetch_operation.hpp"
#include "handlers/cluster_view.hpp"
#include "handlers/handlers.hpp"
#include "jackdaw/base/config_lookup.hpp"

namespace jackdaw::broker {

using protocol::error_code;

// False when the request was answered with an error.
bool fetch_operation::open_session() {
  auto& shard = r_->home();
  const bool by_id = r_->version() >= 13;
  if (request_.session_epoch == fetch_session::epoch_final || request_.session_epoch == fetch_session::epoch_initial) {
    if (request_.session_id != 0) shard.sessions.remove(request_.session_id);
    if (request_.session_epoch == fetch_session::epoch_final) return true;
    begin_session(by_id);
    return true;
  }
  session_ = shard.sessions.find(request_.session_id, shard.now.steady);
  auto problem = error_code::none;
  if (!session_) {
    problem = error_code::fetch_session_id_not_found;
  } else if (session_->next_epoch() != request_.session_epoch) {
    problem = error_code::invalid_fetch_session_epoch;
  } else if (session_->by_topic_id() != by_id) {
    problem = error_code::fetch_session_topic_id_error;
  }
  // A session that has grown too large is dropped: the client begins a new one, or fetches without.
  if (problem == error_code::none && !update_session(*session_)) problem = error_code::fetch_session_id_not_found;
  if (problem != error_code::none) {
    session_.reset();
    answer_error(problem);
    return false;
  }
  incremental_ = true;
  session_->advance_epoch();
  follow_on(*session_);
  return true;
}

void fetch_operation::begin_session(bool by_id) {
  auto& shard = r_->home();
  // An unauthorized client must not use the slots of followers.
  const bool is_follower = is_replica() && may_read({});
  session_ = shard.sessions.create({by_id, is_follower, ++shard.last_fetch_id}, shard.random, shard.now.steady);
  if (session_ && !update_session(*session_)) session_.reset();
  if (!session_) return;
  session_->fetch = id_;
  if (is_follower)
    session_->linger = duration_of_ms(setting<std::int32_t>(shard.config(), "jackdaw.replica.linger.ms"));
  auto* c = shard.find_connection(r_->connection());
  if (c == nullptr) return;
  std::erase_if(c->sessions, [&shard](auto number) { return shard.sessions.find_numbered(number) == nullptr; });
  c->sessions.push_back(session_->number());
}

namespace {

template <class Partition>
fetch_target target_of(const metadata::image& image, const protocol::fetch_request::fetch_topic& topic,
                       const Partition& p) {
  fetch_target t;
  t.topic_id = topic.topic_id;
  t.topic_name = topic.topic;
  const auto* known = topic_of(image, topic.topic_id, topic.topic);
  if (known != nullptr) {
    t.topic_id = known->id();
    t.topic_name = known->name();
  }
  t.partition = p.partition;
  t.current_leader_epoch = p.current_leader_epoch;
  t.last_fetched_epoch = p.last_fetched_epoch;
  t.fetch_offset = p.fetch_offset;
  t.log_start = p.log_start_offset;
  t.max_bytes = p.partition_max_bytes;
  return t;
}

// Tells the partition's owner that the session doesn't want the partition's news.
void post_forgotten(shard_state& shard, fetch_key session, const partition_key& key) {
  const auto owner = shard.owner_of(key.topic_id, key.partition);
  if (owner == shard.id()) return shard.partitions.unwatch(session, key);
  shard.env.post(owner, [session, key](broker::shard& s) { s.state().partitions.unwatch(session, key); });
}

}  // namespace

// False when there is no memory for all partitions of the session.
bool fetch_operation::update_session(fetch_session& session) {
  auto& shard = r_->home();
  const auto& image = *shard.image;
  for (const auto& topic : request_.topics) {
    for (const auto& p : topic.partitions) session.put(target_of(image, topic, p), is_replica());
  }
  for (const auto& topic : request_.forgotten_topics_data) {
    const auto* now = image.find_topic(topic.topic);  // a topic that is fetched by name may have been created anew
    for (const auto p : topic.partitions) {
      if (const auto was = session.forget(topic.topic_id, std::string(topic.topic), p))
        post_forgotten(shard, {shard.id(), session.number()}, {now != nullptr ? now->id() : was->topic_id, p});
    }
  }
  return shard.sessions.keep(session, shard.now.steady);
}

// A follower may send the next fetch of its session before the last one is answered. The last one then stops waiting,
// and a partition that gave it records is read again only when the follower names its next offset.
void fetch_operation::follow_on(fetch_session& session) {
  const auto before = std::exchange(session.fetch, id_);
  if (!is_replica()) return;
  if (const auto found = r_->home().fetches.find(before); found != r_->home().fetches.end())
    found->second->superseded();
}

void fetch_operation::collect_targets() {
  if (session_) {
    const auto due = session_->take_due();
    items_.reserve(due.size());
    for (const auto slot : due) {
      auto& item = items_.emplace_back();
      item.target = session_->at(slot).target;
      item.slot = slot;
    }
    return;
  }
  const auto& image = *r_->home().image;
  for (const auto& topic : request_.topics) {
    for (const auto& p : topic.partitions) items_.emplace_back().target = target_of(image, topic, p);
  }
}

// The session's next fetch reads the partitions of this one.
void fetch_operation::give_back() {
  if (!session_) return;
  for (const auto& item : items_) session_->set_due(item.slot);
}

// The same for partitions that have news. The session hears of the others when they change.
void fetch_operation::settle() {
  if (!session_) return;
  for (const auto& item : items_) {
    const auto* sent = session_->find(item.slot, item.target);
    if (sent != nullptr && (!item.is_watched || is_news(item, *sent))) session_->set_due(item.slot);
  }
  items_.clear();
}

}  // namespace jackdaw::broker
