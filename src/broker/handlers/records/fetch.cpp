#include <algorithm>

#include "entry/forwarding.hpp"
#include "fetch_operation.hpp"
#include "handlers/handlers.hpp"
#include "handlers/partition_answers.hpp"
#include "jackdaw/protocol/software_name.hpp"

namespace jackdaw::broker {

using protocol::error_code;

void handle_fetch(request_ptr r) { fetch_operation::start(std::move(r)); }

void fetch_operation::start(request_ptr r) {
  auto& shard = r->home();
  const auto id = ++shard.last_fetch_id;
  auto& op = *shard.fetches.emplace(id, std::make_unique<fetch_operation>(id, std::move(r))).first->second;
  if (!op.r_->decode(op.request_)) {
    shard.fetches.erase(id);
    return;
  }
  if (auto* c = shard.find_connection(op.r_->connection())) c->parked_fetches.push_back(id);
  op.begin();
}

void fetch_operation::begin() {
  if (!is_consumer()) r_->be_of_follower();
  // dispatch() exempts nodes only on this broker's inter-node listeners. During a rolling change of
  // inter.broker.listener.name, followers use another listener, and a client quota would shrink the ISR.
  if (is_replica() && r_->quota_client() != nullptr &&
      is_allowed(*r_, acl_operation::cluster_action, resource_type::cluster, metadata::cluster_resource)) {
    r_->skip_quotas();
    r_->home().quotas.end_request();
  }
  is_windowed_ =
      is_replica() && request_.session_epoch > 0 && request_.unknown_tags.find(protocol::windowed_fetch_tag) != nullptr;
  if (is_replica() && request_.unknown_tags.find(protocol::busy_follower_tag) != nullptr &&
      is_allowed(*r_, acl_operation::cluster_action, resource_type::cluster, metadata::cluster_resource))
    r_->home().partitions.acks().note_busy(request_.replica_state.replica_id);
  if (is_replica() && !is_windowed_) end_windows(r_->home(), r_->connection());
  if (!open_session()) return;
  // The console has reserved only max_bytes. It learns the size of a larger batch from the batch's header.
  if (r_->is_delegated()) truncate_at_ = static_cast<std::uint32_t>(std::max(request_.max_bytes, 0));
  limit_by_quota();
  // An answer can't hold more than its limit, so the fetch doesn't wait for more either.
  min_bytes_ = std::min({request_.min_bytes, request_.max_bytes, r_->home().config().fetch_max_bytes});
  session_->set_terms(terms());
  terms_ = session_->terms();
  send_acknowledgements();
  if (is_windowed_) return enter_window();
  // A full response repeats old rows, so it must not overtake the news of a write that the client knows of.
  starts_after_news_ = session_->id() == 0 && !session_->owners.empty();
  starts_after_news_ ? r_->home().woken_fetches.push_back(id_) : start_reading();
}

void fetch_operation::start_reading() {
  deadline_ = r_->home().now.steady + std::chrono::milliseconds(request_.max_wait_ms);
  if (!wants_to_wait()) session_->set_changes_due();
  read(request_.max_wait_ms > 0);
}

// ---- reading and waiting

namespace {

constexpr std::int64_t lingering_bytes_max = 8 * 1024;

reader_identity reader_of(const protocol::fetch_request& asked, std::int16_t version) {
  if (version < 15) return {asked.replica_id, broker_epoch{-1}};
  return {asked.replica_state.replica_id, asked.replica_state.replica_epoch};
}

// Java and librdkafka reach the end offset only through an empty batch. KafkaJS, rskafka and older sarama ignore it and
// repeat their fetch, so it must not end their wait. kafka-go restarts at offset 1 after it.
empty_batch_policy empty_batches_for(const protocol::fetch_request& request, std::int16_t version) {
  const bool may_be_kafka_go = version == 10 && request.session_epoch == fetch_session::epoch_final;
  if (may_be_kafka_go) return empty_batch_policy::none;
  return version >= 12 ? empty_batch_policy::at_end : empty_batch_policy::at_end_delayed;
}

}  // namespace

bool fetch_operation::is_consumer() const { return !reader_of(request_, r_->version()).sees_all(); }
bool fetch_operation::is_replica() const { return reader_of(request_, r_->version()).is_replica(); }

// A cluster link or the CLI.
bool fetch_operation::is_jackdaw_client() const {
  const auto* from = r_->client();
  return from != nullptr && from->software_name == protocol::own_software_name;
}

// Asked for each read, so that a session stops reading a topic when its client loses the right. An unknown topic id has
// no name to ask the ACLs about: every client hears that it is unknown.
bool fetch_operation::may_read(std::string_view topic) const {
  constexpr auto as_node = acl_operation::cluster_action;
  // A broker repairs its log as a debugging client.
  if (is_replica() || (!is_consumer() && is_allowed(*r_, as_node, resource_type::cluster, metadata::cluster_resource)))
    return authorize(*r_, as_node, resource_type::cluster, metadata::cluster_resource);
  return topic.empty() || authorize(*r_, acl_operation::read, resource_type::topic, topic);
}

error_code fetch_operation::why_not_read(fetch_session::entry& e) {
  if (!is_isolation_level(request_.isolation_level)) return error_code::invalid_request;
  const auto& shard = r_->home();
  const bool by_id = session_->by_topic_id();
  const auto* topic = by_id ? shard.image->find_topic(e.target.topic_id) : shard.image->find_topic(e.of->name);
  if (!may_read(topic != nullptr ? topic->name() : e.of->name)) {
    is_urgent_ = true;
    return error_code::topic_authorization_failed;
  }
  // A topic that is deleted while the fetch waits is an unknown partition, not an unknown ID: observed with Kafka.
  if (topic == nullptr && by_id && (!has_read_ || e.of->name.empty())) return error_code::unknown_topic_id;
  if (topic == nullptr || !topic->has(e.target.partition)) return error_code::unknown_topic_or_partition;
  // A session by name follows the name to a topic that was created again.
  if (e.target.topic_id != topic->id()) {
    close_cursor(e.target);
    e.target.topic_id = topic->id();
    e.given_end = no_offset;
  }
  // The follower retries this partition after a backoff, and continues with the others.
  const bool is_stalled = is_replica() && shard.is_stalled(shard.owner_of(topic->id(), e.target.partition));
  return is_stalled ? error_code::kafka_storage_error : error_code::none;
}

read_terms fetch_operation::terms() const {
  const auto& shard = r_->home();
  read_terms t;
  t.watcher = {shard.id(), session_->number()};
  t.reader = reader_of(request_, r_->version());
  t.read_committed = request_.isolation_level == 1;
  if (r_->is_delegated()) t.pattern = read_pattern::sample;
  if (!t.reader.sees_all() && !is_jackdaw_client() && !r_->is_delegated())
    t.empty_batches = empty_batches_for(request_, r_->version());
  t.only_from_leader = t.reader.is_replica() || (!t.reader.sees_all() && r_->version() < 11);
  if (!t.reader.sees_all() && r_->version() >= 11 && shard.config().replicas_serve_clients)
    t.client_rack = request_.rack_id;
  t.is_session = is_session_kept_ || wants_to_wait();
  // It never falls, since each change reads all partitions. A cursor must outlast a small batch, so that a large one
  // after it ends the linger time.
  t.min_bytes = std::max<std::int64_t>({session_->terms().min_bytes, request_.max_wait_ms > 0 ? min_bytes_ : 0,
                                        session_->linger > duration::zero() ? lingering_bytes_max + 1 : 0});
  return t;
}

void fetch_operation::read(bool may_wait) {
  JD_ASSERT(reading_.empty() && !waiting_ && items_.empty(), id_, reading_.size());
  available_bytes_ = arrived_bytes_ = 0;
  is_urgent_ = has_remote_miss_ = false;
  try_again_after_ = {};
  passes_ = 0;
  collect_targets();
  has_read_ = true;
  const bool has_reads = std::ranges::any_of(items_, &read_item::is_deferred);
  may_wait_ = may_wait && (has_reads || session_->size() > items_.size());
  if (!has_reads) return round_done();
  was_metadata_stale_ = r_->home().forwarding->currency().may_be_stale();
  is_replica() ? read_for_follower() : next_pass();
}

void fetch_operation::superseded() {
  is_superseded_ = true;
  give_back();
  if (!waiting_ && !is_queued_) return;  // the read that is out comes back
  waiting_ ? end_wait() : r_->did_wait(r_->home().now.steady - waits_since_);
  round_done();
}

// An error that a partition's owner found ends the wait, and so does another replica that the client has to read from.
// Unknown partitions don't end it: their errors are told beside the other partitions, unless there are none. A follower
// learns at once that records were deleted, since the client that deleted them waits; a follower that serves clients
// also learns the new high watermark at once.
void fetch_operation::note(const read_item& item) {
  if (item.throttled_for > duration::zero())
    try_again_after_ =
        try_again_after_ == duration::zero() ? item.throttled_for : std::min(try_again_after_, item.throttled_for);
  is_urgent_ = is_urgent_ || item.error != error_code::none || item.diverging_end_offset.value() >= 0 ||
               item.preferred_replica.value() >= 0;
  has_remote_miss_ = has_remote_miss_ || item.remote != remote_status::none;
  // The console retries with its own backoff.
  is_urgent_ = is_urgent_ || (item.remote == remote_status::failed && r_->is_delegated());
  auto* sent = session_->find(item.slot);
  if (sent == nullptr) return;
  sent->is_armed = item.is_watched && item.records.size == 0;
  if (is_urgent_ || !is_replica()) return;
  is_urgent_ = sent->log_start_sent.value() >= 0 && sent->log_start_sent != item.log_start_offset;
  if (r_->home().config().replicas_serve_clients)
    is_urgent_ = is_urgent_ || sent->high_watermark_sent != item.high_watermark;
}

bool fetch_operation::must_answer_now() const { return !may_wait_ || is_urgent_ || available_bytes_ >= min_bytes_; }

bool fetch_operation::has_enough_arrived() const { return available_bytes_ + arrived_bytes_ >= min_bytes_; }

// An empty response would only make the client fetch again immediately, so this also applies if the store is failing.
bool fetch_operation::extend_wait_for_store() {
  if (!has_remote_miss_ || is_urgent_ || available_bytes_ > 0) return false;
  const auto& shard = r_->home();
  if (!std::exchange(waits_for_store_, true)) {
    constexpr std::int32_t console_wait_ms = 2000;  // it makes only a few attempts
    const auto wait_ms = r_->is_delegated() ? console_wait_ms : shard.dynamic.remote.fetch_max_wait_ms;
    const auto longest = std::max(request_.max_wait_ms, wait_ms);
    deadline_ += std::chrono::milliseconds(std::int64_t{longest} - request_.max_wait_ms);
    request_.max_wait_ms = longest;
    min_bytes_ = 1;
  }
  return shard.now.steady < deadline_;
}

void fetch_operation::round_done() {
  if (is_superseded_) {
    items_.clear();
    return answer();
  }
  if (must_answer_now()) return extend_wait_for_store() ? read_again(true) : answer();
  if (has_enough_arrived()) return read_again();
  wait();
}

void fetch_operation::read_again(bool may_wait) {
  settle();
  read(may_wait);
}

void fetch_operation::wait() {
  JD_ASSERT(!waiting_ && reading_.empty(), id_, reading_.size());
  auto& shard = r_->home();
  waiting_ = true;
  settle();
  waits_since_ = shard.now.steady;
  duration longest = std::chrono::milliseconds(request_.max_wait_ms);
  if (waits_for_store_) longest = deadline_ - waits_since_;
  if (try_again_after_ > duration::zero()) longest = std::min(longest, try_again_after_);
  wait_until(waits_since_ + longest);
}

void fetch_operation::wait_until(time_point end) {
  timer_ = r_->home().timers.schedule(end, [this] {
    timer_ = {};
    end_wait();
    session_->set_changes_due();
    read_again();
  });
}

void fetch_operation::end_wait() {
  JD_ASSERT(waiting_, id_);
  waiting_ = false;  // a late timer is this broker's slowness, not time that the client asked for
  r_->did_wait(
      std::min<duration>(r_->home().now.steady - waits_since_, std::chrono::milliseconds(request_.max_wait_ms)));
}

// Shortens the wait to the end of the session's linger time, during which small batches collect for one response.
bool fetch_operation::lingers() {
  auto& shard = r_->home();
  if (arrived_bytes_ > lingering_bytes_max) return false;
  const time_point end = session_->records_sent_at + session_->linger;
  if (end <= shard.now.steady) return false;
  if (end < timer_.when) {
    shard.timers.cancel(timer_);
    wait_until(end);
  }
  return true;
}

// ---- cursors

bool fetch_operation::take_row(read_item& row, std::size_t expected_rows) {
  auto* e = session_->find(row.slot);
  if (!waiting_ || e == nullptr || !e->is_armed || e->target != row.target || row.terms_version != terms_.version)
    return false;
  e->is_armed = false;
  data_arrived(row.records.size);
  if (items_.empty()) items_.reserve(expected_rows);
  items_.push_back(std::move(row));
  return true;
}

void fetch_operation::data_arrived(std::int64_t bytes) {
  arrived_bytes_ += bytes;  // if it is reading, round_done() finds them
  if (!waiting_ || std::exchange(is_woken_, true)) return;
  auto& shard = r_->home();
  if (session_->owners.size() <= 2) return shard.woken_fetches.push_back(id_);
  // One Produce request can have records for many owners. Those that wait for this thread get their turn first.
  shard.env.post(shard.id(), [id = id_](broker::shard& s) { s.state().woken_fetches.push_back(id); });
}

// Only a read divides max.bytes among the partitions, and reports errors.
bool fetch_operation::can_use_pushed_rows() {
  session_->refresh(r_->home().now.steady);
  if (items_.empty() || session_->has_due()) return false;
  available_bytes_ = 0;
  for (const auto& item : items_) {
    auto* e = session_->find(item.slot);
    if (e == nullptr || why_not_read(*e) != error_code::none || e->target != item.target) return false;
    available_bytes_ += item.records.size;
  }
  return available_bytes_ <= std::min(request_.max_bytes, r_->home().config().fetch_max_bytes);
}

void fetch_operation::resume() {
  const paid_time paid(r_->home().quotas, r_->payer());
  is_woken_ = false;
  if (std::exchange(starts_after_news_, false)) return start_reading();
  if (!waiting_ || !has_enough_arrived() || lingers()) return;
  end_wait();
  r_->home().timers.cancel(std::exchange(timer_, {}));
  if (!can_use_pushed_rows()) return read_again();
  if (!incremental_) std::ranges::sort(items_, {}, [this](const read_item& i) { return session_->find(i.slot)->rank; });
  answer();
}

void fetch_operation::stop_waiting() {
  auto& shard = r_->home();
  shard.timers.cancel(timer_);
  if (!session_) return;
  give_back();
  leave_window();
  if (!is_session_kept_) shard.sessions.remove_numbered(session_->number());
}

fetch_operation* find_fetch(shard_state& shard, std::uint64_t id) {
  const auto found = shard.fetches.find(id);
  return found != shard.fetches.end() ? found->second.get() : nullptr;
}

void take_cursor_news(shard_state& shard, std::uint64_t number, cursor_news& news) {
  auto* session = shard.sessions.find_numbered(number);
  if (session == nullptr) {
    for (auto* listener : shard.fetch_listeners) listener->data_arrived(number);
    return;
  }
  auto* fetch = find_fetch(shard, session->fetch);
  for (const auto slot : news.changed) session->set_changed(slot);
  for (auto& row : news.rows) {
    if (fetch != nullptr && fetch->take_row(row, news.rows.size())) continue;
    news.due.push_back(row.slot);
    news.bytes += row.records.size;
  }
  bool is_readable = false;
  for (const auto slot : news.due) is_readable = session->set_due(slot) || is_readable;
  if (fetch != nullptr && is_readable) fetch->data_arrived(news.is_urgent ? INT32_MAX : news.bytes);
}

bool resume_fetches(shard_state& shard) {
  auto& woken = shard.woken_fetches;
  if (woken.empty()) return false;
  for (std::size_t i = 0; i < woken.size(); ++i) {
    if (auto* fetch = find_fetch(shard, woken[i])) fetch->resume();
  }
  woken.clear();
  return true;
}

}  // namespace jackdaw::broker
