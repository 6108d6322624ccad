// The cluster links of one shard: its fetchers, and on the link coordinator the synchronization of each link. A shard
// has this only once the cluster has a link.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "jackdaw/link/completeness.hpp"
#include "jackdaw/metadata/image_builder.hpp"
#include "jackdaw/metadata/link_records.hpp"

namespace jackdaw::broker {

class link_sync;
class mirror_fetcher;
class shard_context;
class source_client;

class cluster_links {
 public:
  struct link_parts {
    link_parts();
    ~link_parts();
    std::shared_ptr<const metadata::cluster_link> stored;
    std::uint64_t received_bytes = 0;
    std::optional<time_point> synced_at;      // outlives a pause: after a failover, it is the age of the group offsets
    link::comparison compared;                // also outlives a pause, so that a failover can show it
    std::unique_ptr<mirror_fetcher> fetcher;  // null unless this shard fetches for a partition
    std::unique_ptr<link_sync> sync;          // null except on the link coordinator
  };

  explicit cluster_links(shard_context& shard) : shard_(shard) {}

  // After the partition store has applied the change.
  void apply(const metadata::delta& change);
  void stop();
  const std::map<std::string, link_parts, std::less<>>& links() const noexcept { return links_; }

 private:
  void update_link(const std::string& name);
  void update_syncs();
  void update_topic(const uuid& id);
  void update_partition(const uuid& id, partition_id p);
  std::unique_ptr<source_client> client_of(const metadata::cluster_link& stored) const;
  std::unique_ptr<source_client> fetch_client_of(const metadata::cluster_link& stored) const;

  shard_context& shard_;
  std::map<std::string, link_parts, std::less<>> links_;
  bool has_started_ = false;
  bool is_stopped_ = false;
};

}  // namespace jackdaw::broker
