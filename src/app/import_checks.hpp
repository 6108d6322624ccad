// What jackdawd verifies before a cutover. The conversion may have run as another user or with another configuration.
#pragma once

#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/log/disk.hpp"
#include "jackdaw/migration/findings.hpp"

namespace jackdaw::app {

// Logs the blockers, and fails if there are any.
result<void> reject_import_blockers(const migration::findings& found);
// Root would leave files that the service user cannot open.
result<void> check_import_user(const broker_config& config);
// For jackdaw.import.kafka.enable without Kafka's metadata. Fails if a data directory is one level too high, and warns
// if the node is empty.
result<void> check_nothing_to_import(log::disk& d, const broker_config& config);

}  // namespace jackdaw::app
