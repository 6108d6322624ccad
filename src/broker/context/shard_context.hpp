// What everything that runs on one shard may use: its surroundings, its clock and timers, and the newest cluster state
// that it has been told.
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <source_location>
#include <string>

#include "jackdaw/base/random.hpp"
#include "jackdaw/base/timer_queue.hpp"
#include "jackdaw/broker/environment.hpp"
#include "jackdaw/broker/shard_options.hpp"
#include "jackdaw/metadata/image.hpp"
#include "jackdaw/security/access.hpp"
#include "peer_router.hpp"
#include "shard_monitor.hpp"
#include "shard_ownership.hpp"
#include "task.hpp"
#include "timer.hpp"
#include "work_watch.hpp"

namespace jackdaw::broker {

struct asker;
struct outgoing_call;

// Where the active controller is, as far as this node knows.
struct controller_location {
  broker_id id;  // -1: not known
  // The active controller is this node, and decides. False while it has yet to catch up.
  bool is_here = false;
  std::optional<peer_address> elsewhere{};  // for peer_lane::forward
  // If false, another node may have changed the metadata without this node's knowledge.
  bool is_known() const noexcept { return is_here || elsewhere.has_value(); }
  bool operator==(const controller_location&) const = default;
};

// This shard's thread only. Outlives all that is given it.
class shard_context {
 public:
  shard_context(shard_options given, environment& environment)
      : options(std::move(given)),
        env(environment),
        random(options.random_seed),
        dynamic(options.server->config.dynamic),
        peers(options.id, options.server->shard_count, environment, *options.control_environment) {}
  shard_context(const shard_context&) = delete;
  shard_context& operator=(const shard_context&) = delete;

  shard_id id() const noexcept { return options.id; }
  const server_info& server() const noexcept { return *options.server; }
  const broker_config& config() const noexcept { return options.server->config; }
  storage::data_directories& storage() const noexcept { return *options.server->storage; }
  node_pools& pools() const noexcept { return *options.server->pools; }
  log::disk& disk() const noexcept { return options.server->storage->disk(); }
  broker_id node_id() const noexcept { return config().node_id; }
  std::uint32_t shard_count() const noexcept { return options.server->shard_count; }
  shard_id owner_of(const uuid& topic, partition_id partition) const noexcept {
    return partition_owner(topic, partition, shard_count());
  }
  shard_monitor& monitor() const noexcept { return *options.server->monitor; }
  bool is_stalled(shard_id other) const noexcept { return other != id() && monitor().is_stalled(other, now.steady); }
  void log(log_component component, log_level level, const std::string& sentence) const {
    env.log(level, component, sentence);
  }
  // With the default component of the calling source file (component_of).
  void log(log_level level, const std::string& sentence,
           const std::source_location& from = std::source_location::current()) const {
    log(component_of(from.file_name()), level, sentence);
  }
  // Whether the committed state knows this very process, not an earlier one with the same node id, and lets it serve.
  bool is_let_in(const metadata::image& state) const {
    const auto* self = state.find_broker(node_id());
    return self != nullptr && self->incarnation == server().incarnation && !self->fenced;
  }
  // Where a broker listens for other nodes, by its registration; nothing if it isn't registered.
  std::optional<peer_address> address_of_broker(broker_id id) const {
    const auto* b = image->find_broker(id);
    return b != nullptr ? node_address_of(*b) : std::nullopt;
  }
  std::optional<peer_address> node_address_of(const metadata::broker_registered& b) const {
    // As in Kafka a broker goes by its own settings, so that the listener can be changed while brokers restart in turn:
    // its keys and its password are for that one. A controller learns the name from the registration. Older programs
    // register without it.
    const bool has_own_name = config().is_broker || b.node_listener.empty();
    const auto& name = has_own_name ? config().inter_broker_listener : b.node_listener;
    for (const auto& e : b.endpoints) {
      if (e.listener == name) return peer_address{b.id, e.host, e.port};
    }
    // This node is a controller, whose own file needn't name the brokers' listeners. It has no user for a login there.
    if (b.endpoints.empty() || config().is_broker) return std::nullopt;
    const auto needs_no_login = [](const auto& e) {
      return !has_sasl(static_cast<security_protocol>(e.security_protocol));
    };
    const auto open = std::find_if(b.endpoints.begin(), b.endpoints.end(), needs_no_login);
    const auto& at = open == b.endpoints.end() ? b.endpoints.front() : *open;
    return peer_address{b.id, at.host, at.port};
  }
  // Whether any registered broker enforces ACLs.
  virtual bool has_authorizer() const = 0;
  // For the destinations of calls.hpp that can execute a request on this node.
  virtual void send_to_this_node(const asker* sender, outgoing_call out) = 0;
  virtual void send_to_broker(broker_id id, outgoing_call out) = 0;

  shard_options options;
  environment& env;
  now_t now;  // of the event that is being worked on
  random_source random;
  metadata::image_ptr image = metadata::image::empty();
  controller_location controller;
  // Only on shard 0: the Raft leader's current address, unless this node leads. `controller` follows by a message.
  unique_function<std::optional<peer_address>()> find_quorum_leader;
  dynamic_config dynamic;                                                 // as `image` has it
  security::access_policy access = security::access_policy_of(config());  // which callers need ACLs
  // An object that can be destroyed or closed before the shard uses these through a `timer`.
  timer_queue timers;
  // Tasks that live as long as the shard, and the parent of every other scope on it.
  task_scope tasks;
  // On shard 0: the scope of all tasks and timers that use the quorum. It is closed just before the metadata log is,
  // because the shard keeps running until its connections and workers have finished.
  task_scope quorum_scope{tasks};
  work_watch work;
  peer_router peers;
  // Records an event that the controller doesn't know of, such as a truncation. Adds this broker's id.
  unique_function<void(events::event)> report_event;
  // Optional. Called on shard 0 for new events: those of this node, and the cluster's while it leads the quorum.
  unique_function<void(const events::event&)> observe_event;
  // environment::send_on_connection, for a connection of another shard.
  unique_function<void(shard_id, connection_id, std::vector<std::byte>)> send_on_shard;
  // The cluster's state has let this process serve, once. Before that the state is about earlier processes of this
  // node: no log is led, followed, made or deleted.
  bool is_in_service = false;

 protected:
  virtual ~shard_context() = default;
};

}  // namespace jackdaw::broker
