#include "broker_process.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <future>
#include <limits>

#include "audit_writer.hpp"
#include "configured_users.hpp"
#include "console_host.hpp"
#include "heap_trimmer.hpp"
#include "host_survey.hpp"
#include "http_admission.hpp"
#include "http_listeners.hpp"
#include "http_service.hpp"
#include "image_start.hpp"
#include "jackdaw/base/config_lookup.hpp"
#include "jackdaw/base/counted.hpp"
#include "jackdaw/base/environment_variables.hpp"
#include "jackdaw/base/initial_controllers.hpp"
#include "jackdaw/base/time.hpp"
#include "jackdaw/broker/node.hpp"
#include "jackdaw/broker/shard_options.hpp"
#include "jackdaw/disk/posix_disk.hpp"
#include "jackdaw/disk/whole_file.hpp"
#include "jackdaw/disk/worker_pool.hpp"
#include "jackdaw/net/log.hpp"
#include "jackdaw/net/server.hpp"
#include "jackdaw/pacing/paced_disk.hpp"
#include "key_fetcher.hpp"
#include "link_schemas.hpp"
#include "listener_addresses.hpp"
#include "logging.hpp"
#include "machine_fit.hpp"
#include "network_options.hpp"
#include "process.hpp"
#include "registry_service.hpp"
#include "remote_store.hpp"
#include "secure_listeners.hpp"
#include "shard_handler.hpp"
#include "startup_reserve.hpp"
#include "system_writeback.hpp"
#include "worker_threads.hpp"

namespace jackdaw::app {

namespace {

constexpr auto look_for_stop_every = std::chrono::milliseconds(50);

void set_rates(net::admission_options& o, const broker::connection_rates& rates) {
  o.ip_new_per_second = rates.of_any_ip.value_or(std::numeric_limits<double>::infinity());
  o.ip_new_per_second_overrides = rates.of_hosts;
}

// Whether other nodes have to reach this one before it can be ready.
bool needs_others(const broker_config& config) { return !begins_alone(config) || !config.is_broker; }

}  // namespace

// The members are in the order in which they are made; they are destroyed in reverse.
struct broker_process::parts final : broker::node_host {
  parts(const broker_config& config, std::uint32_t shard_count, secure_listeners secured, stop_question stop_wanted)
      : is_stop_wanted(stop_wanted),
        admission(network_options(config, shard_count, {}).admission),
        policies(std::move(secured.policies)),
        issuers(policies),
        http_listeners(std::move(secured.http)),
        registry_listeners(std::move(secured.registry)),
        console_listeners(std::move(secured.console)),
        keys(config, std::move(secured.keys)),
        workers(worker_threads(config)),
        pacing(config.log_dirs.size() + 1, workers.of(static_cast<std::size_t>(broker::work_class::sync))),
        disk(files, pacing, setting<bool>(config, "jackdaw.writeback.pacing.enable")),
        metrics_callers(std::move(secured.metrics_rules), *this),
        registry_callers(std::move(secured.registry_rules), *this),
        console_rules(std::move(secured.console_rules)),
        server(network_options(config, shard_count, std::move(secured)), workers) {}

  broker::environment& environment_of(shard_id id) override { return server.environment(id); }
  void run_at(shard_id id, unique_function<void()> task) override { server.run_at(id, std::move(task)); }

  result<void> open(broker_config config, const build_info& build, std::shared_ptr<broker::logger_control> loggers);
  broker::node_options options_of(broker_config config, const build_info& build,
                                  std::shared_ptr<broker::logger_control> loggers);
  result<void> start_node();
  result<void> open_listeners();
  void hand_over();
  void close_node();
  void log_start(const build_info& build, time_point started_at) const;

