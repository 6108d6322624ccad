// Whom to ask when nobody says it.
#pragma once

#include <string>
#include <utility>
#include <vector>

namespace jackdaw::cli {

// localhost:9092; but where variables such as KAFKA_LISTENERS configure a server, as in its container, the address on
// which it serves other brokers: what they are told to connect to is reached from there, too.
std::string default_bootstrap(const std::vector<std::pair<std::string, std::string>>& environment);

}  // namespace jackdaw::cli
