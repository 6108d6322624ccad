// The data directories that hold a partition's replicas (KIP-858). What the cluster's state says of a replica (in sync,
// eligible, the last to lead) it says of the log on that disk: a broker that comes back with another disk has no such
// log, whatever its id.
//
// Most brokers have had one directory only. Of these the state names none: there is no other one that it could be.
#pragma once

#include <memory>
#include <span>
#include <vector>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/metadata/broker_list.hpp"

namespace jackdaw::metadata {

// Ids that are no directory's, by which a broker says what has become of a log. The first one is KIP-858's, and stands
// for any directory that isn't there, too.
inline constexpr uuid lost_directory{0, 1};        // it can't be used
inline constexpr uuid read_only_directory{0, 10};  // it takes no writes or is away, and has lost nothing
inline constexpr uuid damaged_directory{0, 11};    // it can be used, but lacks records that the broker acknowledged
inline constexpr uuid moving_directory{0, 12};     // it can be used, and may be in any directory that the broker has
inline bool is_no_directory(const uuid& id) noexcept {
  return id == lost_directory || id == read_only_directory || id == damaged_directory;
}
// Whether the state knows by this id in which directory a log is.
inline bool is_a_directory(const uuid& id) noexcept {
  return !id.is_zero() && id != moving_directory && !is_no_directory(id);
}

class replica_directories {
 public:
  struct entry {
    broker_id broker;
    uuid directory;
    bool operator==(const entry&) const noexcept = default;
  };

  // In the order in which they were named first.
  std::span<const entry> all() const noexcept {
    return all_ ? std::span<const entry>(*all_) : std::span<const entry>();
  }
  bool empty() const noexcept { return all_ == nullptr; }
  // Zero: no directory is named.
  uuid of(broker_id id) const noexcept;
  void set(broker_id id, const uuid& directory);
  // Forgets the directories of all others.
  void keep_only(const broker_list& replicas);

  bool operator==(const replica_directories& other) const noexcept;

 private:
  void assign(std::vector<entry> all);

  std::shared_ptr<const std::vector<entry>> all_;  // shared by copies; null when there is none
};

}  // namespace jackdaw::metadata
