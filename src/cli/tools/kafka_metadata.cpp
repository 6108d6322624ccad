// kafka-metadata, which articles name though Kafka has no such tool: it says what to use.
#include "given_flags.hpp"

namespace jackdaw::cli::kafka_metadata {
namespace {

void advise(context&, const given_flags&) {
  throw failure{exit_status::usage,
                "there is no such tool. For the quorum use: kafka-metadata-quorum --bootstrap-server localhost:9092 "
                "describe --status; for the brokers: jackdaw cluster describe"};
}

}  // namespace

tool declare() {
  return {.summary = "There is no such tool: use kafka-metadata-quorum, or jackdaw cluster describe",
          .flags = {{"--bootstrap-server", "HOST:PORT", "As the articles have it"},
                    {"--snapshot", "FILE", "As the articles have it"},
                    {"--cluster-id", "ID", "As the articles have it"},
                    {"--command", "COMMAND", "As the articles have it"},
                    {"--describe", "", "As the articles have it"},
                    {"--status", "", "As the articles have it"}},
          .actions = {{"", "", "quorum describe", advise}}};
}

}  // namespace jackdaw::cli::kafka_metadata
