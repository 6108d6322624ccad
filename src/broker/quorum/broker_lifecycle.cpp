#include "broker_lifecycle.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/controller/features.hpp"
#include "jackdaw/coordinator/broker_settings.hpp"

namespace jackdaw::broker {
namespace {

constexpr duration ask_again_after = std::chrono::milliseconds(100);
// A stop waits for so long until other brokers lead, and until there is a controller to ask.
constexpr duration shutdown_at_most = std::chrono::seconds(10);
constexpr duration without_controller_at_most = std::chrono::seconds(1);

bool is_alone(const metadata::image& image, broker_id self) {
  const auto& brokers = image.brokers();
  return std::all_of(brokers.begin(), brokers.end(),
                     [self](const auto& b) { return b.key == self || b.value->fenced || b.value->shutting_down; });
}

}  // namespace

broker_lifecycle::~broker_lifecycle() {
  shard_.timers.cancel(again_);
  shard_.timers.cancel(shutdown_limit_);
}

void broker_lifecycle::start(unique_function<void(result<void>)> ready) {
  JD_ASSERT(state_ == state::idle, static_cast<int>(state_));
  state_ = state::joining;
  ready_ = std::move(ready);
}

void broker_lifecycle::controller_is(broker_id controller) {
  const bool has_moved = std::exchange(controller_, controller) != controller;
  if (has_moved && state_ == state::shutting_down) limit_shutdown();
  if (has_moved) completed_at_ = broker_id{};
  ask();
  complete_registration();
}

// The registration may have gone through a controller or a snapshot of an older version, which leaves out what it
// didn't know. That may show at other nodes only, so each new controller gets it again, and stores it if something is
// missing.
void broker_lifecycle::complete_registration() {
  if (state_ != state::serving || controller_ == broker_id{} || completed_at_ == controller_) return;
  completed_at_ = controller_;
  auto r = registration();
  r.is_complement = true;
  r.who.is_noted = noted_ == epoch_;
  send_(controller_, std::move(r));
}

broker_request broker_lifecycle::next_request() const {
  if (epoch_) {
    heartbeat_request r{shard_.node_id(), *epoch_, shard_.image->position().index};
    r.wants_shutdown = state_ == state::shutting_down;
    return r;
  }
  return registration();
}

registration_request broker_lifecycle::registration() const {
  registration_request r;
  r.cluster_id = shard_.server().cluster_id;
  r.who.id = shard_.node_id();
  r.who.incarnation = shard_.server().incarnation;
  r.who.previous_epoch = shard_.storage().kept_epoch().value_or(broker_epoch{});
  r.who.kept_epoch = shard_.storage().kept_epoch_of_present().value_or(broker_epoch{});
  r.who.noted_epoch = shard_.storage().noted_epoch();
  r.who.directories = shard_.storage().usable_directories();
  for (const auto& l : shard_.server().advertised_listeners) {
    r.who.endpoints.push_back({l.name, l.host, l.port, static_cast<std::int16_t>(l.security)});
  }
  if (!shard_.config().rack.empty()) r.who.rack = shard_.config().rack;
  r.who.features = controller::features_of_registration();
  r.who.node_listener = shard_.config().inter_broker_listener;
  r.who.coordinator_settings = coordinator::settings_to_register(shard_.config().settings);
  return r;
}

void broker_lifecycle::ask() {
  if (!wants_something() || controller_ == broker_id{} || !shard_.config().is_broker) return;
  shard_.timers.cancel(again_);
  again_ = shard_.timers.schedule(shard_.now.steady + ask_again_after, [this] { ask(); });
  send_(controller_, next_request());
}

void broker_lifecycle::image_published(const metadata::image& image) {
  if (state_ != state::joining && state_ != state::serving) return;
  const auto* self = image.find_broker(shard_.node_id());
  // The registration of an earlier run of this node doesn't count, a later one of another process does.
  const bool is_this_run = self != nullptr && self->incarnation == shard_.server().incarnation;
  if (!is_this_run) {
    if (epoch_ && self != nullptr && self->epoch > *epoch_) end_as_replaced();
    if (epoch_ && self == nullptr) register_again();
    return;
  }
  JD_ASSERT(!epoch_ || self->epoch >= *epoch_, self->epoch.value(), epoch_->value());
  const bool is_new = epoch_ != self->epoch;
  epoch_ = self->epoch;
  if (is_new) note_registered();
  if (self->fenced) {
    if (std::exchange(state_, state::joining) == state::serving) {
      shard_.log(log_level::warning, "this broker was fenced, and asks to serve again");
      ask();
    } else if (is_new) {
      ask();
    }
    return;
  }
  state_ = state::serving;
  is_left_out_ = self->shutting_down;
  shard_.timers.cancel(again_);
  ask();
  if (ready_) {
    std::exchange(ready_, nullptr)({});
    compare_settings(image);
  }
  complete_registration();
}

void broker_lifecycle::end_as_replaced() {
  if (state_ != state::joining && state_ != state::serving) return;
  state_ = state::ended;
  shard_.env.fail(fail(errc::fenced, fmt::format("another process has registered as broker {}: give each node a "
                                                 "node.id of its own",
                                                 shard_.node_id().value())));
}

// An operator took this broker for dead, and it was only cut off.
void broker_lifecycle::register_again() {
  shard_.log(log_level::warning, "this broker was unregistered, and registers again");
  epoch_.reset();
  state_ = state::joining;
  ask();
}

// Said once, at the start of the broker that differs: groups and transactions don't go by its file there.
void broker_lifecycle::compare_settings(const metadata::image& image) const {
  for (const auto& d : coordinator::differing_settings(image)) {
    const auto here = d.by_broker.find(shard_.node_id());
    if (here == d.by_broker.end() || here->second == d.used) continue;
    shard_.log(
        log_level::warning,
        fmt::format("{} is {} here, but groups and transactions go by {}, as another broker's file has it: `jackdaw "
                    "cluster explain` shows which brokers differ",
                    d.key, here->second, d.used));
  }
}

void broker_lifecycle::note_registered() {
  const auto is_noted = std::make_shared<bool>(false);
  shard_.env.run_on_worker(
      work_class::bulk,
      [storage = shard_.server().storage, epoch = *epoch_, is_noted] { *is_noted = storage->note_registered(epoch); },
      [this, epoch = *epoch_, is_noted, alive = std::weak_ptr(alive_)] {
        if (alive.expired() || !*is_noted) return;
        noted_ = epoch;
        completed_at_ = broker_id{};
        complete_registration();
      });
}

void broker_lifecycle::answered(const broker_answer& answer) {
  using protocol::error_code;
  if (state_ == state::shutting_down && answer.error == error_code::none && answer.may_shut_down) end_shutdown();
  if (answer.error == error_code::none || answer.error == error_code::not_controller || !wants_something()) return;
  if (std::exchange(told_why_, answer.why) != answer.why) {
    shard_.log(log_level::warning, "the active controller refuses this broker, which asks again: " + answer.why);
  }
  // The active controller is this node, and its disk refuses: no other node can help.
  if (answer.error != error_code::kafka_storage_error || controller_ != shard_.node_id()) return;
  shard_.timers.cancel(again_);
  if (ready_) std::exchange(ready_, nullptr)(fail(errc::io, answer.why));
}

void broker_lifecycle::begin_shutdown(unique_function<void()> done) {
  JD_ASSERT(!may_end_, static_cast<int>(state_));
  may_end_ = std::move(done);
  if (state_ != state::serving || is_alone(*shard_.image, shard_.node_id())) return end_shutdown();
  state_ = state::shutting_down;
  limit_shutdown();
  ask();
}

void broker_lifecycle::limit_shutdown() {
  shard_.timers.cancel(shutdown_limit_);
  const auto most = controller_ == broker_id{} ? without_controller_at_most : shutdown_at_most;
  shutdown_limit_ = shard_.timers.schedule(shard_.now.steady + most, [this] {
    shard_.log(log_level::warning, "the broker ends although it may still lead partitions: nobody has moved them");
    end_shutdown();
  });
}

void broker_lifecycle::end_shutdown() {
  state_ = state::ended;
  shard_.timers.cancel(again_);
  shard_.timers.cancel(shutdown_limit_);
  if (may_end_) std::exchange(may_end_, nullptr)();
}

}  // namespace jackdaw::broker
