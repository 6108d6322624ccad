// Collects what check-migration needs from a running Kafka cluster. Sends only requests that change nothing.
#pragma once

#include "jackdaw/migration/cluster_check.hpp"
#include "jackdaw/net/client.hpp"

namespace jackdaw::cli {

struct kafka_survey {
  migration::running_cluster cluster;
  std::vector<std::string> unchecked;
};

// `to_controllers` has the credentials for dedicated controllers, whose addresses Kafka reports.
kafka_survey survey_kafka(net::client& client, const net::client_options& to_controllers,
                          const std::vector<broker_config>& files);

}  // namespace jackdaw::cli
