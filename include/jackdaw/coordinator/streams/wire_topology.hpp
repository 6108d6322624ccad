// Converts a subtopology of a StreamsGroupHeartbeat request or a StreamsGroupTopologyValue. Both must produce the same
// result, because a joining member's topology is compared with the stored one.
#pragma once

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/metadata/streams_group_records.hpp"

namespace jackdaw::coordinator {

inline std::vector<std::string> ascending_names(const std::vector<std::string_view>& names) {
  std::vector<std::string> all(names.begin(), names.end());
  std::sort(all.begin(), all.end());
  all.erase(std::unique(all.begin(), all.end()), all.end());
  return all;
}

template <class Pair>
metadata::text_pairs ascending_pairs(const std::vector<Pair>& pairs) {
  metadata::text_pairs all;
  for (const auto& p : pairs) all.emplace_back(p.key, p.value);
  std::sort(all.begin(), all.end());
  return all;
}

template <class Topic>
std::vector<metadata::streams_topic> own_topics_of(const std::vector<Topic>& topics) {
  std::vector<metadata::streams_topic> all;
  for (const auto& t : topics) {
    all.push_back({std::string(t.name), partition_id{t.partitions}.value(), t.replication_factor,
                   ascending_pairs(t.topic_configs)});
  }
  std::sort(all.begin(), all.end(), [](const auto& a, const auto& b) { return a.name < b.name; });
  return all;
}

// The message names copartitioned topics by their places in the subtopology's lists. False if there is no such place.
template <class Subtopology>
bool add_copartitioned(const Subtopology& from, metadata::streams_subtopology& to) {
  for (const auto& group : from.copartition_groups) {
    auto& names = to.copartitioned.emplace_back();
    for (const auto i : group.source_topics) {
      if (i < 0 || static_cast<std::size_t>(i) >= from.source_topics.size()) return false;
      names.emplace_back(from.source_topics[static_cast<std::size_t>(i)]);
    }
    for (const auto i : group.repartition_source_topics) {
      if (i < 0 || static_cast<std::size_t>(i) >= from.repartition_source_topics.size()) return false;
      names.emplace_back(from.repartition_source_topics[static_cast<std::size_t>(i)].name);
    }
    std::sort(names.begin(), names.end());
  }
  std::sort(to.copartitioned.begin(), to.copartitioned.end());
  return true;
}

// Without the copartition groups.
template <class Subtopology>
metadata::streams_subtopology subtopology_of(const Subtopology& from) {
  metadata::streams_subtopology to;
  to.id = from.subtopology_id;
  to.source_topics = ascending_names(from.source_topics);
  to.repartition_sinks = ascending_names(from.repartition_sink_topics);
  to.repartition_sources = own_topics_of(from.repartition_source_topics);
  to.changelogs = own_topics_of(from.state_changelog_topics);
  return to;
}

}  // namespace jackdaw::coordinator
