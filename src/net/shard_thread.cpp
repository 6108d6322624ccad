#include "shard_thread.hpp"

#include <time.h>

#include <algorithm>
#include <thread>

#include "connection_acceptor.hpp"
#include "connection_table.hpp"
#include "jackdaw/base/assert.hpp"
#include "peer_links.hpp"
#include "source_credentials.hpp"

namespace jackdaw::net {

namespace {}  // namespace

now_t system_now() {
  timespec steady{};
  timespec wall{};
  ::clock_gettime(CLOCK_MONOTONIC, &steady);
  ::clock_gettime(CLOCK_REALTIME, &wall);
  return {time_point(std::chrono::seconds(steady.tv_sec) + std::chrono::nanoseconds(steady.tv_nsec)),
          timestamp_ms{wall.tv_sec * 1000 + wall.tv_nsec / 1'000'000}};
}

shard_thread::shard_thread(shard_id id, loop_pool& loops, disk::worker_pools& workers, outlets out,
                           clock_function clock)
    : id_(id), workers_(workers), out_(out), clock_(clock), loop_(loops, *this), now_(clock()) {}

shard_thread::~shard_thread() {
  // A worker's last message may have ended the thread before that worker is back from sending it.
  while (deliveries_.load(std::memory_order_acquire) != 0) std::this_thread::yield();
}

void shard_thread::introduce(std::vector<shard_thread*> everybody) {
  everybody_ = std::move(everybody);
  outboxes_.resize(everybody_.size());
}

void shard_thread::serve(request_handler& handler, const connection_options& options, const peer_options& peers,
                         std::vector<listener_options> listeners,
                         unique_function<void(const accepted_socket&)> on_closed) {
  handler_ = &handler;
  connections_ = std::make_unique<connection_table>(
      connection_table::identity{id_, static_cast<std::uint32_t>(everybody_.size()), std::move(listeners)}, options,
      loop_.sockets(), timers_, handler, std::move(on_closed),
      [this](auto work, auto done) { run_on_worker(broker::work_class::logins, std::move(work), std::move(done)); });
  peers_ = std::make_unique<peer_links>(peers, loop_.sockets(), timers_, handler, on_dns_worker(*this));
  source_credentials_ = std::make_unique<source_credentials>(*this, [this](task done) { run_here(std::move(done)); });
  peers_->set_source_setup(*source_credentials_);
}

void shard_thread::begin_batch() {
  inbox_.wake_up();
  now_ = clock_();
  connections_->set_now(now_);
  peers_->set_now(now_);
  handler_->set_now(now_);
}

time_point shard_thread::end_batch() {
  connections_->take_turns();
  peers_->take_turns();
  read_messages();
  timers_.run_due(now_.steady);
  if (wake_at_ <= now_.steady) {
    wake_at_ = time_point::max();
    handler_->on_wake(now_);
  }
  finish_batch();
  if (is_finished()) {
    loop_.stop();
    return time_point::max();
  }
  if (connections_->has_turns() || peers_->has_turns() || !inbox_.fall_asleep()) return time_point::min();
  return std::min(wake_at_, timers_.next());
}

void shard_thread::read_messages() {
  inbox_.receive([this](message& l) {
    if (auto* m = std::get_if<broker_message>(&l)) {
      handler_->run(*m);
    } else if (auto* t = std::get_if<task>(&l)) {
      (*t)();
    } else {
      --on_workers_;
      std::get<completion>(l).done();
    }
  });
}

void shard_thread::finish_batch() {
  do {
    handler_->end_of_batch(now_);
    // Before the responses: the other shards start while this one is busy with its sockets.
    send_messages();
    peers_->flush();
  } while (connections_->flush());
  if (is_finishing_ && (!connections_->has_unsent() || give_up_at_ <= now_.steady)) {
    connections_->close_all("the server is shutting down");
    peers_->close();
    source_credentials_->cancel();
    handler_->end_of_batch(now_);
    send_messages();
  }
  connections_->destroy_ended();
  peers_->destroy_ended();
  if (parted_ && !connections_->has_clients()) end_parting();
}

inbox<shard_thread::message>::outbox& shard_thread::outbox_for(shard_id to) {
  auto& outbox = outboxes_[to.value()];
  if (outbox.empty()) receivers_.push_back(to.value());
  return outbox;
}

void shard_thread::send_messages() {
  // A woken thread can preempt this one, and respond to a client before the other shards have their messages.
  std::erase_if(receivers_, [this](std::size_t to) { return !everybody_[to]->inbox_.send(std::move(outboxes_[to])); });
  for (const std::size_t to : receivers_) everybody_[to]->loop_.wake();
  receivers_.clear();
}

bool shard_thread::is_finished() { return is_finishing_ && on_workers_ == 0 && connections_->size() == 0; }

void shard_thread::deliver(message l) {
  deliveries_.fetch_add(1, std::memory_order_relaxed);
  inbox<message>::outbox one;
  one.push(std::move(l));
  if (inbox_.send(std::move(one))) loop_.wake();
  deliveries_.fetch_sub(1, std::memory_order_release);
}

void shard_thread::run_here(unique_function<void()> what) { deliver(std::move(what)); }

void shard_thread::run_at(shard_id to, unique_function<void()> what) { outbox_for(to).push(std::move(what)); }

void shard_thread::give_socket(shard_id to, accepted_socket socket) {
  connection_table& table = *everybody_[to.value()]->connections_;
  run_at(to, [&table, socket = std::move(socket)]() mutable { table.adopt(std::move(socket)); });
}

void shard_thread::make_room(shard_id at, std::size_t count, duration idle_for, std::string_view why) {
  connection_table& table = *everybody_[at.value()]->connections_;
  run_at(at, [&table, count, idle_for, why] { table.make_room(count, idle_for, why); });
}

void shard_thread::part_with_clients(duration at_most, unique_function<void()> parted) {
  parted_ = std::move(parted);
  connections_->part_with_clients();
  timers_.schedule(now_.steady + at_most, [this] { end_parting(); });
}

void shard_thread::end_parting() {
  if (parted_) std::exchange(parted_, nullptr)();
}

void shard_thread::stop_reading() { connections_->stop_reading(); }

void shard_thread::drain_and_stop(duration grace) {
  is_finishing_ = true;
  give_up_at_ = now_.steady + grace;
  // Only there to end the wait.
  timers_.schedule(give_up_at_, [] {});
}

void shard_thread::post(shard_id to, unique_function<void(broker::shard&)> what) {
  outbox_for(to).push(std::move(what));
}

void shard_thread::run_on_worker(broker::work_class what, unique_function<void()> work, unique_function<void()> done) {
  ++on_workers_;
  workers_.of(static_cast<std::size_t>(what)).run([this, work = std::move(work), done = std::move(done)]() mutable {
    work();
    deliver(completion{std::move(done)});
  });
}

void shard_thread::send_to_peer(const broker::peer_address& to, broker::peer_lane lane, std::vector<std::byte> frame) {
  peers_->send(to, lane, std::move(frame));
}

void shard_thread::call_peer(const broker::peer_address& to, broker::peer_lane lane, std::vector<std::byte> frame,
                             answer_function done) {
  peers_->call(to, lane, std::move(frame), std::move(done));
}

void shard_thread::renew_connection(broker_id peer, broker::peer_lane lane) { peers_->renew(peer, lane); }

void shard_thread::expect_shutdown(broker_id peer) { peers_->expect_shutdown(peer); }

bool shard_thread::connect_peer(const broker::peer_address& to, broker::peer_lane lane) {
  return peers_->connect(to, lane);
}

void shard_thread::send_on_connection(broker::connection_id id, std::vector<std::byte> frame) {
  connections_->send(id, frame);
}

void shard_thread::close_when_idle(std::vector<broker::connection_id> ids) { connections_->close_when_idle(ids); }

void shard_thread::probe_host(const broker::peer_address& to, duration timeout,
                              unique_function<void(broker::host_state)> done) {
  peers_->knock(to, timeout, std::move(done));
}

std::shared_ptr<broker::source_connection> shard_thread::connect_source(const broker::source_address& to) {
  return peers_->connect_source(to);
}

void shard_thread::log(broker::log_level level, broker::log_component component, const std::string& sentence) const {
  if (out_.log != nullptr) out_.log(level, component, sentence);
}

void shard_thread::log_event(const events::event& e) const {
  if (out_.log_event != nullptr) out_.log_event(e);
}

bool shard_thread::is_logged(broker::log_level level, broker::log_component component) const {
  return out_.is_logged != nullptr && out_.is_logged(level, component);
}

void shard_thread::fail(const error& why) {
  if (out_.on_failure != nullptr) out_.on_failure(why);
  JD_ASSERT(false, to_string(why));
}

void shard_thread::wake_at(time_point when) { wake_at_ = when; }

time_point shard_thread::read_clock() const { return clock_().steady; }

broker::network_use shard_thread::network() const {
  auto use = connections_->use();
  use.memory.used_bytes += peers_->held_bytes();
  if (acceptor_ == nullptr) return use;
  for (const auto& [listener, waited] : acceptor_->waits())
    use.accept_blocked.emplace_back(connections_->name_of_listener(listener), waited);
  return use;
}

}  // namespace jackdaw::net
