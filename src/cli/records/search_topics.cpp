#include "search_topics.hpp"

#include <re2/re2.h>

#include <set>

#include "kit/java_pattern.hpp"

namespace jackdaw::cli {

std::vector<std::string> distinct_topics(const std::vector<std::string>& names) {
  std::set<std::string_view> seen;
  std::vector<std::string> out;
  for (const auto& name : names) {
    if (seen.insert(name).second) out.push_back(name);
  }
  return out;
}

std::vector<std::string> topics_matching(net::client& client, const std::vector<std::string>& patterns) {
  need(client.refresh_metadata(std::nullopt));
  std::set<std::string> matched;
  for (const auto& text : patterns) {
    const auto pattern = compile_java_pattern(text);
    bool has_match = false;
    for (const auto& [name, topic] : client.metadata().topics()) {
      if (topic.is_internal || !RE2::FullMatch(name, *pattern)) continue;
      matched.insert(name);
      has_match = true;
    }
    if (!has_match) {
      throw failure(exit_status::not_found, "no topic matches the regular expression '" + text + "'",
                    "it must match the whole name, as in 'orders.*'; see: jackdaw topic list");
    }
  }
  return {matched.begin(), matched.end()};
}

}  // namespace jackdaw::cli
