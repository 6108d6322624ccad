// The rule for deletions in the bucket: an object stays at its key until the mark that announced its deletion has
// waited for the undo period, or for a grace period if that is longer. The queue holds marks that no leader tracks:
//
//   ROOT/obsolete-objects/purge/TOPIC-ID/RANDOM
//   ROOT/obsolete-objects/waiting/TOPIC-ID/GENERATION_PARTITION_CHAIN_RECOVERIES_BASE_END_BYTES
#pragma once

#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/tier/backup_removal.hpp"

namespace jackdaw::tier {

// Both times are from the store's clock. False if either is unknown.
bool has_waited(timestamp_ms marked_at, timestamp_ms store_time, std::int64_t wait_ms) noexcept;

// A whole generation, the expired objects of a tiered partition, or the objects under a backup's range mark. An entry
// has no keys, so its deletion is decided again when it is due.
struct queued_deletion {
  uuid topic;
  metadata::remote_generation generation{0};
  partition_id partition{-1};
  std::string chain{};
  std::int64_t recoveries = 0;  // a later quorum recovery can have reverted the change that caused the entry
  offset base{0};
  offset end{0};
  std::int64_t size_bytes = 0;

  bool is_generation() const noexcept { return partition < partition_id{0}; }
  // Such entries are listed together, in offset order.
  bool differs_only_in_range(const queued_deletion& other) const noexcept;
  bool operator==(const queued_deletion&) const = default;
};

// Contains the marks of obsolete backups, then the purge requests, and then the entries.
std::string obsolete_prefix(std::string_view root);
std::string queue_key(std::string_view root, const queued_deletion& entry);
// Nothing unless queue_key() can produce `key`.
std::optional<queued_deletion> parse_queue_key(std::string_view root, std::string_view key);
result<void> enqueue_deletion(object_store& store, std::string_view root, const queued_deletion& entry);

std::string purge_prefix(std::string_view root);
std::string purge_key(std::string_view root, const uuid& topic, const uuid& random);

// A request ends the wait of its topic's earlier marks. A later mistake can therefore still be undone.
class purge_requests {
 public:
  // Ignores other objects.
  void add(std::string_view root, const object_info& object);
  bool covers(const uuid& topic, timestamp_ms marked_at) const;
  const std::vector<std::string>& keys() const noexcept { return keys_; }

 private:
  std::map<uuid, timestamp_ms> latest_;
  std::vector<std::string> keys_;
};

// For due entries of one chain. An object stays while another range mark covers it too. Blocks on the store.
result<backup_removal> plan_range_removal(object_store& store, const std::string& root,
                                          std::span<const queued_deletion> due);

// The total size of the objects under `prefix`. Blocks on the store.
result<std::int64_t> stored_bytes(object_store& store, const std::string& prefix);

}  // namespace jackdaw::tier
