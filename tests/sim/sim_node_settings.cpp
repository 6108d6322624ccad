// What a simulated node is started with: its settings, and what its first controllers' disks are formatted with.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/base/initial_controllers.hpp"
#include "jackdaw/log/log_directory.hpp"
#include "plants.hpp"
#include "sim_node.hpp"
#include "sim_store.hpp"

namespace jackdaw::sim {
namespace {

// "controller.quorum.voters=1@node1:9093,2@node2:9093"
std::string static_voters(const cluster_layout& layout) {
  std::vector<std::string> all;
  for (const auto id : layout.first_voters())
    all.push_back(fmt::format("{}@{}:{}", id.value(), layout.host_name(id), quorum_port));
  return fmt::format("controller.quorum.voters={}", fmt::join(all, ","));
}

// Every node that is ever a controller: some of them are there at any time.
std::string bootstrap_servers(const cluster_layout& layout) {
  std::vector<std::string> all;
  for (int i = layout.shape == cluster_shape::apart ? layout.brokers + 1 : 1; i <= layout.size(); ++i)
    all.push_back(fmt::format("{}:{}", layout.host_name(broker_id{i}), quorum_port));
  return fmt::format("controller.quorum.bootstrap.servers={}", fmt::join(all, ","));
}

// Segments roll, are uploaded and leave the disks within a second.
constexpr std::array tiered_settings{"jackdaw.remote.storage.url=file:///simulated",
                                     "jackdaw.remote.storage.sweep.interval.ms=3000",
                                     "jackdaw.remote.storage.orphan.grace.ms=6000",  // as in store_audit.hpp
                                     "jackdaw.remote.storage.restart.grace.ms=1000",
                                     "jackdaw.remote.storage.snapshot.interval.ms=4000",
                                     "jackdaw.log.remote.backup=compacted",  // whatever undo period a run draws
                                     "remote.log.manager.task.interval.ms=200",
                                     "remote.log.manager.task.retry.backoff.ms=50",
                                     "remote.log.manager.task.retry.backoff.max.ms=500",
                                     "log.initial.task.delay.ms=100",
                                     "log.retention.check.interval.ms=300",
                                     "log.segment.delete.delay.ms=200",
                                     "log.local.retention.ms=400",
                                     "log.roll.ms=200"};

uuid first_directory_of(broker_id id) { return {7, static_cast<std::uint64_t>(id.value())}; }

}  // namespace

// As `jackdaw storage format` does: --initial-controllers for the first voters, --no-initial-controllers for others.
void sim_node::format() {
  std::vector<initial_controller> all;
  for (const auto id : world_.layout.first_voters())
    all.push_back({id, {world_.layout.host_name(id), quorum_port}, first_directory_of(id)});
  const bool votes = std::any_of(all.begin(), all.end(), [this](const auto& c) { return c.id == id_; });
  const auto& own = disks_.metadata_directory();
  format(own.empty() ? disks_.log_directories().front() : own, first_directory_of(id_),
         votes ? all : std::vector<initial_controller>());
}

void sim_node::format(const std::string& directory, const uuid& id,
                      const std::optional<std::vector<initial_controller>>& with) {
  const bool is_formatted = log::log_directory::open(disk_, directory, {world_.layout.cluster_id(), id_, id}, uuid{}) &&
                            (!with || log::replace_file(disk_, directory + std::string(initial_controllers_file),
                                                        as_bytes(encode_initial_controllers(*with)), true));
  JD_ASSERT(is_formatted, id_.value());
}

void sim_node::replace_disk(const std::string& mounted_at, bool is_formatted) {
  JD_ASSERT(!is_up(), id_.value());
  say("gets a new disk at " + mounted_at + (is_formatted ? ", formatted" : ""));
  const bool begins_quorum = disks_.has_metadata_log(mounted_at) && roles_.is_controller;
  disks_.revive(mounted_at);
  (void)disk_.remove_all(mounted_at);
  (void)disk_.create_directories(mounted_at);
  (void)disk_.sync_directory("/");
  disk_.mount_again(mounted_at, testing::crash_kind::process);
  if (!is_formatted) return;
  const bool names_none = begins_quorum && !world_.layout.has_static_voters;  // --no-initial-controllers
  format(mounted_at, random_uuid(random_),
         names_none ? std::optional(std::vector<initial_controller>()) : std::nullopt);
}

std::vector<std::string> sim_node::own_settings() const {
  std::vector<std::string> listeners;
  if (roles_.is_broker) listeners.push_back(fmt::format("PLAINTEXT://:{}", client_port));
  if (roles_.is_controller) listeners.push_back(fmt::format("CONTROLLER://:{}", quorum_port));
  std::vector<std::string> out;
  if (world_.layout.has_lazy_partitions) out.emplace_back("jackdaw.lazy.partitions.threshold=0");
  if (const auto& own = disks_.metadata_directory(); !own.empty()) out.push_back("metadata.log.dir=" + own);
  out.insert(out.end(),
             {fmt::format("log.dirs={}", fmt::join(disks_.log_directories(), ",")),

              "node.id=" + std::to_string(id_.value()), "process.roles=" + to_string(roles_),
              "controller.listener.names=CONTROLLER", fmt::format("listeners={}", fmt::join(listeners, ",")),
              world_.layout.has_static_voters ? static_voters(world_.layout) : bootstrap_servers(world_.layout),
              "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT"});
  return out;
}

result<broker::node_options> sim_node::options() {
  config_input input;
  input.overrides = own_settings();
  const auto add = [&input](const auto& all) { input.overrides.insert(input.overrides.end(), all.begin(), all.end()); };
  if (roles_.is_broker && world_.store) {
    add(tiered_settings);
    input.overrides.push_back(fmt::format("jackdaw.remote.storage.undo.ms={}", world_.store->undo_period.count()));
  }
  // A scenario's checks depend on the replicas that it asks for.
  add(std::array{"default.replication.factor=1", "min.insync.replicas=1"});
  // So small that a short run reuses its files.
  add(std::array{"jackdaw.log.journal.max.bytes=524288"});
  add(world_.scenario.settings);
  if (roles_.is_broker) add(world_.scenario.broker_settings);
  if (world_.planted != nullptr) add(world_.planted->settings());
  auto loaded = load_broker_config(input);
  if (!loaded) return loaded.error();
  broker::node_options o;
  o.config = loaded->config;
  o.config.cluster_id = world_.layout.cluster_id();
  o.version = "simulated";
  // Chosen at every start, because a node can restart on another machine.
  constexpr std::array<std::uint32_t, 6> shard_counts{1, 2, 2, 3, 5, 9};
  o.shard_count = o.config.shards > 0 ? static_cast<std::uint32_t>(o.config.shards)
                                      : shard_counts.at(random_.below(shard_counts.size()));
  o.random_seed = random_.next();
  o.open_files_max = 1000;
  if (roles_.is_broker) o.remote_store = world_.store;
  if (roles_.is_broker)
    o.advertised_listeners = {
        {"PLAINTEXT", world_.layout.advertised_host(id_), client_port, security_protocol::plaintext}};
  o.quorum_endpoint = {host_name(), roles_.is_controller ? quorum_port : client_port};
  return o;
}

}  // namespace jackdaw::sim
