// The first start on Kafka's data directories.
#pragma once

#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/base/result.hpp"

namespace jackdaw::app {

// Does nothing unless the node is converted or jackdaw.import.kafka.enable applies. Otherwise it returns after the
// cutover, with the imported TLS settings in config.dynamic.tls. errc::closed: a stop signal arrived first.
result<void> import_kafka_cluster(broker_config& config);

}  // namespace jackdaw::app
