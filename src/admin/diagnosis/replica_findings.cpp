#include "replica_findings.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <vector>

#include "jackdaw/base/counted.hpp"

namespace jackdaw::admin {

std::optional<node_problem> low_replication_factor(const std::map<std::string, std::size_t>& replicas,
                                                   std::size_t default_factor) {
  constexpr std::size_t listed_max = 50;
  std::vector<std::string> topics;
  for (const auto& [name, count] : replicas) {
    if (count < default_factor) topics.push_back(name);
  }
  if (topics.empty()) return std::nullopt;
  const auto count = topics.size();
  topics.resize(std::min(count, listed_max));
  // The command names the topics, because it would also lower a higher replication factor.
  const char* const separator = topics.front().starts_with('-') ? "-- " : "";
  return node_problem{
      "low_replication_factor",
      {fmt::format("{} fewer replicas than the default of {}",
                   counted(count, "topic") + (count == 1 ? " has" : " have"), default_factor),
       "fewer broker or disk failures can make them unavailable or lose their records",
       fmt::format("add replicas{}: jackdaw reassign run --replicas {} {}{}",
                   count > listed_max ? fmt::format(" to the first {}, then check again", listed_max) : "",
                   default_factor, separator, fmt::join(topics, " "))}};
}

}  // namespace jackdaw::admin
