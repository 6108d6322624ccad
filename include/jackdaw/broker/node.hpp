// A broker as a whole: its data directories, its shards, the order in which they start and stop, and the mark that a
// clean end leaves. A process has one; a test or a simulation may have many, in one thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "jackdaw/base/result.hpp"
#include "jackdaw/base/unique_function.hpp"
#include "jackdaw/broker/environment.hpp"
#include "jackdaw/broker/shard.hpp"
#include "jackdaw/broker/shard_options.hpp"
#include "jackdaw/metrics/consumer_rates.hpp"
#include "jackdaw/metrics/exposition.hpp"
#include "jackdaw/metrics/samples.hpp"

namespace jackdaw::broker {

class node;
class sync_check;

enum class sync_status : std::uint8_t { waiting_for_quorum, waiting_for_replicas, in_sync };

// Where a node's shards run. Outlives the node.
class node_host {
 public:
  virtual ~node_host() = default;
  virtual environment& environment_of(shard_id id) = 0;
  // Runs `task` on a shard's thread, after the shard was told the time of the batch that it runs in. Any thread.
  virtual void run_at(shard_id id, unique_function<void()> task) = 0;

 private:
  friend class node;
  // Messages and jobs that are still queued in the host when the node is destroyed may hold leases.
  std::shared_ptr<node_pools> node_pools_;
};

struct node_options {
  broker_config config;
  std::string version;  // of this program
  std::string commit;
  std::uint32_t shard_count = 1;
  std::uint64_t random_seed = 0;
  std::size_t open_files_max = 1 << 20;     // beside accepted connections
  std::shared_ptr<logger_control> loggers;  // null: nothing to control
  // Where clients reach this broker, ports as bound: same names as config.listeners.
  std::vector<listener_config> advertised_listeners;
  endpoint_config quorum_endpoint;                                    // as in server_info
  std::vector<security::login_policy> login_policies = {};            // the same
  std::string login_secret = {};                                      // the same
  std::function<std::vector<shown_certificate>()> certificates = {};  // the same
  std::function<result<void>(const config_map& tls)> check_tls = {};  // the same
  std::shared_ptr<tier::object_store> remote_store = {};              // the same
  std::shared_ptr<schema_mirror> link_schemas = {};                   // the same
  std::size_t task_memory_bytes = task_memory_bytes_default;          // the same
  host_facts machine = {};                                            // the same
  // As in shard_options; on shard 0's thread.
  unique_function<void(const dynamic_config&)> settings_changed = {};
  unique_function<void(const connection_rates&)> connection_rates_changed = {};
  std::shared_ptr<const import_mode> kafka_import = {};  // as in server_info; requires a single shard
  std::shared_ptr<audit::sink> audit = {};               // as in server_info
  journal_host journals = {};
};

//   open ---> start ... ready ---> stop ... done ---> (threads end) ---> close
class node {
 public:
  // Opens, locks and scans the data directories, and makes the shards, which don't run yet. `d` and `host` outlive it.
  static result<std::unique_ptr<node>> open(node_options options, log::disk& d, node_host& host);
  ~node();
  node(const node&) = delete;
  node& operator=(const node&) = delete;

  const server_info& info() const noexcept { return *info_; }
  // For the shard's thread, which hands it what comes from clients, other shards and other nodes, and the time.
  shard& at(shard_id id) noexcept { return *shards_[id.value()]; }

  // Called once the shards' threads run. `ready` runs on shard 0's thread: when the cluster's state is there, this
  // broker serves, and all shards know it; or with the error that prevents that.
  void start(unique_function<void(result<void>)> ready);
  // A dedicated controller is ready before it has caught up with the quorum. On shard 0's thread, between ready and
  // stop; a stop may leave `done` uncalled. `done` must apply the dynamic TLS configs: until it returns, a node that
  // has any rejects admin requests on its TLS controller listeners.
  void when_metadata_is_current(unique_function<void()> done);
  // Before a stop in order, while clients are still served: as shard::hand_over. Any thread.
  void hand_over(unique_function<void()> done);
  // Requests are refused from now on, logs are flushed and closed, shard 0 last, since the others report to it. `done`
  // runs on shard 0's thread. Any thread; once, also after a start that failed.
  void stop(unique_function<void()> done);
  // For Prometheus: copies what the shards know, each in steps of half a millisecond. `done` runs on shard 0's thread,
  // and gets what is left to do: put together the samples of all, once, on a thread that may take some milliseconds for
  // it, with what it remembers of the last time. Any thread, between ready and stop; a stop may leave `done` uncalled.
  using finish_metrics = unique_function<metrics::samples(metrics::consumer_rates&)>;
  void gather_metrics(metrics::name_choice chosen, unique_function<void(finish_metrics)> done);
  // Whether the node has caught up with the quorum and its ISRs. Threads and lifetime as for gather_metrics.
  void check_sync(unique_function<void(sync_status)> done);
  // Passes controller::should_report_lag for this node to `done`. Threads and lifetime as for gather_metrics.
  void check_lag(unique_function<void(bool)> done);
  // Handles a request as this broker, to which no ACL applies. `message` must be valid until this returns. On shard 0's
  // thread, between ready and stop.
  void execute_as_broker(std::int16_t version, const protocol::message_ref& message, reply_sink done);
  // When the threads have ended: writes the checkpoints and the mark of a clean shutdown, if everything was closed
  // well. False: the next start checks the logs.
  result<bool> close();

 private:
  node(node_host& host, std::shared_ptr<const server_info> info);

  void pace_disks(log::disk& d);
  void stop_others(std::shared_ptr<unique_function<void()>> done);

  node_host& host_;
  std::shared_ptr<const server_info> info_;
  std::unique_ptr<sync_check> sync_check_;
  std::vector<std::unique_ptr<shard>> shards_;
  std::uint32_t stopped_ = 0;  // shards besides shard 0; for its thread
};

}  // namespace jackdaw::broker
