#include "share_fetch.hpp"

#include <algorithm>
#include <utility>

#include "handlers/leader_hints.hpp"
#include "jackdaw/base/assert.hpp"

namespace jackdaw::broker {

using protocol::error_code;

void handle_share_fetch(request_ptr r) { share_fetch::start(std::move(r)); }

void share_fetch::start(request_ptr r) {
  auto& shard = r->home();
  const auto id = ++shard.last_fetch_id;
  auto& op = *shares_of(shard).fetches.emplace(id, std::make_unique<share_fetch>(id, std::move(r))).first->second;
  if (!op.begin()) shares_of(shard).fetches.erase(id);
}

// False: the request is answered.
bool share_fetch::begin() {
  if (!r_->decode(request_)) return false;
  auto wrong = check();
  if (wrong == error_code::none) wrong = open_session();
  if (wrong != error_code::none) {
    answer_.error_code = wrong;
    r_->respond(answer_);
    return false;
  }
  auto& shard = r_->home();
  answer_.acquisition_lock_timeout_ms = shares_of(shard).partitions.config_of(group_).record_lock_duration_ms;
  records_left_ = request_.max_records;
  bytes_left_ = std::min(request_.max_bytes, shard.config().fetch_max_bytes);
  give_up_ = shard.now.steady + std::chrono::milliseconds(std::max(request_.max_wait_ms, 0));
  has_asked_ = !wants_records();
  // Callbacks run after this function, so the object lives until its end.
  hand_in_acks();
  if (!has_asked_) ask(request_.min_bytes);
  return true;
}

bool share_fetch::wants_records() const noexcept {
  return !request_.is_renew_ack && request_.share_session_epoch != share_session::epoch_final;
}

error_code share_fetch::check() const {
  if (!has_share_groups(*r_->home().image)) return error_code::unsupported_version;
  if (request_.group_id.value_or("").empty() || request_.member_id.value_or("").empty())
    return error_code::invalid_request;
  const bool asks_for_none =
      request_.max_records == 0 && request_.max_bytes == 0 && request_.min_bytes == 0 && request_.max_wait_ms == 0;
  if (request_.is_renew_ack && !asks_for_none) return error_code::invalid_request;  // KIP-1222
  if (wants_records() && request_.max_records <= 0) return error_code::invalid_request;
  constexpr std::int8_t mode_max = 1;  // KIP-1206
  if (request_.share_acquire_mode < 0 || request_.share_acquire_mode > mode_max) return error_code::invalid_request;
  const bool has_acks = std::any_of(request_.topics.begin(), request_.topics.end(), [](const auto& t) {
    return std::any_of(t.partitions.begin(), t.partitions.end(),
                       [](const auto& p) { return !p.acknowledgement_batches.empty(); });
  });
  const bool begins = request_.share_session_epoch == share_session::epoch_initial;
  return begins && has_acks ? error_code::invalid_request : error_code::none;
}

error_code share_fetch::open_session() {
  auto& shard = r_->home();
  auto& sessions = shares_of(shard).sessions;
  group_ = *request_.group_id;
  const std::string member(*request_.member_id);
  auto* session = sessions.find(group_, member);
  if (request_.share_session_epoch == share_session::epoch_initial) {
    if (session != nullptr && session->connection() != r_->connection()) {
      shares_of(shard).end_session(session->number());
      sessions.remove(group_, member);
    }
    session = sessions.begin(group_, member, ++shard.last_fetch_id, r_->connection());
    if (session == nullptr) return error_code::share_session_limit_reached;
  } else if (session == nullptr) {
    return error_code::share_session_not_found;
  } else if (request_.share_session_epoch == share_session::epoch_final) {
    const auto number = session->number();
    holder_ = std::make_shared<const share_holder>(share_holder{member, {shard.id(), number}});
    sessions.remove(group_, member);
    return error_code::none;
  } else if (request_.share_session_epoch != session->next_epoch()) {
    return error_code::invalid_share_session_epoch;
  } else {
    session->advance_epoch();
  }
  for (const auto& t : request_.topics) {
    for (const auto& p : t.partitions) {
      session->add({t.topic_id, p.partition_index});
      shares_of(shard).note_owner(session->number(), shard.owner_of(t.topic_id, p.partition_index));
    }
  }
  for (const auto& t : request_.forgotten_topics_data) {
    for (const auto p : t.partitions) session->forget({t.topic_id, p});
  }
  holder_ = std::make_shared<const share_holder>(share_holder{member, {shard.id(), session->number()}});
  if (wants_records()) partitions_ = session->take_turns();
  return error_code::none;
}

// Whether the session still exists: the member may end it by a later request, or begin another one by another
// connection.
bool share_fetch::has_session() const {
  const auto* session = shares_of(r_->home()).sessions.find(group_, holder_->member_id);
  return session != nullptr && session->number() == holder_->session.fetch_id;
}

void share_fetch::hand_in_acks() {
  auto& shard = r_->home();
  auto acks = acks_of(*shard.image, group_, holder_->member_id, request_.topics, request_.is_renew_ack);
  for (auto& a : acks) {
    const auto* topic = shard.image->find_topic(a.topic_id);
    if (topic != nullptr && !authorize(*r_, acl_operation::read, resource_type::topic, topic->name()))
      a.error = error_code::topic_authorization_failed;
  }
  are_acks_in_ = acks.empty();
  if (!acks.empty()) {
    scatter<share_acks>::run(shard, std::move(acks), acknowledge_there,
                             [&shard, id = id_](std::vector<share_acks> filled) {
                               const auto found = shares_of(shard).fetches.find(id);
                               if (found == shares_of(shard).fetches.end()) return;
                               auto& op = *found->second;
                               for (auto& a : filled) {
                                 auto& to = op.rows_[{a.topic_id, a.partition}];
                                 to.has_acks = true;
                                 to.ack_error = a.error;
                                 to.ack_message = std::move(a.error_message);
                               }
                               op.are_acks_in_ = true;
                               op.answer_if_done();
                             });
  }
  // The owners of partitions end the session after they got the acknowledgements.
  if (request_.share_session_epoch == share_session::epoch_final)
    shares_of(shard).end_session(holder_->session.fetch_id);
  if (are_acks_in_ && has_asked_) {
    shard.env.post(shard.id(), [&shard, id = id_](broker::shard&) {
      if (const auto found = shares_of(shard).fetches.find(id); found != shares_of(shard).fetches.end())
        found->second->answer_if_done();
    });
  }
}

// ---- records

// Which shards to ask: each owner once for all its partitions, first the owner of the partition whose turn is first.
void share_fetch::plan() {
  const auto& shard = r_->home();
  stops_.clear();
  next_stop_ = 0;
  for (const auto& key : partitions_) {
    const auto* topic = shard.image->find_topic(key.topic_id);
    if (topic == nullptr || !topic->has(key.partition)) {
      rows_[key].error = topic == nullptr ? error_code::unknown_topic_id : error_code::unknown_topic_or_partition;
      continue;
    }
    if (!authorize(*r_, acl_operation::read, resource_type::topic, topic->name())) {
      rows_[key].error = error_code::topic_authorization_failed;
      continue;
    }
    const auto owner = shard.owner_of(key.topic_id, key.partition);
    auto at = std::find_if(stops_.begin(), stops_.end(), [owner](const stop& s) { return s.owner == owner; });
    if (at == stops_.end()) at = stops_.insert(at, stop{owner, {}});
    at->items.push_back({key});
  }
}

void share_fetch::ask(std::int64_t min_bytes) {
  plan();
  min_bytes_ = std::max(std::min(min_bytes, bytes_left_), std::int64_t{1});
  available_bytes_ = 0;
  look_again_ = false;
  for (const auto owner : std::exchange(watching_, {})) post_unwatch_shares(r_->home(), owner, id_);
  ask_next();
}

void share_fetch::ask_next() {
  auto& shard = r_->home();
  if (next_stop_ == stops_.size() || records_left_ <= 0 || bytes_left_ <= 0 || !has_session()) return end_round();
  auto& s = stops_[next_stop_++];
  auto job = std::make_unique<share_fetch_job>();
  job->group = group_;
  job->holder = holder_;
  job->items = std::move(s.items);
  job->max_records = records_left_;
  job->max_bytes = bytes_left_;
  // After an owner with too few bytes, the others only count theirs, so that its partitions keep their turn.
  job->min_bytes = available_bytes_ == 0 ? min_bytes_ : INT64_MAX;
  job->allows_oversized_batch = records_left_ == request_.max_records;
  job->is_strict = request_.share_acquire_mode == 1;
  job->may_wait = !is_last_round_ && shard.now.steady < give_up_ && records_left_ == request_.max_records;
  job->watcher = {shard.id(), id_};
  if (job->may_wait) watching_.push_back(s.owner);
  post_share_fetch(shard, s.owner, std::move(job));
}

namespace {

// An error of the coordinator that will pass: it is asked again with the next fetch.
bool is_passing(error_code code) {
  return code == error_code::not_coordinator || code == error_code::coordinator_not_available ||
         code == error_code::coordinator_load_in_progress || code == error_code::not_controller;
}

error_code code_for_member(error_code code) {
  if (code == error_code::fenced_leader_epoch) return error_code::not_leader_or_follower;
  return code == error_code::group_id_not_found ? error_code::unknown_server_error : code;
}

}  // namespace

void share_fetch::on_filled(share_fetch_job_ptr filled) {
  for (auto& item : filled->items) {
    if (!is_passing(item.error) && item.error != error_code::none)
      rows_[item.partition].error = code_for_member(item.error);
    if (item.acquired.empty()) continue;
    for (const auto& a : item.acquired) records_left_ -= a.last - a.first + 1;
    bytes_left_ -= item.records.size;
    auto& to = rows_[item.partition];
    to.records = std::move(item.records);
    to.acquired = std::move(item.acquired);
  }
  available_bytes_ += filled->available_bytes;
  available_bytes_ >= min_bytes_ ? ask(1) : ask_next();
}

void share_fetch::end_round() {
  auto& shard = r_->home();
  const bool has_news =
      records_left_ != request_.max_records || std::any_of(rows_.begin(), rows_.end(), [](const auto& r) {
        return r.second.error != error_code::none || r.second.ack_error != error_code::none;
      });
  if (!has_news && !is_last_round_ && shard.now.steady < give_up_ && has_session()) return wait();
  has_asked_ = true;
  answer_if_done();
}

void share_fetch::wait() {
  auto& shard = r_->home();
  if (look_again_) return ask(request_.min_bytes);
  is_waiting_ = true;
  waits_since_ = shard.now.steady;
  timer_ = shard.timers.schedule(give_up_, [this] {
    timer_ = {};
    is_last_round_ = true;  // it takes what there is
    look_again();
  });
}

void share_fetch::look_again() {
  if (!is_waiting_) {
    look_again_ = true;
    return;
  }
  auto& shard = r_->home();
  is_waiting_ = false;
  shard.timers.cancel(std::exchange(timer_, {}));
  r_->did_wait(std::min(shard.now.steady, give_up_) - waits_since_);
  ask(request_.min_bytes);
}

void share_fetch::stop_waiting() {
  auto& shard = r_->home();
  shard.timers.cancel(std::exchange(timer_, {}));
  for (const auto owner : std::exchange(watching_, {})) post_unwatch_shares(shard, owner, id_);
}

// ---- the answer

void share_fetch::answer_if_done() {
  if (has_asked_ && are_acks_in_) answer();
}

void share_fetch::answer() {
  // A new session hears of all its partitions, as with Apache Kafka.
  if (request_.share_session_epoch == share_session::epoch_initial) {
    for (const auto& key : partitions_) rows_[key];
  }
  for (auto& [key, found] : rows_) add_row(key, found);
  double bytes = 0;
  for (const auto& s : slices_) bytes += s.size;
  r_->charge(security::quota_kind::fetch, bytes);
  r_->respond(answer_, std::move(slices_));
  finish_fetch();
}

void share_fetch::add_row(const partition_key& key, row& found) {
  auto& topics = answer_.responses;
  if (topics.empty() || topics.back().topic_id != key.topic_id) topics.emplace_back().topic_id = key.topic_id;
  auto& to = topics.back().partitions.emplace_back();
  to.partition_index = key.partition;
  to.error_code = found.error;
  to.acknowledge_error_code = found.ack_error;
  if (!found.ack_message.empty()) to.acknowledge_error_message = r_->keep(std::move(found.ack_message));
  for (const auto& a : found.acquired) to.acquired_records.push_back({a.first, a.last, a.delivery_count, {}});
  to.records = protocol::records_view::external(found.records.size);
  std::int64_t acquired = 0;
  for (const auto& a : found.acquired) acquired += a.last - a.first + 1;
  r_->home().partitions.count_sent(key.topic_id, found.records.size, acquired);
  if (found.error == error_code::none) r_->count_topic({.topic = key.topic_id, .out = found.records.size});
  if (found.records.size != 0) slices_.push_back(std::move(found.records));
  const auto* from = r_->client();
  if (from != nullptr && (is_about_leader(found.error) || is_about_leader(found.ack_error)))
    name_leader(answer_, to, *r_->home().image, key.topic_id, key.partition, from->info.listener);
}

void share_fetch::finish_fetch() {
  stop_waiting();
  shares_of(r_->home()).fetches.erase(id_);
}

// ---- between shards

void share_fetch::take_back(shard_state& shard, share_fetch_job_ptr filled, shard_id owner) {
  const auto found = shares_of(shard).fetches.find(filled->watcher.fetch_id);
  const bool is_there = found != shares_of(shard).fetches.end();
  if (!is_there || !found->second->has_session()) {
    // The session has ended meanwhile, so no member has these records.
    shares_of(shard).note_owner(filled->holder->session.fetch_id, owner);
    shares_of(shard).end_session(filled->holder->session.fetch_id);
    for (auto& item : filled->items) item.acquired.clear();
  }
  if (is_there) return found->second->on_filled(std::move(filled));
  // The owner may have begun to watch after the fetch's end told it not to.
  if (filled->may_wait) post_unwatch_shares(shard, owner, filled->watcher.fetch_id);
}

void post_share_fetch(shard_state& shard, shard_id owner, share_fetch_job_ptr job) {
  const auto to = shard.id();
  shard.env.post(owner, [job = std::move(job), to](broker::shard& s) mutable {
    auto& there = s.state();
    job->done = [&there, to](share_fetch_job_ptr filled) {
      there.env.post(to, [filled = std::move(filled), owner = there.id()](broker::shard& back) mutable {
        share_fetch::take_back(back.state(), std::move(filled), owner);
      });
    };
    shares_of(there).partitions.fetch(std::move(job));
  });
}

void post_unwatch_shares(shard_state& shard, shard_id owner, std::uint64_t id) {
  const fetch_key key{shard.id(), id};
  shard.env.post(owner, [key](broker::shard& s) { shares_of(s.state()).partitions.unwatch(key); });
}

}  // namespace jackdaw::broker
