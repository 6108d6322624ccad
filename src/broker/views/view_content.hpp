// The records that one partition of an internal topic has, and those that it lacks to show the replicated state: the
// same for topics of groups and for that of schemas. While a worker thread compares, no other thread touches it.
#pragma once

#include <memory>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "jackdaw/coordinator/views/changed_names.hpp"
#include "jackdaw/coordinator/views/partition_view.hpp"
#include "jackdaw/coordinator/views/state_transfer.hpp"
#include "jackdaw/registry/registry_table.hpp"

namespace jackdaw::broker {

// The newest committed state, and what changed since the last report to this shard.
struct state_report {
  std::shared_ptr<const coordinator::group_table> state;    // null: unchanged
  std::shared_ptr<const registry::registry_table> schemas;  // the same
  metadata::image_ptr image;                                // this node's
  raft_index position;                                      // of the state
  coordinator::changed_names changed;
  bool is_partial = false;  // the state lacks offsets and transactions
  uuid session;             // of FetchGroupState, if the state is from the active controller
};

class view_content {
 public:
  using changes = std::vector<coordinator::state_change>;
  virtual ~view_content() = default;

  virtual std::string_view topic() const noexcept = 0;
  // The state that the records need and that a partial copy of the metadata log lacks, if any.
  virtual std::optional<coordinator::state_filter> omitted_state() const { return std::nullopt; }
  // A record of the log: each once, in the order of offsets.
  virtual void holds(bytes_view key, const std::optional<bytes_view>& value) = 0;

  // Whether the partition may lack records after these changes, with so many partitions in the topic.
  virtual bool is_concerned(const coordinator::changed_names& changed, std::int32_t partitions) const = 0;
  // Records that the partition lacks after these changes; nothing if they may be many: then a worker thread calls
  // missing().
  virtual std::optional<changes> missing_little(const state_report& newest, const coordinator::changed_names& changed,
                                                std::int32_t partitions, timestamp_ms now) const = 0;
  // The same for any number of changes.
  virtual changes missing(const state_report& newest, const coordinator::changed_names& changed,
                          std::int32_t partitions, timestamp_ms now) = 0;
};

// `topic`: one of views_of().
std::unique_ptr<view_content> content_of(std::string_view topic, partition_id partition, std::int32_t partitions);

// The topics of the image whose records are made from the replicated state. `_schemas` is one only if it was created
// for that: other schema registries keep their own data in a topic of this name.
std::vector<std::pair<uuid, std::string_view>> views_of(const metadata::image& image);

}  // namespace jackdaw::broker
