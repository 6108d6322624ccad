#include "broker_lifecycle.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "broker_registrar.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/base/config_lookup.hpp"
#include "jackdaw/controller/cordon.hpp"
#include "jackdaw/controller/credentials.hpp"
#include "jackdaw/controller/features.hpp"
#include "jackdaw/controller/replication_defaults.hpp"
#include "jackdaw/coordinator/broker_settings.hpp"
#include "jackdaw/metadata/remote_updates.hpp"

namespace jackdaw::broker {
namespace {

// A stop waits for so long until other brokers lead, and until there is a controller to ask.
constexpr duration shutdown_at_most = std::chrono::seconds(10);
constexpr duration without_controller_at_most = std::chrono::seconds(6);
constexpr duration quorum_check_interval = std::chrono::seconds(1);

bool is_alone(const metadata::image& image, broker_id self) {
  const auto& brokers = image.brokers();
  return std::all_of(brokers.begin(), brokers.end(),
                     [self](const auto& b) { return b.key == self || b.value->fenced || b.value->shutting_down; });
}

}  // namespace

broker_lifecycle::broker_lifecycle(shard_context& control_shard, const quorum& q, broker_registrar& registrar,
                                   unique_function<bool()> is_quorum_down)
    : shard_(control_shard),
      quorum_(q),
      registrar_(registrar),
      is_quorum_down_(std::move(is_quorum_down)),
      failover_(
          control_shard, [this] { update_registration(); },
          [this] { return state_ != state::ended && !is_quorum_down_(); }) {}

void broker_lifecycle::start(unique_function<void(result<void>)> ready) {
  JD_ASSERT(state_ == state::idle, static_cast<int>(state_));
  state_ = state::joining;
  ready_ = std::move(ready);
  if (!setting<config_list>(shard_.config(), controller::cordon_key).empty()) {
    shard_.log(
        log_level::warning,
        "cordoned.log.dirs has no effect as a static config. To cordon this broker, run: jackdaw config set broker " +
            std::to_string(shard_.node_id().value()) + " 'cordoned.log.dirs=*'");
  }
}

void broker_lifecycle::controller_is(broker_id controller) {
  const bool has_moved = std::exchange(controller_, controller) != controller;
  failover_.controller_changed(controller);
  if (has_moved) shutdown_news_.wake_all();
  if (has_moved) completed_at_ = broker_id{};
  ask();
  complete_registration();
}

// An update can be lost when the controller changes, so each new controller gets the registration again, and stores it
// if something is missing.
void broker_lifecycle::complete_registration() {
  if (state_ != state::serving || controller_ == broker_id{} || completed_at_ == controller_) return;
  completed_at_ = controller_;
  update_registration();
}

void broker_lifecycle::update_registration() {
  if (!can_ask() || !epoch_ || state_ == state::ended) return;
  auto r = registration();
  r.is_complement = true;
  r.registration.is_noted = noted_ == epoch_;
  tasks_.spawn(send(std::move(r)));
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
  r.registration.id = shard_.node_id();
  r.registration.incarnation = shard_.server().incarnation;
  r.registration.previous_epoch = shard_.storage().epochs().previous.value_or(broker_epoch{});
  r.registration.kept_epoch = shard_.storage().epochs().clean_shutdown.value_or(broker_epoch{});
  r.registration.noted_epoch = shard_.storage().epochs().last_registration;
  r.registration.directories = shard_.storage().usable_directories();
  for (const auto& l : shard_.server().advertised_listeners) {
    r.registration.endpoints.push_back({l.name, l.host, l.port, static_cast<std::int16_t>(l.security)});
  }
  if (!shard_.config().rack.empty()) r.registration.rack = shard_.config().rack;
  r.registration.features = controller::features_of_registration();
  if (shard_.server().remote_store)
    r.registration.features.push_back({std::string(metadata::remote_store_feature), 0, 1});
  r.registration.fast_failover = failover_.policy();
  r.registration.node_listener = shard_.config().inter_broker_listener;
  r.registration.coordinator_settings = coordinator::settings_to_register(shard_.config().settings);
  controller::register_static_min_isr(shard_.config(), *r.registration.coordinator_settings);
  r.registration.coordinator_settings->merge(controller::configured_users_in(shard_.config().settings));
  return r;
}

void broker_lifecycle::ask() {
  if (!wants_something() || !can_ask()) return;
  asking_.cancel();
  backoff_.reset();
  asking_.spawn(keep_asking());
}

// Doesn't wait for answers: only the image ends a wish, and a request may be lost without a sign.
task<> broker_lifecycle::keep_asking() {
  while (wants_something() && can_ask()) {
    if (backoff_.try_attempt(shard_.now.steady)) tasks_.spawn(send(next_request()));
    co_await pause(shard_, controller_poll_interval);
  }
}

// Without a deadline, so that a slow connection can complete.
task<> broker_lifecycle::send(broker_request request) {
  auto* registering = std::get_if<registration_request>(&request);
  if (registering != nullptr) registering->voter_directory = quorum_.directory_id();
  if (controller_ == shard_.node_id())
    co_return registrar_.on_request(request, [this](const broker_answer& answer) { answered(answer); });
  const auto response = co_await send_broker_request(shard_, request);
  if (response) answered(*response);
}

void broker_lifecycle::image_published(const metadata::image& image) {
  failover_.image_published(image);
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
  if (is_new) tasks_.spawn(record_registration(*epoch_));
  if (self->fenced) {
    if (std::exchange(state_, state::joining) == state::serving) {
      shard_.log(log_level::warning, "This broker was fenced; requesting to be unfenced");
      ask();
    } else if (is_new) {
      ask();
    }
    return;
  }
  state_ = state::serving;
  if (std::exchange(is_left_out_, self->shutting_down) != self->shutting_down) ask();
  if (ready_) {
    std::exchange(ready_, nullptr)({});
    compare_settings(image);
  }
  complete_registration();
}

void broker_lifecycle::end_as_replaced() {
  if (state_ != state::joining && state_ != state::serving) return;
  state_ = state::ended;
  shard_.env.fail(fail(
      errc::fenced,
      fmt::format("Duplicate node.id: another process has registered as broker {}. Give each node a unique node.id",
                  shard_.node_id().value())));
}

// An operator took this broker for dead, and it was only cut off.
void broker_lifecycle::register_again() {
  shard_.log(log_level::warning, "This broker was unregistered; registering again");
  epoch_.reset();
  state_ = state::joining;
  ask();
}

// Said once, at the start of the broker that differs: groups and transactions don't go by its file there.
void broker_lifecycle::compare_settings(const metadata::image& image) const {
  for (const auto& d : coordinator::differing_settings(image)) {
    const auto here = d.by_broker.find(shard_.node_id());
    if (here == d.by_broker.end() || here->second == d.used) continue;
    shard_.log(log_level::warning,
               fmt::format(
                   "Coordinator setting differs between brokers (key={} local={} effective={}). Groups and "
                   "transactions use another broker's value. Run `jackdaw cluster explain` to see which brokers differ",
                   d.key, here->second, d.used));
  }
}

task<> broker_lifecycle::record_registration(broker_epoch epoch) {
  const auto directories = shard_.server().storage;
  const bool is_noted =
      co_await on_worker(shard_, work_class::bulk, [&] { return directories->record_registration(epoch); });
  if (!is_noted) co_return;
  noted_ = epoch;
  completed_at_ = broker_id{};
  complete_registration();
}

void broker_lifecycle::answered(const broker_answer& answer) {
  using protocol::error_code;
  backoff_.reset();
  if (state_ == state::shutting_down && answer.error == error_code::none && answer.may_shut_down) {
    state_ = state::ended;
    return shutdown_news_.wake_all();
  }
  if (answer.error == error_code::none || answer.error == error_code::not_controller || !wants_something()) return;
  if (answer.error == error_code::invalid_config && !shard_.server().remote_store) {
    state_ = state::ended;
    auto why = fail(errc::invalid_argument,
                    "Tiered storage is not configured, but the cluster has tiered topics. Set "
                    "jackdaw.remote.storage.url to the cluster's bucket");
    return ready_ ? std::exchange(ready_, nullptr)(std::move(why)) : shard_.env.fail(why);
  }
  if (refusals_.should_say(answer.why)) {
    shard_.log(log_level::warning, "The active controller rejected this broker; retrying: " + answer.why);
  }
  // The active controller is this node, and its disk refuses: no other node can help.
  if (answer.error != error_code::kafka_storage_error || controller_ != shard_.node_id()) return;
  asking_.cancel();
  if (ready_) std::exchange(ready_, nullptr)(fail(errc::io, answer.why));
}

task<> broker_lifecycle::shut_down() {
  JD_ASSERT(state_ != state::shutting_down);
  const bool hands_over = state_ == state::serving && !is_alone(*shard_.image, shard_.node_id());
  state_ = hands_over ? state::shutting_down : state::ended;
  ask();
  auto since = shard_.now.steady;
  while (state_ == state::shutting_down) {
    const bool has_news = co_await shutdown_news_.wait_until(shard_, shard_.now.steady + quorum_check_interval);
    if (has_news) since = shard_.now.steady;  // each new controller gets the whole time
    const auto timeout = controller_ == broker_id{} ? without_controller_at_most : shutdown_at_most;
    if (has_news || (shard_.now.steady < since + timeout && !is_quorum_down_())) continue;
    shard_.log(log_level::warning,
               "Controlled shutdown timed out: exiting although this broker may still lead partitions");
    state_ = state::ended;
  }
  asking_.cancel();
}

}  // namespace jackdaw::broker
