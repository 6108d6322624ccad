// What a shard needs to start: the same for all shards of a process, but for its id and seed.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/time.hpp"
#include "jackdaw/base/unique_function.hpp"
#include "jackdaw/broker/host_facts.hpp"
#include "jackdaw/broker/logger_control.hpp"
#include "jackdaw/security/login_policy.hpp"
#include "jackdaw/security/rate.hpp"
#include "jackdaw/storage/data_directories.hpp"

namespace jackdaw::audit {
class sink;
}

namespace jackdaw::tier {
class object_store;
}

namespace jackdaw::broker {

class environment;
class metadata_feed;
class schema_mirror;
class shard_monitor;
struct import_mode;
struct node_pools;

// A certificate that a listener shows to clients. A newer one may take its place while the node runs.
struct shown_certificate {
  std::string listener;
  timestamp_ms until;  // it is good until then
};

inline constexpr std::size_t task_memory_bytes_default = 64 << 20;

// What the journals need from the process.
struct journal_host {
  std::uint32_t salt = 0;  // clients cannot predict it
  // Blocks a worker until that time, and returns the present one. Empty: journal writes are never delayed.
  std::function<time_point(time_point)> wait_until;
};

// Immutable once the shards run; shared by all of them.
struct server_info {
  broker_config config;
  std::string cluster_id;
  std::string version;  // of this program
  std::string commit;
  uuid incarnation;  // drawn at each start
  std::uint32_t shard_count = 1;
  std::shared_ptr<storage::data_directories> storage;
  std::shared_ptr<node_pools> pools;
  std::shared_ptr<metadata_feed> feed;
  std::shared_ptr<shard_monitor> monitor;
  std::size_t open_files_max = 1 << 20;     // beside accepted connections; logs use at most three quarters of them
  std::shared_ptr<logger_control> loggers;  // null: nothing to control
  // Where clients reach this broker, ports as bound: same names as config.listeners.
  std::vector<listener_config> advertised_listeners;
  // Where other nodes reach this one for the metadata quorum: a controller's listener, else that for brokers.
  endpoint_config quorum_endpoint;
  std::vector<security::login_policy> login_policies;            // how clients log in on each listener
  std::string login_secret;                                      // drawn at each start; only this process knows it
  std::function<std::vector<shown_certificate>()> certificates;  // as they are now; any thread. Empty: there are none
  // Whether the listeners can use these settings (dynamic_config::tls). Reads the files that the settings name, so only
  // workers may call it. Errors name the listener, the key and the file. Empty: settings aren't checked.
  std::function<result<void>(const config_map& tls)> check_tls;
  // Null without tiered storage. node::stop() shuts it down before it stops the shards.
  std::shared_ptr<tier::object_store> remote_store;
  std::shared_ptr<schema_mirror> link_schemas;      // null if links cannot copy schemas
  std::shared_ptr<const import_mode> kafka_import;  // null except in import mode
  host_facts machine = {};
  std::shared_ptr<audit::sink> audit;  // null if the audit log is disabled
  // The memory of each cache or background job that has no setting for it. Lower in a small container.
  std::size_t task_memory_bytes = task_memory_bytes_default;
  journal_host journals{};

  // For decompressing one record, which schema validation holds whole: 3/8 of a small container.
  std::size_t record_memory_bytes() const noexcept { return 6 * task_memory_bytes; }
};

// What client quotas are measured over, and changes to topics: quota.window.*, controller.quota.window.*.
security::rate_window quota_window_of(const broker_config& config) noexcept;
security::rate_window mutation_window_of(const broker_config& config) noexcept;

// New connections per second that addresses may open (KIP-612).
struct connection_rates {
  std::optional<double> of_any_ip;                       // for each address without a rate of its own
  std::vector<std::pair<std::string, double>> of_hosts;  // address or host name
};

struct shard_options {
  shard_id id;
  std::shared_ptr<const server_info> server;
  std::uint64_t random_seed = 0;
  // Shard 0 tells here, on its thread, what the cluster's state makes of settings that may change while the broker
  // runs: whenever that differs from the last call, at first from `server->config.dynamic`. What was set before a
  // restart is told before start() says ready.
  unique_function<void(const dynamic_config&)> settings_changed = {};
  // The same of the quotas on new connections, at first when some are set.
  unique_function<void(const connection_rates&)> connection_rates_changed = {};
  environment* control_environment = nullptr;  // shard 0's
};

}  // namespace jackdaw::broker
