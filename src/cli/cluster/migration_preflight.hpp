// The checks of a migration that need this machine's files and environment.
#pragma once

#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/migration/findings.hpp"

namespace jackdaw::cli {

// Whether jackdawd can load the JAAS file, keystores and truststores.
migration::findings check_security_files(const broker_config& config);
// Input that Jackdaw reads, and Kafka does not.
migration::findings check_config_sources(const config_input& input);

}  // namespace jackdaw::cli
