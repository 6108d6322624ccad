// A shard's part in replica fetching: the fetchers that it hosts, and the messages between owners and hosts. An owner
// sends at most one message per host and event batch, and a host one per owner and response.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <vector>

#include "partitions/partition_events.hpp"
#include "replica_fetcher.hpp"
#include "replica_fetcher_placement.hpp"

namespace jackdaw::broker {

// One shard's thread only.
class replica_fetchers {
 public:
  // `on_fetched` may modify the records, which are valid during the call. `on_moved`: host_of() may have changed.
  replica_fetchers(shard_context& shard, partition_events& events,
                   unique_function<void(const fetched_partition&)> on_fetched, unique_function<void()> on_moved);

  // The shard that fetches this shard's partitions from `leader`. A backlog changes that without `on_moved`, so that
  // each partition moves between two of its fetches.
  shard_id host_of(broker_id leader) const;
  // Whether a fetch can stay at that shard, with or without a backlog.
  bool may_host(shard_id host, broker_id leader) const;
  // Without `fetch`, stops fetching the partition.
  void update(shard_id host, broker_id leader, const partition_key& key, const std::optional<partition_fetch>& fetch);
  // Fetchers move away from these shards, and back when they are no longer listed.
  void set_stalled(std::set<shard_id> stalled);
  // Sends the messages and requests that are due.
  void end_of_batch();
  void close();
  // The lowest request rate of this shard's fetchers over the last minute.
  std::optional<double> least_requests_per_second(time_point now);

 private:
  struct position_update {
    broker_id leader;
    partition_key key;
    std::optional<partition_fetch> fetch;
  };
  struct owner_report {
    std::vector<position_update> updates;
    std::vector<std::pair<broker_id, std::size_t>> released;  // leader and response size
  };

  replica_fetcher& fetcher_for(broker_id leader);
  void deliver(shard_id owner, fetch_delivery delivery);
  void on_delivery(shard_id host, const fetch_delivery& delivery);
  void on_report(shard_id owner, const owner_report& report);

  shard_context& shard_;
  partition_events& events_;
  unique_function<void(const fetched_partition&)> on_fetched_;
  unique_function<void()> on_moved_;
  fetcher_placement placement_;
  std::map<broker_id, replica_fetcher> hosted_;
  std::map<broker_id, time_point> backlog_until_;
  std::map<shard_id, owner_report> reports_;  // by host
  bool is_closed_ = false;
};

}  // namespace jackdaw::broker
