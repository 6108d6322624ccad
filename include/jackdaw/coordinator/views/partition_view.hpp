// One partition of an internal topic: what its log holds, and which records it lacks to match the replicated state.
// Pure: the partition's leader reads its log into this once, and appends the missing records.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/base/time.hpp"
#include "jackdaw/coordinator/views/state_records.hpp"

namespace jackdaw::coordinator {

// A record to write; without a value it is a tombstone.
struct state_change {
  std::vector<std::byte> key;
  std::optional<std::vector<std::byte>> value;
};

class partition_view {
 public:
  partition_view(state_topic topic, partition_id partition, std::int32_t partitions)
      : topic_(topic), partition_(partition), partitions_(partitions) {}

  // Notes a record of the log: each once, in the order of offsets, the appended ones, too.
  void holds(bytes_view key, const std::optional<bytes_view>& value);

  // The records that the log lacks of these groups or transactional ids. They are missing until holds() is called for
  // them.
  std::vector<state_change> missing(const state_source& from, const std::set<std::string>& names,
                                    timestamp_ms now) const;
  // The same for all groups or transactional ids. O(all groups).
  std::vector<state_change> missing(const state_source& from, timestamp_ms now) const;

  state_topic topic() const noexcept { return topic_; }
  std::int32_t partitions() const noexcept { return partitions_; }
  // Sets the topic's number of partitions: records in this partition may then belong to another one.
  void spread_over(std::int32_t partitions) noexcept { partitions_ = partitions; }
  // Keys that have a value.
  std::size_t size() const noexcept { return known_.size(); }

 private:
  // What is known of the last value of a key.
  struct known {
    std::uint64_t fingerprint = 0;
    std::int32_t snapshot_epoch = -1;  // of the state of a share partition: counts its records
    std::int64_t created_at = -1;
  };
  using known_map = std::map<std::string, known, std::less<>>;

  bool may_have(const std::string& name) const;
  void add_missing(const state_source& from, const std::string& name, timestamp_ms now,
                   std::vector<state_change>& out) const;
  // `number` is the place of the record among those of its key that are written together.
  void complete(std::vector<std::byte>& value, std::string_view key, const state_source& from, timestamp_ms now,
                std::int32_t number) const;
  known summarize(std::string_view key, bytes_view value) const;

  state_topic topic_;
  partition_id partition_;
  std::int32_t partitions_;
  known_map known_;  // by key
};

}  // namespace jackdaw::coordinator