  stop_question is_stop_wanted;
  net::admission_options admission;                  // what the server was told last; shard 0's, once it runs
  std::vector<security::login_policy> policies;      // until the node takes them
  std::shared_ptr<tier::object_store> remote_store;  // the same
  key_fetcher issuers;
  std::vector<http::listener_options> http_listeners;  // until their service takes them
  std::vector<http::listener_options> registry_listeners;
  std::vector<http::listener_options> console_listeners;
  key_watch keys;
  disk::posix_disk files;
  disk::worker_pools workers;
  system_writeback pacing;
  pacing::paced_disk disk;
  http_admission metrics_callers;
  http_admission registry_callers;
  const http_rules console_rules;
  net::server server;
  std::shared_ptr<audit_writer> audit_log;  // null if it is disabled
  std::unique_ptr<broker::node> node;
  std::vector<std::unique_ptr<shard_handler>> handlers;
  registry_service registry{*this, registry_callers};
  std::shared_ptr<link_schemas> schema_copies = std::make_shared<link_schemas>(*this);
  std::unique_ptr<http_service> http;
  std::unique_ptr<console_host> console;  // null if it is disabled
  bool are_listeners_open = false;
};

result<void> broker_process::parts::open(broker_config config, const build_info& build,
                                         std::shared_ptr<broker::logger_control> loggers) {
  auto for_console = read_console_settings(config, policies);
  if (!for_console) return for_console.error();
  if (auto loaded = keys.load_trust_limits(); !loaded) return loaded;
  if (const auto bound = server.bind(); !bound) return bound.error();
  for (auto& l : registry_listeners) {
    l.answer = registry.answers();
    http_listeners.push_back(std::move(l));
  }
  auto options = options_of(std::move(config), build, std::move(loggers));
  for (auto* listeners : {&http_listeners, &console_listeners}) {
    *listeners = with_node_names(std::move(*listeners), options.advertised_listeners, options.quorum_endpoint);
    audit_denials(*listeners, options.audit);
  }
  http = std::make_unique<http_service>(std::move(http_listeners), options.config, *this, metrics_callers);
  http->start(options.config);
  auto opened = broker::node::open(std::move(options), disk, *this);
  if (!opened) return opened.error();
  node = std::move(*opened);
  resize_startup_reserve(files, node->info().storage->metadata_directory());
  if (audit_log) audit_log->start(node->info().storage->metadata_directory(), node->info().cluster_id);
  keys.set_metadata_directory(node->info().storage->metadata_directory());
  schema_copies->set_node(*node);
  record_image_rules(node->info().storage->metadata_directory());
  std::vector<net::request_handler*> all;
  for (std::uint32_t i = 0; i < server.shard_count(); ++i) {
    handlers.push_back(std::make_unique<shard_handler>(node->at(shard_id{i}), node->info().cluster_id));
    all.push_back(handlers.back().get());
  }
  server.start(all, [this](auto stopped) { node->stop(std::move(stopped)); });
  if (!console_listeners.empty())
    console = std::make_unique<console_host>(std::move(console_listeners), *node, *this, console_rules,
                                             std::move(*for_console));
  // A node that needs other nodes has to be reachable first; clients that connect meanwhile wait in their shards. A
  // node that is alone opens its listeners later, when the limits from before the restart are known.
  if (needs_others(node->info().config)) {
    if (auto open = open_listeners(); !open) return open;
  }
  if (auto ready = start_node(); !ready) return ready;
  if (auto open = open_listeners(); !open) return open;
  http->serves(*node);
  return {};
}

result<void> broker_process::parts::open_listeners() {
  return std::exchange(are_listeners_open, true) ? result<void>() : server.open();
}

broker::node_options broker_process::parts::options_of(broker_config config, const build_info& build,
                                                       std::shared_ptr<broker::logger_control> loggers) {
  broker::node_options o;
  o.version = build.version;
  o.commit = build.commit;
  o.shard_count = server.shard_count();
  o.random_seed = random_seed();
  o.login_policies = std::move(policies);
  o.login_secret = random_secret() + random_secret();  // see security::derive_session_key
  o.open_files_max = open_files_max() - descriptors_for_connections();
  o.machine = survey_host(config);
  o.task_memory_bytes = task_memory_bytes(memory_limit_bytes());
  o.loggers = std::move(loggers);
  o.remote_store = std::move(remote_store);
  o.link_schemas = schema_copies;
  o.journals = {static_cast<std::uint32_t>(random_seed()), [this](time_point when) {
                  pacing.wait_until(when);
                  return pacing.now();
                }};
  o.audit = audit_log = audit_writer::create(config);
  o.advertised_listeners = with_host_names(with_bound_ports(config, config.advertised_listeners, server));
  o.quorum_endpoint = quorum_endpoint_of(
      config, with_host_names(with_bound_ports(config, config.controller_listeners, server)), o.advertised_listeners);
  o.config = std::move(config);
  o.certificates = [this] { return keys.shown(); };
  o.check_tls = [this](const config_map& tls) { return keys.check(tls); };
  o.settings_changed = [this](const dynamic_config& now) {
    set_limits(admission, now);
    server.set_admission(admission);
    // The clients that wait for the node were verified with the static TLS settings.
    for (const auto& listener : keys.settings_changed(now)) server.close_connections(listener);
    metrics_callers.set_truststores_stale(keys.may_be_stale());
  };
  o.connection_rates_changed = [this](const broker::connection_rates& now) {
    set_rates(admission, now);
    server.set_admission(admission);
  };
  return o;
}

result<void> broker_process::parts::start_node() {
  const auto ready = std::make_shared<std::promise<result<void>>>();
  auto outcome = ready->get_future();
  node->start([this, ready](result<void> came) {
    // On shard 0, before a client that waited is answered: that client may ask the registry next.
    if (came) {
      node->when_metadata_is_current([this] {
        for (const auto& listener : keys.metadata_caught_up()) server.close_connections(listener);
        metrics_callers.set_truststores_stale(false);
      });
      metrics_callers.serves(*node);
      registry_callers.serves(*node);
      registry.serves(*node);
      if (console) console->service().set_ready();
    }
    ready->set_value(std::move(came));
  });
  // The other nodes may be away for long.
  while (outcome.wait_for(look_for_stop_every) != std::future_status::ready) {
    if (is_stop_wanted != nullptr && is_stop_wanted())
      return fail(errc::closed, "shutdown was requested before the node was ready");
    // The node must be waiting for nodes that only its metadata log names: they have to reach it.
    if (auto open = open_listeners(); !open) return open;
  }
  return outcome.get();
}

// Clients are served until other nodes lead this node's partitions.
void broker_process::parts::hand_over() {
  const auto is_done = std::make_shared<std::promise<void>>();
  node->hand_over([is_done] { is_done->set_value(); });
  is_done->get_future().wait();
}

// The threads have ended, so their state may be looked at from here.
void broker_process::parts::close_node() {
  if (const auto closed = node->close(); !closed) {
    net::server_log().error("Failed to write the clean shutdown marker: {}", to_string(closed.error()));
  } else if (!*closed) {
    net::server_log().warn(
        "Shutdown is not clean: some logs are unchecked or could not be synced, so the journal remains. Start this "
        "version again before a rollback");
  }
}

void broker_process::parts::log_start(const build_info& build, time_point started_at) const {
  const auto& made = node->info();
  net::server_log().info("Broker {} of cluster {} has {}, version {}: Transitioning from RECOVERY to RUNNING",
                         made.config.node_id.value(), made.cluster_id, counted(server.shard_count(), "shard"),
                         build.text());
  if (!made.config.controller_listeners.empty()) {
    net::server_log().info("Controller listeners: {}",
                           listener_list(with_bound_ports(made.config, made.config.controller_listeners, server)));
  }
  for (const auto& warning : {warning_of_open_listeners(made.config), warning_of_readable_passwords(made.config)}) {
    if (!warning.empty()) net::server_log().warn("{}", warning);
  }
  if (console) console->log_urls();
  const auto took = std::chrono::duration_cast<std::chrono::milliseconds>(net::system_now().steady - started_at);
  const auto clients = listener_list(with_bound_ports(made.config, made.config.listeners, server));
  net::server_log().info("Kafka Server started: {}{}, ready after {} ms",
                         clients.empty() ? "no client listeners" : "listening on ", clients, took.count());
  // Testcontainers' modules wait for this line where they take Kafka to need ZooKeeper.
  if (std::getenv("KAFKA_ZOOKEEPER_CONNECT") != nullptr)
    net::server_log().info("[KafkaServer id={}] started", made.config.node_id.value());
}

broker_process::broker_process() = default;
broker_process::~broker_process() = default;

result<std::unique_ptr<broker_process>> broker_process::start(broker_config config, const build_info& build,
                                                              std::shared_ptr<broker::logger_control> loggers,
                                                              time_point started_at, stop_question is_stop_wanted) {
  auto remote_store = open_remote_store(config.remote);
  if (!remote_store) return remote_store.error();
  const auto chosen = choose_shard_count(config, threads_beside_shards(config));
  if (!chosen) return chosen.error();
  const std::size_t shards = *chosen;
  fit_memory_budgets(config, memory_limit_bytes());
  tell_of_socket_buffers(config);
  tune_allocator(std::min<std::size_t>(shards, 2 * usable_cores()) + 1, 2 * task_memory_bytes(memory_limit_bytes()));
  const char* const java_options = std::getenv("KAFKA_OPTS");
  auto secured = open_secure_listeners(config, java_options == nullptr ? "" : java_options);
  if (!secured) return secured.error();
  add_configured_users(*secured, config);
  const auto of_image = read_image_variables(environment_variables(environ), disk::whole_file);
  if (!of_image) return of_image.error();
  if (auto written = write_first_users(config, *of_image); !written) return written.error();
  std::unique_ptr<broker_process> process(new broker_process());
  process->parts_ =
      std::make_unique<parts>(config, static_cast<std::uint32_t>(shards), std::move(*secured), is_stop_wanted);
  auto& parts = *process->parts_;
  parts.remote_store = std::move(*remote_store);
  const auto opened = parts.open(std::move(config), build, std::move(loggers));
  if (!opened) {
    process->stop();
    return opened.error();
  }
  // Before the lines that tests wait for: a producer would create these topics with other settings.
  auto waiting = create_first_topics(parts, *parts.node, of_image->topics, false);
  parts.log_start(build, started_at);
  await_first_topics(parts, *parts.node, std::move(waiting), is_stop_wanted);
  return process;
}

void broker_process::stop() {
  if (parts_->http) parts_->http->stops();
  if (parts_->node) parts_->hand_over();
  const bool has_stuck_handler = parts_->console && !parts_->console->service().stop();
  parts_->schema_copies->stop();
  parts_->metrics_callers.stops();
  parts_->registry_callers.stops();
  if (parts_->http) parts_->http->stop();
  parts_->server.stop();
  parts_->server.join();
  parts_->disk.stop();
  parts_->workers.stop(static_cast<std::size_t>(broker::work_class::sync));
  parts_->pacing.stop();
  if (parts_->node) parts_->close_node();
  const bool has_stuck_audit_log = parts_->audit_log && !parts_->audit_log->stop();
  if (!has_stuck_handler && !has_stuck_audit_log) return;
  // The logs are closed, and destructors would wait for the stuck thread or free memory that it uses.
  if (has_stuck_handler) net::server_log().warn("Stopped without waiting for a console request");
  end_logging();
  std::_Exit(0);
}

}  // namespace jackdaw::app
