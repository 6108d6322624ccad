// Replays the values of Kafka's metadata records.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "jackdaw/metadata/image_builder.hpp"

namespace jackdaw::migration::kraft {

// Snapshots list partitions in any order, and ACLs are removed by ID, so these are kept outside the image.
struct cluster_state {
  struct partition {
    metadata::partition_state state;
    std::vector<uuid> directories;  // in the order of the replicas, or empty
  };
  struct topic {
    std::string name;
    std::map<partition_id, partition> partitions{};
  };
  struct broker {
    metadata::broker_registered registration;
    std::vector<uuid> cordoned;
  };

  std::map<uuid, topic> topics;
  std::map<broker_id, broker> brokers;
  std::map<uuid, metadata::acl> acls;
  std::map<metadata::config_key, metadata::config_map> configs;
  bool is_migrating_from_zookeeper = false;
  metadata::image_builder rest{metadata::image::empty()};  // features, quotas, credentials, tokens and producer IDs
};

class replayer {
 public:
  // errc::unsupported describes a record that is not understood; errc::corrupt one that is invalid.
  result<void> apply(bytes_view value);
  // Excludes an unfinished metadata transaction, which Kafka's next controller would abort.
  cluster_state& state() noexcept { return state_; }

 private:
  cluster_state state_;
  std::optional<std::vector<std::string>> transaction_;
};

}  // namespace jackdaw::migration::kraft
