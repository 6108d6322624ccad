#include "node_problems.hpp"

#include <map>
#include <string>
#include <utility>

#include "jackdaw/admin/brokers_up.hpp"
#include "jackdaw/admin/cordon.hpp"
#include "jackdaw/base/config.hpp"
#include "jackdaw/net/outlets.hpp"
#include "jackdaw/protocol/controller_status.hpp"
#include "jackdaw/protocol/messages/describe_cluster.hpp"
#include "jackdaw/protocol/messages/describe_configs.hpp"
#include "jackdaw/protocol/messages/describe_log_dirs.hpp"
#include "top_activity.hpp"

namespace jackdaw::cli {

namespace {

// Returns those that serve.
std::vector<broker_id> find_brokers_down(net::client& client, std::vector<node_problem>& out) {
  std::vector<broker_id> up;
  protocol::describe_cluster_request request;
  request.include_fenced_brokers = true;
  const auto answered = client.call<protocol::describe_cluster_response>(request);
  if (!answered) return up;
  for (const auto& b : answered->body.brokers) {
    if (b.is_fenced) {
      out.push_back(broker_down(b.broker_id));
    } else {
      up.push_back(b.broker_id);
    }
  }
  return up;
}

void look_at_directories(net::client& client, broker_id broker, std::vector<node_problem>& out) {
  protocol::describe_log_dirs_request request;
  request.topics.emplace();  // none: only the directories
  const auto answered = client.call<protocol::describe_log_dirs_response>(request, broker);
  if (!answered) return;
  for (const auto& d : answered->body.results) {
    const std::string path(d.log_dir);
    if (d.error_code != protocol::error_code::none) {
      out.push_back(directory_failed(broker, path));
    } else if (auto full = disk_nearly_full(broker, path, d.total_bytes, d.usable_bytes)) {
      out.push_back(std::move(*full));
    }
  }
}

void look_at_certificates(net::client& client, const std::vector<broker_id>& brokers, std::vector<node_problem>& out) {
  const auto now = net::system_now().wall;
  top_sample sample;
  for (const broker_id b : brokers) sample.brokers.push_back({b, "", false, {}});
  ask_activity(client, sample);
  for (const auto& b : sample.brokers) {
    if (!b.activity) continue;
    for (const auto& [listener, until_ms] : b.activity->certificates) {
      if (auto ends = certificate_ends(b.id, listener, timestamp_ms{until_ms}, now)) out.push_back(std::move(*ends));
    }
  }
}

// A broker's own values, of the keys that groups and transactions depend on.
void look_at_settings(net::client& client, broker_id broker,
                      std::map<std::string, std::map<broker_id, std::string>>& out) {
  protocol::describe_configs_request request;
  const auto number = std::to_string(broker.value());
  auto& resource = request.resources.emplace_back();
  resource.resource_type = 4;  // a broker
  resource.resource_name = number;
  const auto answered = client.call<protocol::describe_configs_response>(request, broker);
  if (!answered || answered->body.results.size() != 1) return;
  for (const auto& c : answered->body.results.front().configs) {
    const auto* key = find_key(config_scope::broker, c.name);
    if (key != nullptr && is_for_coordinator(*key)) out[std::string(c.name)][broker] = c.value.value_or("");
  }
}

void check_placement(net::client& client, const std::vector<broker_id>& brokers, std::vector<node_problem>& out) {
  std::map<broker_id, std::size_t> replicas;
  for (const broker_id id : brokers) replicas[id] = 0;
  for (const auto& [name, topic] : client.metadata().topics()) {
    for (const auto& p : topic.partitions) {
      for (const broker_id id : p.replicas) {
        if (replicas.contains(id)) ++replicas[id];
      }
    }
  }
  for (auto& problem : placement_problems(replicas, cordoned_brokers(client))) out.push_back(std::move(problem));
}

void compare_settings(net::client& client, const std::vector<broker_id>& brokers, std::vector<node_problem>& out) {
  std::map<std::string, std::map<broker_id, std::string>> all;
  for (const broker_id b : brokers) look_at_settings(client, b, all);
  for (const auto& [key, by_broker] : all) {
    if (auto differ = settings_differ(key, by_broker)) out.push_back(std::move(*differ));
  }
}

}  // namespace

std::optional<node_problem> controller_problem(net::client& client) {
  if (!client.refresh_metadata(std::vector<std::string>())) return std::nullopt;
  std::set<broker_id> without_controller;
  bool has_controller = false;
  for (const auto id : brokers_up(client)) {
    const auto response = client.call<protocol::api_versions_response>(protocol::controller_status_request(), id,
                                                                       protocol::controller_status_version);
    if (!response) continue;
    const auto status = protocol::controller_status_of(response->body);
    if (status == protocol::controller_status::known) {
      has_controller = true;
    } else if (status) {
      without_controller.insert(id);
    }
  }
  if (without_controller.empty()) return std::nullopt;
  return no_active_controller(without_controller, has_controller);
}

std::vector<node_problem> node_problems(net::client& client) {
  std::vector<node_problem> out;
  const auto up = find_brokers_down(client, out);
  for (const broker_id b : up) look_at_directories(client, b, out);
  look_at_certificates(client, up, out);
  compare_settings(client, up, out);
  check_placement(client, up, out);
  return out;
}

}  // namespace jackdaw::cli
