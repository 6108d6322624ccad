#include "jackdaw/admin/directory_moves.hpp"

#include <fmt/format.h>

#include "jackdaw/admin/brokers_up.hpp"
#include "jackdaw/admin/data_directories.hpp"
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

}  // namespace jackdaw::admin
