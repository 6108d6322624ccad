// What a node reports about its machine, for the production checks. It is read once, at startup.
#pragma once

#include <cstdint>
#include <map>
#include <string>

namespace jackdaw::broker {

struct host_facts {
  std::int64_t file_descriptor_limit = 0;                // 0: unknown
  std::map<std::string, std::string> file_systems = {};  // by data directory; an empty type is unknown
};

}  // namespace jackdaw::broker
