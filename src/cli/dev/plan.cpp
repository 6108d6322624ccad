#include "plan.hpp"

#include <algorithm>
#include <charconv>

#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/base/text.hpp"
#include "kit/failure.hpp"
#include "listeners.hpp"

namespace jackdaw::cli::dev {
namespace {

// With another value for one of these, the supervisor would lose track of a node or its data.
constexpr std::string_view managed_keys =
    "node.id,broker.id,process.roles,jackdaw.cluster.id,log.dir,log.dirs,metadata.log.dir,listeners,"
    "advertised.listeners,controller.listener.names,controller.quorum.voters,"
    "controller.quorum.bootstrap.servers,jackdaw.http.listeners,jackdaw.schema.registry.listeners,"
    "jackdaw.console.listeners";

std::string list_of_nodes(const cluster& c, std::string (*item)(const node&)) {
  std::string list;
  for (const node& n : c.nodes) list += (list.empty() ? "" : ",") + item(n);
  return list;
}

std::vector<int> parse_broker_ports(const cluster_options& options) {
  if (!options.ports) return {options.command.empty() ? default_port : 0};
  std::vector<int> ports;
  for (const auto text : split(*options.ports, ',')) {
    const auto port = parse_port(trim(text));
    if (port) ports.push_back(*port);
    if (!port || std::ssize(ports) > max_nodes || (ports.size() > 1 && std::ranges::count(ports, 0) != 0))
      throw usage("invalid --port '" + *options.ports + "': expected a port from 0 to 65535, or one for each node");
  }
  return ports;
}

// All ports move with the first broker's, so that one option is enough for a second cluster.
node_ports preferred_ports(const std::vector<int>& brokers, int index) {
  if (brokers[0] == 0) return {};
  const int broker = brokers.size() > 1 ? brokers[index] : brokers[0] + 2 * index;
  if (broker > UINT16_MAX)
    throw usage("invalid --port: node " + std::to_string(index + 1) + " would need port " + std::to_string(broker));
  const int shift = brokers[0] - default_port + index;
  const auto valid = [](int port) { return port > 0 && port <= UINT16_MAX ? port : 0; };
  return {.broker = broker,
          .controller = valid(broker + 1),
          .registry = valid(8081 + shift),
          .metrics = valid(9644 + shift),
          .console = valid(9680 + shift)};
}

// A controller gives way to a port for Kafka clients.
void resolve_port_collisions(cluster& c) {
  std::vector<int> ports;
  for (const node& n : c.nodes) ports.push_back(n.ports.broker);
  for (const listener& l : c.listeners) ports.insert(ports.end(), l.ports.begin(), l.ports.end());
  for (const int port : ports) {
    if (port != 0 && std::ranges::count(ports, port) > 1) {
      throw usage("port " + std::to_string(port) +
                  " would be used twice; change --port or --listener. Each further node adds 2 to a single port");
    }
  }
  for (node& n : c.nodes) {
    if (std::ranges::count(ports, n.ports.controller) != 0) n.ports.controller = 0;
  }
}

// BROKER,CONTROLLER,REGISTRY,METRICS,CONSOLE[,PID,STATE]
std::optional<node> parse_node(int id, std::string_view text) {
  const auto fields = split(text, ',');
  if (fields.size() != 5 && fields.size() != 7) return std::nullopt;
  int ports[5] = {};
  for (std::size_t i = 0; i < 5; ++i) {
    ports[i] = positive_integer(trim(fields[i]));
    if (ports[i] == 0 || ports[i] > UINT16_MAX) return std::nullopt;
  }
  node n{.id = id, .ports = {ports[0], ports[1], ports[2], ports[3], ports[4]}};
  if (fields.size() == 7) {
    n.pid = positive_integer(fields[5]);
    n.state = fields[6] == name_of(node_state::paused) ? node_state::paused : node_state::running;
  }
  return n;
}

}  // namespace

int positive_integer(std::string_view text) {
  int value = 0;
  const auto [end, problem] = std::from_chars(text.begin(), text.end(), value);
  return problem == std::errc() && end == text.end() ? std::max(value, 0) : 0;
}

std::optional<int> parse_port(std::string_view text) {
  const int port = positive_integer(text);
  return (port != 0 || text == "0") && port <= UINT16_MAX ? std::optional(port) : std::nullopt;
}

std::string_view name_of(node_state state) {
  return state == node_state::running ? "running" : state == node_state::paused ? "paused" : "stopped";
}

std::string address_of(int port) { return "localhost:" + std::to_string(port); }

std::string url_of(int port) { return "http://" + address_of(port); }

std::string bootstrap_servers(const cluster& c) {
  return list_of_nodes(c, [](const node& n) { return address_of(n.ports.broker); });
}

std::string bootstrap_servers(const listener& l) {
  std::string list;
  for (const int port : l.ports) list += (list.empty() ? "" : ",") + l.host + ':' + std::to_string(port);
  return list;
}

const node& first_running(const cluster& c) {
  const auto found = std::ranges::find(c.nodes, node_state::running, &node::state);
  return found == c.nodes.end() ? c.nodes.front() : *found;
}

bool has_majority(const cluster& c) {
  return 2 * std::ranges::count(c.nodes, node_state::running, &node::state) > std::ssize(c.nodes);
}

topic_spec parse_topic(const std::string& text) {
  const auto colon = text.find(':');
  topic_spec topic{.name = text.substr(0, colon)};
  if (colon != std::string::npos) topic.partitions = positive_integer(text.substr(colon + 1));
  if (topic.name.empty() || topic.partitions == 0)
    throw usage("invalid --topic '" + text + "': expected NAME or NAME:PARTITIONS, such as orders:6");
  return topic;
}

void check_override(const std::string& setting) {
  const std::string key(trim(need(parse_pair(setting)).first));
  if (std::ranges::count(split(managed_keys, ','), key) != 0)
    throw usage("cannot override " + key +
                ": jackdaw dev manages it; use --nodes, --port, --listener or --dir, or run jackdawd");
}

cluster plan_cluster(const cluster_options& options, const std::optional<cluster>& saved, std::string new_id) {
  const auto brokers = parse_broker_ports(options);
  const std::int64_t count = options.nodes.value_or(saved ? std::ssize(saved->nodes) : std::ssize(brokers));
  if (saved && count != std::ssize(saved->nodes)) {
    throw usage("the cluster in " + options.dir + " was created with --nodes " + std::to_string(saved->nodes.size()) +
                ", not " + std::to_string(count) + "; omit --nodes or use another directory");
  }
  if (brokers.size() > 1 && std::ssize(brokers) != count) {
    throw usage("--port has " + std::to_string(brokers.size()) + " ports, but the node count is " +
                std::to_string(count) + "; specify the first port, or one for each node");
  }
  cluster c{.id = saved ? saved->id : std::move(new_id), .nodes = {}};
  for (int index = 0; index < count; ++index)
    c.nodes.push_back({.id = index + 1, .ports = preferred_ports(brokers, index)});
  c.listeners = parse_listeners(options, static_cast<int>(count));
  resolve_port_collisions(c);
  return c;
}

bool prefers_saved_ports(const cluster_options& options, const cluster& planned, const cluster& saved) {
  return !options.ports || std::ranges::equal(planned.nodes, saved.nodes, [](const node& asked, const node& had) {
    return asked.ports.broker == 0 || asked.ports.broker == had.ports.broker;
  });
}

std::string to_properties(const cluster& c) {
  std::string text = "cluster.id=" + c.id + '\n';
  if (c.supervisor_pid != 0) text += "pid=" + std::to_string(c.supervisor_pid) + '\n';
  if (c.is_stopping) text += "stopping=true\n";
  for (const node& n : c.nodes) {
    text += "node." + std::to_string(n.id) + '=' + std::to_string(n.ports.broker);
    for (const int port : {n.ports.controller, n.ports.registry, n.ports.metrics, n.ports.console})
      text += ',' + std::to_string(port);
    if (n.pid != 0) text += ',' + std::to_string(n.pid) + ',' + std::string(name_of(n.state));
    text += '\n';
  }
  for (const listener& l : c.listeners) text += "listener=" + to_property(l) + '\n';
  return text;
}

cluster from_properties(std::string_view text, const std::string& origin) {
  cluster c;
  for (const auto& line : need(parse_properties(text, origin))) {
    const int next_id = static_cast<int>(c.nodes.size()) + 1;
    if (line.key == "cluster.id") {
      c.id = trim(line.value);
    } else if (line.key == "pid") {
      c.supervisor_pid = positive_integer(line.value);
    } else if (line.key == "stopping") {
      c.is_stopping = true;
    } else if (const auto l = line.key == "listener" ? from_property(line.value) : std::nullopt) {
      c.listeners.push_back(*l);
    } else if (const auto n = parse_node(next_id, line.value); n && line.key == "node." + std::to_string(next_id)) {
      c.nodes.push_back(*n);
    } else {
      throw failure(exit_status::failed, line.origin + ": invalid entry " + line.key + '=' + line.value);
    }
  }
  if (c.id.empty() || c.nodes.empty()) throw failure(exit_status::failed, origin + " lacks cluster.id or node.1");
  return c;
}

std::vector<std::string> node_arguments(const cluster& c, const node& n, const std::string& log_dir,
                                        const cluster_options& options) {
  const auto bound = [&options](const std::string& scheme, int port) {
    return scheme + (options.all_interfaces ? "://0.0.0.0:" : "://localhost:") + std::to_string(port);
  };
  const auto voter = [](const node& v) { return std::to_string(v.id) + '@' + address_of(v.ports.controller); };
  std::vector<std::string> settings{
      "node.id=" + std::to_string(n.id),
      "process.roles=broker,controller",
      "jackdaw.cluster.id=" + c.id,
      "log.dirs=" + log_dir,
      "controller.quorum.voters=" + list_of_nodes(c, voter),
      "controller.listener.names=CONTROLLER",
      "listeners=" + bound("PLAINTEXT", n.ports.broker) + ",CONTROLLER://" + address_of(n.ports.controller) +
          bound_listeners(c, n, options.all_interfaces),
      "advertised.listeners=PLAINTEXT://" + address_of(n.ports.broker) + advertised_listeners(c, n),
      "jackdaw.schema.registry.listeners=" + bound("http", n.ports.registry),
      "jackdaw.http.listeners=" + bound("http", n.ports.metrics),
      "jackdaw.console.listeners=" + bound("http", n.ports.console),
      // The PLAINTEXT listener admits the same clients, and ACLs apply to both.
      "jackdaw.http.allow.anonymous=true",
      "default.replication.factor=" + std::to_string(std::min<std::size_t>(c.nodes.size(), 3)),
      c.nodes.size() >= 3 ? "min.insync.replicas=2" : "min.insync.replicas=1",
      "group.initial.rebalance.delay.ms=0",
      "group.streams.initial.rebalance.delay.ms=0",
      // The defaults grow with the number of cores, and so does the number of clusters that a test suite starts.
      "jackdaw.shards=1",
      "jackdaw.disk.threads=4",
  };
  if (options.dir.empty()) settings.emplace_back("jackdaw.log.write.caching=true");     // the data is deleted at exit
  settings.insert(settings.end(), options.overrides.begin(), options.overrides.end());  // the last value applies
  settings.push_back(protocol_map_setting(c));
  for (auto& setting : settings) setting.insert(0, "--override=");
  return settings;
}

// jackdawd would read an application's variables as its own settings.
environment node_environment(environment user) {
  std::erase_if(user, [](const auto& variable) {
    const std::string& name = variable.first;
    return name.starts_with("KAFKA_") || name == "CLUSTER_ID" || name == "BROKER_ID_COMMAND" ||
           name == "JACKDAW_CONTAINER" || name == "NOTIFY_SOCKET";
  });
  return user;
}

environment command_environment(environment user, const cluster& c, const std::string& dir) {
  const std::string servers = bootstrap_servers(c);
  const std::string registries = list_of_nodes(c, [](const node& n) { return url_of(n.ports.registry); });
  environment added{
      {"KAFKA_BOOTSTRAP_SERVERS", servers},
      {"SPRING_KAFKA_BOOTSTRAP_SERVERS", servers},
      {"SCHEMA_REGISTRY_URL", url_of(first_running(c).ports.registry)},
      {"JACKDAW_BOOTSTRAP", servers},
      {"JACKDAW_REGISTRY", registries},
      {"JACKDAW_DEV_REGISTRY", registries},  // tells the CLI that the user has not set JACKDAW_REGISTRY
      {"JACKDAW_DEV_BOOTSTRAP", servers},
      {"JACKDAW_DEV_DIR", dir},
  };
  for (const listener& l : c.listeners) added.emplace_back("JACKDAW_LISTENER_" + l.name, bootstrap_servers(l));
  // JACKDAW_CONFIG has the credentials of another cluster.
  std::erase_if(user, [&added](const auto& variable) {
    return variable.first == "JACKDAW_CONFIG" ||
           std::ranges::count(added, variable.first, &environment::value_type::first) != 0;
  });
  user.insert(user.end(), added.begin(), added.end());
  return user;
}

}  // namespace jackdaw::cli::dev
