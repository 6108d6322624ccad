// A development cluster as a value: its nodes, ports, settings and environment variables. No I/O.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace jackdaw::cli::dev {

inline constexpr int max_nodes = 9;
inline constexpr int default_port = 9092;

enum class node_state { stopped, running, paused };

struct node_ports {
  int broker = 0;
  int controller = 0;
  int registry = 0;
  int metrics = 0;
  int console = 0;
};

struct node {
  int id = 0;  // from 1
  node_ports ports;
  node_state state = node_state::stopped;
  int pid = 0;  // 0 while stopped
};

// A listener that --listener adds to every node.
struct listener {
  std::string name;
  std::string protocol;
  std::string host;        // as advertised; an IPv6 address has its brackets
  std::vector<int> ports;  // one for each node
};

struct cluster {
  std::string id;
  std::vector<node> nodes;
  std::vector<listener> listeners = {};
  int supervisor_pid = 0;
  bool is_stopping = false;
};

struct topic_spec {
  std::string name;
  std::int32_t partitions = -1;  // -1: num.partitions
};

// The arguments of `jackdaw dev`.
struct cluster_options {
  std::optional<std::int64_t> nodes;
  std::optional<std::string> ports;  // the first broker's or each broker's; 0: free ports
  std::string dir;                   // empty: a temporary directory
  std::vector<std::string> listeners;
  std::vector<std::string> topics;
  std::vector<std::string> overrides;
  bool control_stdin = false;
  bool all_interfaces = false;
  std::vector<std::string> command;
};

using environment = std::vector<std::pair<std::string, std::string>>;

// 0 unless the whole text is a positive integer.
int positive_integer(std::string_view text);
std::optional<int> parse_port(std::string_view text);

std::string_view name_of(node_state state);
std::string address_of(int port);
std::string url_of(int port);
std::string bootstrap_servers(const cluster& c);
std::string bootstrap_servers(const listener& l);
// The node whose registry and console are announced: the first one that is running. HTTP clients take only one URL.
const node& first_running(const cluster& c);
bool has_majority(const cluster& c);

// These throw a failure that names the invalid argument.
topic_spec parse_topic(const std::string& text);
void check_override(const std::string& setting);
// Ports that the system is to choose are 0. A saved cluster contributes its ID and its number of nodes.
cluster plan_cluster(const cluster_options& options, const std::optional<cluster>& saved, std::string new_id);
// False if the options ask for other broker ports.
bool prefers_saved_ports(const cluster_options& options, const cluster& planned, const cluster& saved);

// For the cluster's directory, and for the responses of the control socket.
std::string to_properties(const cluster& c);
cluster from_properties(std::string_view text, const std::string& origin);

// The arguments of jackdawd, without the program.
std::vector<std::string> node_arguments(const cluster& c, const node& n, const std::string& log_dir,
                                        const cluster_options& options);
environment node_environment(environment user);
environment command_environment(environment user, const cluster& c, const std::string& dir);

}  // namespace jackdaw::cli::dev
