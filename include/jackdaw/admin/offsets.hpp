// What the leaders of partitions are asked about offsets.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/admin/failure.hpp"
#include "jackdaw/net/client.hpp"

namespace jackdaw::admin {

inline constexpr std::int64_t latest_offset = -1;
inline constexpr std::int64_t earliest_offset = -2;

// By partition: the first offset whose record is not older than `timestamp`, or a special value above; -1 when there
// is no such record. The client must know the topic.
std::map<partition_id, offset> list_offsets(net::client& client, std::string_view topic,
                                            const std::vector<partition_id>& partitions, std::int64_t timestamp);

using partitions_by_topic = std::map<std::string, std::vector<partition_id>, std::less<>>;
using offsets_by_topic = std::map<std::string, std::map<partition_id, offset>>;
// The same for many topics, with one request to each leader.
offsets_by_topic list_offsets(net::client& client, const partitions_by_topic& partitions, std::int64_t timestamp);

template <class ByTopic>
std::vector<std::string> topic_names_in(const ByTopic& all) {
  std::vector<std::string> names;
  names.reserve(all.size());
  for (const auto& entry : all) names.push_back(entry.first);
  return names;
}

std::vector<partition_id> all_partitions(const net::topic_metadata& topic);

// The topic, or a failure that names it; "not found" says how to see what there is.
const net::topic_metadata* find_topic(net::client& client, std::string_view name);
// Like find_topic, but sends no request for a loaded topic.
const net::topic_metadata* loaded_topic(net::client& client, const std::string& name);
// Refreshes the metadata of all these topics with one request, and fails like find_topic.
void find_topics(net::client& client, const std::vector<std::string>& names);

// A broker that died is missed after 9 s (broker.session.timeout.ms). Then others lead its partitions.
inline constexpr std::chrono::seconds succession_time{12};

failure no_leader(std::string_view topic, partition_id p);

}  // namespace jackdaw::admin
