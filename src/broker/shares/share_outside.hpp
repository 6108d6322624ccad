// What the share-partitions of a shard need from the rest of the broker: share_groups implements it.
#pragma once

#include <compare>
#include <string>
#include <vector>

#include "context/partition_key.hpp"
#include "jackdaw/base/config_share.hpp"
#include "jackdaw/base/unique_function.hpp"
#include "share_partition.hpp"

namespace jackdaw::broker {

struct share_key {
  partition_key partition;
  std::string group;
  auto operator<=>(const share_key&) const = default;
};

// Called on the shard's thread; each callback runs there, once, at once or later.
class share_outside {
 public:
  struct progress {
    protocol::error_code error = protocol::error_code::none;
    metadata::share_partition_change state{};  // a start of -1: the group never read there
  };
  // Reads the progress from the replicated state; from then on leaders of older epochs can't write it.
  virtual void read_progress(const share_key& key, leader_epoch epoch, unique_function<void(progress)> done) = 0;
  // `done` gets a code for each change: `none` once it is stored.
  virtual void write_progress(const std::string& group, std::vector<metadata::share_partition_change> changes,
                              unique_function<void(std::vector<protocol::error_code>)> done) = 0;
  // There may be records for a fetch that found none.
  virtual void records_available(fetch_key waiting) = 0;
  // Writes the records to the group's dead-letter queue; `done` runs also when that fails.
  virtual void write_dead_letters(const share_key& key, const dead_records& dead, const share_config& config,
                                  unique_function<void()> done) = 0;

 protected:
  ~share_outside() = default;
};

}  // namespace jackdaw::broker
