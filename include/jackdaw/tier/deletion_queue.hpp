// The queue of deletions that are not due yet (deletion_schedule.hpp). Any broker adds entries, and only the
// maintenance broker deletes their objects.
//
//   ROOT/obsolete-backups/BACKUP-ROOT/TOPIC-ID
//   ROOT/obsolete-objects/purge/TOPIC-ID/RANDOM
//   ROOT/obsolete-objects/waiting/TOPIC-ID/GENERATION_PARTITION_CHAIN_RECOVERIES_BASE_END_BYTES[_grace]
#pragma once

#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "jackdaw/tier/backup.hpp"
#include "jackdaw/tier/deletion_schedule.hpp"

namespace jackdaw::tier {

// A topic's whole backup or generation, the expired objects of a tiered partition, or the objects under a backup's
// range mark. An entry has no keys, so its deletion is decided again when it is due.
struct queued_deletion {
  uuid topic;
  metadata::remote_generation generation{0};
  partition_id partition{-1};
  std::string chain{};
  std::int64_t recoveries = 0;  // a later quorum recovery can have reverted the change that caused the entry
  offset base{0};
  offset end{0};
  std::int64_t size_bytes = 0;
  deletion_wait wait = deletion_wait::undo;
  std::string backup_root{};

  static queued_deletion of_backup(std::string root, const uuid& topic) {
    return {.topic = topic, .wait = deletion_wait::grace, .backup_root = std::move(root)};
  }
  bool is_whole_backup() const noexcept { return !backup_root.empty(); }
  bool is_generation() const noexcept { return partition < partition_id{0} && !is_whole_backup(); }
  // Such entries are listed together, in offset order.
  bool differs_only_in_range(const queued_deletion& other) const noexcept;
  bool operator==(const queued_deletion&) const = default;
};

std::string obsolete_prefix(std::string_view root);
std::string queue_key(std::string_view root, const queued_deletion& entry);
// Nothing unless queue_key() can produce `key`.
std::optional<queued_deletion> parse_queue_key(std::string_view root, std::string_view key);
result<void> enqueue_deletion(object_store& store, std::string_view root, const queued_deletion& entry);
// The entries for the range marks of one partition. Blocks on the store.
result<std::vector<queued_deletion>> list_queued_ranges(object_store& store, const log_location& where);

std::string purge_key(std::string_view root, const uuid& topic, const uuid& random);

// A request ends the wait of its topic's earlier entries. A later mistake can therefore still be undone.
class purge_requests {
 public:
  // Blocks on the store.
  static result<purge_requests> list(object_store& store, std::string_view root);
  // -1 if the topic has no request.
  timestamp_ms latest(const uuid& topic) const;
  const std::vector<std::string>& keys() const noexcept { return keys_; }

 private:
  std::map<uuid, timestamp_ms> latest_;
  std::vector<std::string> keys_;
};

// To be deleted in this order. Without its mark, an object would be part of its chain again.
struct range_removal {
  std::vector<std::string> objects;
  std::vector<std::string> marks;
};
// For due entries of one chain. An object stays while another range mark covers it too. Blocks on the store.
result<range_removal> plan_range_removal(object_store& store, const std::string& root,
                                         std::span<const queued_deletion> due);

// The total size of the objects under `prefix`. Blocks on the store.
result<std::int64_t> stored_bytes(object_store& store, const std::string& prefix);

}  // namespace jackdaw::tier
