// What requests need from the writer of Kafka's internal topics, whose records are written on demand.
#pragma once

#include <map>
#include <string_view>

#include "context/partition_key.hpp"
#include "jackdaw/base/unique_function.hpp"

namespace jackdaw::broker {

// A setting that the topic `_schemas` has if it was created to show this cluster's schema registry.
inline constexpr std::string_view schemas_view_key = "jackdaw.schema.registry.view";

// The shard's thread only. This base class stands in if no feature provides a writer: it has no topics.
class internal_writer {
 public:
  virtual ~internal_writer() = default;

  // Not virtual, because Produce calls it for every topic.
  bool is_one(const uuid& topic) const noexcept { return topics_.contains(topic); }
  // Calls `then` when a client may read the partition, immediately or later. With `all_until_now`, its log first gets
  // all that is committed. Also calls it after a timeout, or if this broker doesn't lead the partition.
  virtual void look(const partition_key& /*key*/, bool /*all_until_now*/, unique_function<void()> then) { then(); }
  // After look(): whether this broker has a partial copy of the metadata log, and has yet to get the partition's state
  // from the active controller. The log can then be empty or arbitrarily old.
  virtual bool lacks_state(const partition_key& /*key*/) const { return false; }

 protected:
  std::map<uuid, std::string_view> topics_;  // their names
};

struct internal_topics {
  internal_writer& writer;
};

}  // namespace jackdaw::broker
