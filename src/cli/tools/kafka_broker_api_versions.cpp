// kafka-broker-api-versions
#include "node_flags.hpp"

namespace jackdaw::cli::kafka_broker_api_versions {
namespace {

void describe(context& ctx, const given_flags& given) {
  // Kafka's tool doesn't wait for a closed port, and loops of health checks count on that.
  ctx.patience = {};
  print_api_versions(ctx, given);
}

}  // namespace

tool declare() {
  return {.summary = "Print the API versions that each node supports",
          .flags = {bootstrap_server, command_config},
          .actions = {{"", "", "cluster brokers", describe, "--bootstrap-server"}}};
}

}  // namespace jackdaw::cli::kafka_broker_api_versions
