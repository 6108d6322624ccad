#include "dev.hpp"

#include <cstdio>

#include "detach.hpp"
#include "directory.hpp"
#include "jackdaw/admin/arguments.hpp"
#include "node_commands.hpp"
#include "supervisor.hpp"

namespace jackdaw::cli {
namespace dev {
namespace {

constexpr const char* dev_footer =
    "jackdaw dev [OPTIONS] -- COMMAND... runs COMMAND once the cluster is ready, then stops the cluster and exits\n"
    "with the status of COMMAND. It sets KAFKA_BOOTSTRAP_SERVERS, SPRING_KAFKA_BOOTSTRAP_SERVERS,\n"
    "SCHEMA_REGISTRY_URL, JACKDAW_BOOTSTRAP, JACKDAW_REGISTRY, JACKDAW_DEV_DIR and JACKDAW_LISTENER_<NAME>.";

constexpr std::pair<const char*, const char*> node_actions[] = {
    {"stop", "Shut down a node gracefully, or without one, the whole cluster"},
    {"kill", "Kill a node with SIGKILL"},
    {"start", "Start a stopped node and wait until it is in sync"},
    {"pause", "Suspend a node with SIGSTOP, so that requests to it time out"},
    {"resume", "Resume a paused node and wait until it is in sync"},
};

// Subcommands share these with `dev`, so that --dir can come before or after the subcommand.
struct dev_arguments : cluster_options {
  bool has_dir = false;
  bool detach = false;
  bool has_node = false;
  std::int32_t node_id = 0;
};

// An unset shell variable must not make the data temporary, or select another cluster.
void check_dir_option(const dev_arguments& o) {
  if (o.has_dir && o.dir.empty()) throw usage("--dir is empty; specify a directory or omit the option");
}

std::chrono::milliseconds timeout_option(const context& ctx) {
  return std::chrono::milliseconds(need(parse_duration_ms(ctx.timeout)));
}

table node_table(const cluster& c) {
  table rows({{"id"}, {"address"}, {"pid"}, {"state"}, {"schema_registry_url"}, {"console_url"}, {"metrics_url"}});
  for (const node& n : c.nodes) {
    rows.add({std::int64_t{n.id}, address_of(n.ports.broker), n.pid == 0 ? cell() : cell(std::int64_t{n.pid}),
              std::string(name_of(n.state)), url_of(n.ports.registry), url_of(n.ports.console),
              url_of(n.ports.metrics) + "/metrics"});
  }
  return rows;
}

table listener_table(const cluster& c) {
  table rows({{"listener"}, {"protocol"}, {"bootstrap_servers"}});
  for (const listener& l : c.listeners) rows.add({l.name, l.protocol, bootstrap_servers(l)});
  return rows;
}

std::string describe_cluster(const context& ctx, const cluster& c, const std::string& dir) {
  const node_ports& first = first_running(c).ports;
  const struct {
    const char* key;
    const char* label;
    cell value;
  } fields[] = {{"bootstrap_servers", "Bootstrap servers: ", bootstrap_servers(c)},
                {"schema_registry_url", "Schema registry:   ", url_of(first.registry)},
                {"console_url", "Console:           ", url_of(first.console)},
                {"dir", "Directory:         ", dir},
                {"cluster_id", "Cluster ID:        ", c.id},
                {"pid", "Supervisor PID:    ", std::int64_t{c.supervisor_pid}}};
  if (!ctx.is_json()) {
    std::string text;
    for (const auto& field : fields) text += field.label + to_text(field.value) + '\n';
    if (!c.listeners.empty()) text += '\n' + listener_table(c).text(0);
    return text + '\n' + node_table(c).text(0);
  }
  protocol::json_printer json;
  json.begin_object();
  for (const auto& field : fields) {
    json.key(field.key);
    print(json, field.value);
  }
  json.key("nodes");
  node_table(c).print(json);
  json.key("listeners");
  listener_table(c).print(json);
  json.end_object();
  return json.text() + '\n';
}

void run_cluster(const context& ctx, const dev_arguments& options) {
  check_dir_option(options);
  if (options.detach && (options.control_stdin || !options.command.empty()))
    throw usage("--detach cannot be combined with --control-stdin or a command");
  std::FILE* const out = options.command.empty() ? stdout : stderr;  // standard output belongs to the command
  const auto run = [&](const detach_callback& detach) {
    return supervise(options, timeout_option(ctx), [&](const cluster& c, const std::string& dir, const auto& notices) {
      if (!ctx.is_json()) {
        for (const std::string& notice : notices) std::fprintf(stderr, "jackdaw: %s\n", notice.c_str());
      }
      std::fputs(describe_cluster(ctx, c, dir).c_str(), out);
      if (std::fflush(stdout) != 0) throw output_lost();
      if (detach) detach(supervisor_log_in(dir));
    });
  };
  const int status = options.detach ? run_in_background(run) : run(nullptr);
  if (status != 0) throw failure(static_cast<exit_status>(status), "");
}

void add_cluster_options(command noun, dev_arguments& o) {
  noun.add_option("--nodes", o.nodes, "Number of nodes (default: 1)").within(1, max_nodes);
  noun.add_option("--port", o.ports,
                  "Port of the first broker, or of each one, separated by commas; all other ports move with it. 0 "
                  "picks free ports (default: 9092, or 0 with COMMAND)");
  noun.add_option("--listener", o.listeners,
                  "Add and advertise a listener on all nodes: NAME://HOST[:PORT], such as SASL_SSL://localhost:9192")
      .repeatable();
  noun.add_option("--dir", o.dir, "Keep data, logs and ports in this directory (default: a temporary one)")
      .notes_given(o.has_dir);
  noun.add_option("--topic", o.topics, "Create a topic unless it exists: NAME[:PARTITIONS]").repeatable();
  noun.add_option("--override", o.overrides, "Set a broker setting on all nodes: KEY=VALUE").repeatable();
  noun.add_flag("--detach", o.detach, "Return once the cluster is ready; 'jackdaw dev stop' stops it");
  noun.add_flag("--control-stdin", o.control_stdin, "Stop at the end of standard input");
  noun.add_flag("--all-interfaces", o.all_interfaces,
                "Accept unauthenticated connections on all interfaces, but advertise localhost (for containers)");
  noun.footer(dev_footer);
}

// `run` gets the directory of the running cluster.
command add_control_command(command noun, context& ctx, dev_arguments& o, const char* name, const char* help,
                            const std::function<void(const std::string&)>& run) {
  const command verb = noun.add_command(name, help);
  verb.add_option("--dir", o.dir, "Directory of the cluster (default: JACKDAW_DEV_DIR, or your only temporary cluster)")
      .notes_given(o.has_dir);
  verb.footer("");
  verb.when_named([&ctx, &o, name, run] {
    ctx.verb = [&ctx, &o, name, run] {
      if (!o.command.empty()) throw usage(std::string("'jackdaw dev ") + name + "' takes no arguments after --");
      check_dir_option(o);
      run(find_cluster_directory(o.dir, timeout_option(ctx)));
    };
  });
  return verb;
}

}  // namespace
}  // namespace dev

void add_dev(command app, context& ctx, std::vector<std::string> user_command) {
  const auto o = std::make_shared<dev::dev_arguments>();
  o->command = std::move(user_command);
  const command noun = app.add_command("dev", "Run a local cluster for tests and development");
  dev::add_cluster_options(noun, *o);
  // The parser calls this after the callback of a subcommand, and keeps `o` alive with it.
  noun.when_named([&ctx, o] {
    if (!ctx.verb) ctx.verb = [&ctx, o] { dev::run_cluster(ctx, *o); };
  });
  dev::add_control_command(noun, ctx, *o, "status", "Show the addresses and states of a local cluster's nodes",
                           [&ctx](const std::string& dir) {
                             const auto state = dev::cluster_status(dir, dev::timeout_option(ctx));
                             context::print(dev::describe_cluster(ctx, state, dir));
                           });
  for (const auto& [name, help] : dev::node_actions) {
    const auto run = [&ctx, o, action = name](const std::string& dir) {
      if (o->has_node) {
        dev::change_node(dir, action, o->node_id, dev::timeout_option(ctx));
      } else {
        dev::stop_cluster(dir, o->has_dir, dev::timeout_option(ctx));
      }
    };
    const command verb = dev::add_control_command(noun, ctx, *o, name, help, run);
    const option node = verb.add_option("node", o->node_id, "Node ID").notes_given(o->has_node);
    if (std::string_view(name) != "stop") node.required();
  }
}

}  // namespace jackdaw::cli
