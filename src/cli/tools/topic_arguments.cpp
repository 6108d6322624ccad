#include "topic_arguments.hpp"

#include <fmt/format.h>
#include <re2/re2.h>

#include <boost/algorithm/string/trim.hpp>
#include <charconv>

#include "given_flags.hpp"
#include "kit/java_pattern.hpp"

namespace jackdaw::cli {

std::vector<std::string> names_matching_list(std::string_view pattern, std::vector<std::string> names) {
  auto plain = boost::trim_copy(std::string(pattern));
  std::erase(plain, ' ');
  std::ranges::replace(plain, ',', '|');
  boost::trim_if(plain, [](char c) { return c == '"' || c == '\''; });
  const auto expression = compile_java_pattern(plain, "use '.*' to match all topics");
  std::erase_if(names, [&](const std::string& name) { return !RE2::FullMatch(name, *expression); });
  return names;
}

std::vector<broker_ids> parse_replica_assignment(std::string_view text) {
  std::vector<broker_ids> all;
  for (const auto partition : names_in(text, ',')) {
    auto& replicas = all.emplace_back();
    for (const auto part : names_in(partition, ':')) {
      const auto word = boost::trim_copy(std::string(part));
      std::int32_t id = -1;
      const auto [stop, problem] = std::from_chars(word.data(), word.data() + word.size(), id);
      if (problem != std::errc() || stop != word.data() + word.size() || id < 0)
        throw usage(fmt::format("invalid broker ID '{}'; expected an assignment such as 1:2,2:3", word));
      if (contains(replicas, broker_id{id}))
        throw usage(fmt::format("partition {} has broker {} twice among its replicas", all.size() - 1, id));
      replicas.emplace_back(id);
    }
    if (replicas.empty() || replicas.size() != all.front().size())
      throw usage(fmt::format("partition {} has {} replicas; all partitions must have the same replication factor",
                              all.size() - 1, replicas.size()));
  }
  if (all.empty()) throw usage("the replica assignment is empty; example: 1:2,2:3");
  return all;
}

}  // namespace jackdaw::cli
