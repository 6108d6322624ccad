#include "jackdaw/admin/directory_moves.hpp"

#include <fmt/format.h>

#include "jackdaw/admin/brokers_up.hpp"
#include "jackdaw/admin/disk_survey.hpp"
#include "jackdaw/protocol/messages/alter_replica_log_dirs.hpp"

namespace jackdaw::admin {

std::map<replica_on_broker, replica_place> places_of_replicas(net::client& client,
                                                              const std::set<topic_partition>& partitions,
                                                              bool is_strict) {
  std::map<replica_on_broker, replica_place> out;
  for (const auto& [broker, directories] : read_directories(client, brokers_up(client), partitions)) {
    if (!directories && is_strict) throw directories.error();
    if (!directories) continue;
    for (const auto& d : *directories) {
      for (const auto& r : d.replicas) {
        auto& place = out[{{r.topic, partition_id{r.partition}}, broker}];
        (r.is_future ? place.future_directory : place.directory) = d.path;
        if (!r.is_future) place.size_bytes = r.size_bytes;
      }
    }
  }
  return out;
}

bool start_directory_move(net::client& client, const replica_on_broker& replica, const std::string& directory) {
  const auto& [partition, broker] = replica;
  protocol::alter_replica_log_dirs_request asked;
  asked.dirs.push_back({directory, {{partition.first, {partition.second}, {}}}, {}});
  const auto answered = need(client.call<protocol::alter_replica_log_dirs_response>(asked, broker));
  for (const auto& t : answered.body.results) {
    for (const auto& p : t.partitions) {
      if (p.error_code == protocol::error_code::none) return true;
      if (p.error_code == protocol::error_code::replica_not_available) return false;
      throw refused(fmt::format("directory {} of broker {} for {}-{}", directory, broker.value(), partition.first,
                                partition.second.value()),
                    p.error_code);
    }
  }
  return false;
}

requested_directories directory_targets_of(const std::vector<partition_move>& moves) {
  requested_directories out;
  for (const auto& m : moves) {
    for (std::size_t i = 0; i < m.directories.size(); ++i) {
      if (m.directories[i] != "any") out[{{m.topic, m.id}, m.to[i]}] = m.directories[i];
    }
  }
  return out;
}

requested_directories request_directories(net::client& client, requested_directories targets) {
  std::erase_if(targets, [&](const auto& t) { return start_directory_move(client, t.first, t.second); });
  return targets;
}

void await_directory_requests(net::client& client, requested_directories targets) {
  auto deadline = net::client::clock::now() + client.options().request_timeout;
  while (!targets.empty()) {
    const auto before = targets.size();
    targets = request_directories(client, std::move(targets));
    if (targets.size() < before) {
      deadline = net::client::clock::now() + client.options().request_timeout;
    } else if (net::client::clock::now() >= deadline) {
      const auto& [partition, broker] = targets.begin()->first;
      throw failure{failure_kind::failed,
                    fmt::format("timed out waiting for broker {} to create its replica of {}:{} in {}", broker.value(),
                                partition.first, partition.second.value(), targets.begin()->second)};
    } else {
      client.poll(retry_pause);
    }
  }
}

requested_directories list_directory_moves(net::client& client, const partition_selection& selection) {
  need(client.refresh_metadata(std::nullopt));  // for the addresses of the brokers
  std::set<broker_id> brokers;
  // A first request without partitions finds the brokers that have several directories.
  for (const auto& [id, directories] : read_directories(client, brokers_up(client), std::set<topic_partition>())) {
    if (directories && directories->size() > 1) brokers.insert(id);
  }
  requested_directories out;
  if (brokers.empty()) return out;
  const auto disks = make_disk_survey(read_directories(client, brokers, std::nullopt), {});
  for (const auto& [partition, logs] : disks.logs) {
    for (const auto& log : logs) {
      if (!log.future_directory.empty() && !log.directory.empty() && is_selected(selection, partition))
        out[{partition, log.broker}] = log.directory;
    }
  }
  return out;
}

}  // namespace jackdaw::admin
