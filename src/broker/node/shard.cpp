#include "jackdaw/broker/shard.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "coordinator/active_coordinator.hpp"
#include "entry/admission.hpp"
#include "entry/dispatch.hpp"
#include "entry/forwarding.hpp"
#include "entry/own_requests.hpp"
#include "entry/peer_messages.hpp"
#include "entry/remote_groups.hpp"
#include "entry/request.hpp"
#include "entry/request_observer.hpp"
#include "entry/shard_calls.hpp"
#include "entry/unreplicated_writes.hpp"
#include "handlers/records/fetch_operation.hpp"
#include "handlers/security/sasl.hpp"
#include "handlers/transactions/producer_ids.hpp"
#include "handlers/transactions/transaction_markers.hpp"
#include "housekeeping.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/base/quorum_recovery.hpp"
#include "jackdaw/broker/import_mode.hpp"
#include "member/cluster_member.hpp"
#include "metadata_publisher.hpp"
#include "process_pause.hpp"
#include "request_hold.hpp"
#include "shutdown_wait.hpp"
#include "supported_apis.hpp"

namespace jackdaw::broker {

shard::shard(shard_options options, environment& env)
    : state_(std::make_unique<shard_state>(std::move(options), env)) {}

shard::~shard() = default;

shard_id shard::id() const noexcept { return state_->id(); }

void shard::open_connection(connection_info info, now_t now) {
  set_now(now);
  const auto id = info.id;
  const auto [at, added] =
      state_->connections.emplace(id, connection{.info = std::move(info), .send_times = send_time_bound(now.steady)});
  JD_ASSERT(added, id.value());
  meet_client(*state_, at->second);
  ++state_->activity.accepted;
  state_->activity.connections[at->second.info.listener].opened.add(1, now.steady);
}

void shard::close_connection(connection_id id, now_t now) {
  advance_time(now);
  const auto found = state_->connections.find(id);
  if (found == state_->connections.end()) return;
  state_->held.forget(id);
  if (found->second.is_for_controller) close_peer_route(*state_, id);
  state_->activity.connections[found->second.info.listener].closed.add(1, now.steady);
  const auto fetches = std::move(found->second.parked_fetches);
  auto sessions = std::move(found->second.sessions);
  sessions.push_back(found->second.unlisted_session);
  state_->forwarding->closed(found->second);
  state_->connections.erase(found);
  for (auto* listener : state_->fetch_listeners) listener->connection_closed(id);
  for (const auto fetch : fetches) {
    if (auto op = state_->fetches.extract(fetch)) op.mapped()->stop_waiting();
  }
  for (const auto number : sessions) state_->sessions.remove_numbered(number);
}

void shard::handle(connection_id id, std::shared_ptr<buffer> frame, reply_sink sink, now_t now) {
  set_now(now);
  auto* c = state_->find_connection(id);
  if (c == nullptr) return sink(reply::close_connection("the connection is already closed"));
  if (!c->legacy_name.empty()) state_->legacy_denies.check(*c);
  if (!c->refusal.empty()) return sink(reply::close_connection(c->refusal));
  if (c->login && c->login->takes_tokens()) return take_sasl_token(*state_, *c, std::move(frame), std::move(sink));
  if (is_peer_message(frame->view())) {
    auto why = admit_peer_message(*state_, *c, now.steady);
    if (!why.empty()) return sink(reply::refuse_node(std::move(why)));
    return take_peer_message(*state_, *c, std::move(frame), std::move(sink));
  }
  protocol::reader in(frame->view());
  auto header = protocol::decode_request_header(in);
  if (!header) return sink(reply::close_connection(header.error().detail));
  const auto version = header->api_version;
  const auto* entry = find_answered_api(header->api_key);
  const auto* api = protocol::find_api(header->api_key);
  if (!entry || !api) return sink(reply::close_connection(fmt::format("unsupported API key {}", header->api_key)));
  const bool in_range = version >= entry->version_min && version <= entry->version_max;
  if (!in_range && entry->key != protocol::api_key::api_versions)
    return sink(reply::close_connection(fmt::format("unsupported API version: {} v{} (supported: v{} to v{})",
                                                    api->name, version, entry->version_min, entry->version_max)));
  if (header->client_id == recovery_client_id) c->is_recovery_only = true;
  const bool is_refused = is_out_of_turn(*c, *entry);
  if (auto why = rejection_reason(*state_, *c, *entry, *api, now.steady); !is_refused && !why.empty())
    return sink(reply::close_connection(std::move(why)));
  if (is_to_wait(*state_, *c, *entry, *header, frame->view().subspan(in.position()))) {
    state_->forwarding->limit_startup_wait(id, entry->key);
    return state_->held.hold({id, std::move(frame), std::move(sink), now.steady});
  }
  if (entry->key != protocol::api_key::fetch && !c->parked_fetches.empty()) fetch_operation::end_windows(*state_, id);
  const bool is_timed = state_->quotas.are_set() && entry->has_request_quota() && !is_refused;
  if (is_timed) state_->quotas.begin_request(*c, header->client_id.value_or(std::string_view{}));
  auto r = std::make_unique<request>(*state_, id, c->from, *api, std::move(*header), std::move(frame), in.position(),
                                     std::move(sink));
  if (entry->callers == audience::nodes) r->skip_quotas();
  if (is_refused) {
    c->login->refuse();
    r->refuse_with(protocol::error_code::illegal_sasl_state);
    return entry->handle(std::move(r));
  }
  state_->work.begins(api->name, r->begun());
  dispatch(std::move(r), *entry);
  if (is_timed) state_->quotas.end_request();
}

void shard::ask(const outside_caller& requester, std::int16_t version, const protocol::message_ref& message,
                reply_sink done, now_t now) {
  set_now(now);
  const auto* entry = find_answered_api(message.api_key);
  const bool may_ask = entry != nullptr && entry->callers != audience::nodes && requester.type != node_principal_type;
  if (!may_ask || version < entry->version_min || version > entry->version_max)
    return done(reply::close_connection(fmt::format("{} v{} is not available to clients", message.name, version)));
  if (state_->held.is_first()) return done(reply::close_connection("this node is not ready yet"));
  const auto from = state_->caller_of(requester);
  if (!from) return done(reply::close_connection(from.error().detail));
  const asker in_name_of{*from, requester.client_id, requester.address};
  ask_for_all(*state_, in_name_of, version, message, std::move(done));
}

void shard::left_late(const late_answer& answer) { state_->activity.times.left_late(answer); }

void shard::set_now(now_t now) {
  advance_time(now);
  begin_event();
}

void shard::begin_event() {
  state_->monitor().begin_event(id(), state_->now.steady);
  state_->catch_up();
}

bool shard::is_stalled(shard_id other) const noexcept { return state_->is_stalled(other); }

void shard::advance_time(now_t now) {
  const now_t before = std::exchange(state_->now, now);
  state_->work.batch_began(now.steady);
  hold_requests_after_pause(*state_, before);
}

void shard::report_long_batch() {
  const auto ended = state_->env.read_clock();
  state_->activity.times.batch_ended(ended);
  state_->activity.busy.add(std::chrono::duration<double>(ended - state_->now.steady).count(), ended);
  const auto found = state_->work.batch_ended(ended);
  if (!found) return;
  state_->log(
      log_level::warning,
      fmt::format("Shard stalled, delaying elections and client requests (shard={} duration_ms={}): spent {} ms on {}",
                  id().value(), to_ms(found->away), to_ms(found->longest_took), found->longest));
}

void shard::on_wake(now_t now) {
  set_now(now);
  state_->forget_wake();
  state_->timers.run_due(now.steady);
  if (auto* groups = state_->groups()) groups->on_wake();
  if (state_->metadata) state_->metadata->on_wake();
}

void shard::end_of_batch(now_t now) {
  set_now(now);
  do {
    state_->partitions.end_of_batch();
  } while (resume_fetches(*state_));
  for (auto* listener : state_->fetch_listeners) listener->end_of_batch();
  state_->isr.end_of_batch();
  state_->reports.end_of_batch();
  if (state_->markers) state_->markers->end_of_batch();
  if (state_->metadata) state_->metadata->end_of_batch();
  state_->update_wake();
  report_long_batch();
  auto& feed = *state_->server().feed;
  const bool awaits_metadata = state_->forwarding->leaders().has_waiting() || !state_->next_image.empty() ||
                               state_->partitions.awaits_metadata();
  feed.set_waiting(id(), awaits_metadata);
  if (awaits_metadata && feed.has_unread(id())) state_->env.post(id(), [](shard& s) { s.begin_event(); });
  // A partitioned node has told every shard to hold requests, and an idle one must not take that for a pause.
  const bool is_partitioned = state_->held.is_holding() && !state_->held.is_first() && !state_->held.follows_pause();
  if (state_->metadata && (state_->metadata->is_up_to_date() || is_partitioned))
    state_->monitor().set_last_serving(now);
  state_->monitor().set_idle(id(), periodic_needs_of(*state_));
}

namespace {

void controller_moved(shard_state& control_shard, const controller_location& at) {
  post_to_each_shard(control_shard, [at](shard_state& s) {
    if (s.id() == control_shard_id && s.controller.is_known() && !at.is_known()) note_controller_lost(s);
    s.controller = at;
    s.forwarding->controller_moved();
  });
}

// On every shard, since clients ask each of them.
void note_leader(shard_state& control_shard, broker_id id, bool is_up) {
  post_to_each_shard(control_shard, [id, is_up](shard_state& s) {
    is_up ? s.forwarding->leaders().is_back(id) : s.forwarding->leaders().died(id);
  });
}

// The connections to a node that has vanished would last for many seconds, and so would the calls that use them.
void note_peer(shard_state& control_shard, broker_id id, bool is_there) {
  note_leader(control_shard, id, is_there);
  if (is_there) return;
  post_to_each_shard(control_shard, [id](shard_state& s) {
    for (std::size_t lane = 0; lane < peer_lanes; ++lane) s.env.renew_connection(id, static_cast<peer_lane>(lane));
  });
}

void note_unreachable(shard_state& control_shard, bool bypass_hold) {
  post_to_each_shard(control_shard, [bypass_hold](shard_state& s) { s.unreplicated->note_unreachable(bypass_hold); });
}

void set_slow_followers(shard_state& control_shard, const std::vector<broker_id>& ids) {
  post_to_each_shard(control_shard, [ids](shard_state& s) { s.partitions.roles().set_slow_followers(ids); });
}

// Answers the requests that clients sent before this node was ready.
void serve_clients(shard_state& control_shard) {
  for (std::uint32_t i = 0; i < control_shard.shard_count(); ++i) control_shard.env.post(shard_id{i}, serve_held);
}

// Called when every shard has the cluster's state, and so knows which of the logs on the disk are its own.
void begin_recovery(shard_state& control_shard) {
  post_to_each_shard(control_shard, [](shard_state& s) {
    s.partitions.recover_found();
    s.partitions.resume_moves();
  });
  auto storage = control_shard.options.server->storage;
  control_shard.env.run_on_worker(
      work_class::removal, [storage] { storage->finish_deletions(); }, []() {});
}

task<> hand_over_node(shard_state& control_shard) {
  co_await await_other_replicas(control_shard);
  control_shard.metadata->liveness().peer_stopping(control_shard.node_id(), control_shard.server().incarnation);
  greet_others(control_shard);
  co_await control_shard.metadata->hand_over();
  co_await on_each_shard(control_shard, [](shard_state& s) { return s.forwarding->notify_transactional_clients(); });
}

task<> close_shard_logs(shard_state& s) {
  co_await wait_for([&](resumer<> done) { s.partitions.close(std::move(done)); });
  // Behind the last checkpoints that the partitions send to shard 0, which have to be there before the end.
  co_await on_shard(s, control_shard_id, [](shard_state&) {});
  if (!s.metadata) co_return s.peers.close();
  const bool is_clean = co_await wait_for<bool>([&](resumer<bool> done) { s.metadata->close(std::move(done)); });
  s.closed_cleanly = s.closed_cleanly && is_clean;
}

}  // namespace

void shard::start(unique_function<void(result<void>)> ready) {
  state_->usage.started = state_->env.read_clock();
  if (state_->id() != shard_id{0}) return ready({});
  if (const auto& mode = state_->server().kafka_import) {
    state_->image = mode->image;
    return ready({});
  }
  start_housekeeping(*state_);
  JD_ASSERT(!state_->metadata);
  for (std::size_t i = 0; i < state_->storage().directory_count(); ++i) {
    for (const auto& path : state_->storage().earlier_journal(i).corrupt_files()) {
      state_->log(log_level::error, "Journal is corrupt (path=" + path +
                                        "): partitions without another replica may have lost their last records");
    }
  }
  for (const auto& why : state_->storage().failed_at_start())
    state_->log(log_level::error, "Data directory failed at startup; its replicas are offline: " + to_string(why));
  if (state_->storage().failed_count() == 0 && state_->storage().is_one_away()) {
    state_->log(
        log_level::warning,
        "Data directory missing from log.dirs: its partitions stay offline unless another broker has a replica. Add it "
        "back. If it is permanently lost, run `jackdaw topic elect --unclean` to recreate those partitions empty");
  }
  state_->metadata = std::make_unique<cluster_member>(
      *state_,
      [&s = *state_](auto change, auto applied) { s.publisher->publish(std::move(change), std::move(applied)); },
      [&s = *state_](const controller_location& at) { controller_moved(s, at); },
      [&s = *state_](coordinator::marker_order order) { s.markers->write(std::move(order)); },
      peer_liveness::shard_functions{[&s = *state_](broker_id id, bool is_there) { note_peer(s, id, is_there); },
                                     [&s = *state_] { hold_requests(s); },
                                     [&s = *state_](bool bypass_hold) { note_unreachable(s, bypass_hold); },
                                     [&s = *state_](const auto& ids) { set_slow_followers(s, ids); }});
  state_->metadata->start([&s = *state_, ready = std::move(ready)](result<void> outcome) mutable {
    if (!outcome) return ready(std::move(outcome));
    s.metadata->share_time();
    serve_clients(s);
    begin_recovery(s);
    if (s.config().is_broker) prefetch_producer_ids(s);
    s.metadata->when_vote_is_settled([ready = std::move(ready)]() mutable { ready({}); });
  });
}

void shard::on_peer_up(broker_id id, now_t now) {
  set_now(now);
  note_leader(*state_, id, true);
  if (state_->metadata) state_->metadata->liveness().peer_up(id);
}

void shard::on_peer_down(broker_id id, now_t now) {
  set_now(now);
  note_leader(*state_, id, false);
  if (state_->metadata) state_->metadata->liveness().crashes().on_refused(id);
}

void shard::on_peer_silent(broker_id id, now_t now) {
  set_now(now);
  if (state_->metadata) state_->metadata->liveness().silence().suspect(id);
}

void shard::on_peer_frame(const peer_address& link, std::shared_ptr<buffer> frame, now_t now) {
  set_now(now);
  take_controller_message(*state_, link, *frame);
}

broker_epoch shard::epoch() const noexcept {
  return state_->metadata ? state_->metadata->epoch().value_or(broker_epoch{}) : broker_epoch{};
}

void shard::hand_over(unique_function<void()> done) {
  if (!state_->metadata) return done();
  state_->tasks.spawn(then_call(hand_over_node(*state_), std::move(done)));
}

void shard::stop(unique_function<void()> done) {
  begin_event();
  auto& s = *state_;
  static_cast<void>(s.held.end());  // the clients' connections close
  if (s.observer) s.observer->stop();
  s.forwarding->stop();
  for (const auto& feature : s.features) feature->stop();
  // Members of a group that wait for each other needn't hold up the end.
  if (s.metadata) s.metadata->end_coordinating();
  s.tasks.spawn(then_call(close_shard_logs(s), std::move(done)));
}

bool shard::closed_cleanly() const noexcept { return state_->closed_cleanly; }

}  // namespace jackdaw::broker
