// kafka-metadata, which articles name though Kafka has no such tool: it says what to use.
#include "given_flags.hpp"

namespace jackdaw::cli::kafka_metadata {
namespace {

void advise(context&, const given_flags&) {
  throw failure{exit_status::usage,
                "Kafka has no such tool. For the quorum, use: kafka-metadata-quorum --bootstrap-server localhost:9092 "
                "describe --status; for brokers, use: jackdaw cluster describe"};
}

}  // namespace

tool declare() {
  return {.summary = "Kafka has no such tool: use kafka-metadata-quorum or jackdaw cluster describe",
          .flags = {{"--bootstrap-server", "HOST:PORT", "Ignored"},
                    {"--snapshot", "FILE", "Ignored"},
                    {"--cluster-id", "ID", "Ignored"},
                    {"--command", "COMMAND", "Ignored"},
                    {"--describe", "", "Ignored"},
                    {"--status", "", "Ignored"}},
          .actions = {{"", "", "quorum describe", advise}}};
}

}  // namespace jackdaw::cli::kafka_metadata
