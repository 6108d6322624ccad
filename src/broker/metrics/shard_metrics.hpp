// Metrics of a shard besides its partitions: connections, requests, memory; on shard 0 also those of the cluster.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <tuple>

#include "chosen_samples.hpp"
#include "entry/shard_state.hpp"

namespace jackdaw::broker {

void add_shard_metrics(shard_state& shard, chosen_samples& out);

// Called on shard 0 only.
void add_cluster_metrics(const shard_state& control_shard, chosen_samples& out);

// How many connections there are, by listener and by the client's software. There may be very many, so they are looked
// at by and by, in the order of their table; those that come and go meanwhile may be missed.
class connection_counts {
 public:
  bool has_more(const shard_state& shard) const noexcept { return next_ < shard.connections.bucket_count(); }
  void count_some(const shard_state& shard);
  void add_to(const shard_state& shard, chosen_samples& out) const;

 private:
  std::size_t next_ = 0;  // bucket
  std::size_t buckets_ = 0;
  std::map<std::string, std::int64_t, std::less<>> by_listener_;
  std::map<std::tuple<std::string, std::string, std::string>, std::int64_t, std::less<>> by_software_;
};

}  // namespace jackdaw::broker
