// The program `jackdaw` under the names of Kafka's tools.
#pragma once

#include <optional>

namespace jackdaw::cli {

// If argv[0] is kafka-topics, kafka-topics.sh or another tool's name, in whatever folder: takes that tool's flags,
// prints as it does, and returns its exit status.
std::optional<int> run_as_tool(int argc, char** argv, const char* version);

}  // namespace jackdaw::cli
