// Deletes the oldest records of partitions.
#pragma once

#include "jackdaw/admin/requests.hpp"

namespace jackdaw::admin {

// Without a limit, selects all records.
struct deletion_goal {
  std::optional<std::vector<partition_id>> partitions;  // empty: all
  std::optional<offset> before_offset;
  std::optional<std::int64_t> before_timestamp;
};

struct planned_deletion {
  partition_id partition;
  offset first;
  offset end;
  offset before;  // between `first` and `end`
};

// Resolves the goal to offsets, so that records that arrive after the preview survive.
std::vector<planned_deletion> plan_deletion(net::client& client, const std::string& topic, const deletion_goal& goal);

// Deletes the records before these offsets (-1: the high watermark). Returns each partition's new first offset.
using deletion_results = std::map<partition_id, outcome<offset>>;
deletion_results delete_records(net::client& client, const std::string& topic,
                                const std::map<partition_id, offset>& before);

}  // namespace jackdaw::admin
