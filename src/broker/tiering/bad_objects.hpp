// The corrupt or missing remote objects that this node has found, for `jackdaw cluster explain`.
#pragma once

#include <compare>
#include <map>
#include <string>

#include "jackdaw/metadata/image.hpp"

namespace jackdaw::broker {

// An entry lasts until the object is read successfully or expires, or for a day after the last failure.
class bad_objects {
 public:
  struct position {
    uuid topic;
    partition_id partition;
    offset end;          // of the segment or chunk; no_offset for the state that a new replica loads
    int detail_level{};  // tells a chunk from the index and the manifests that end with it
    auto operator<=>(const position&) const = default;
  };
  struct failure {
    std::string description;
    time_point at;
  };

  void add(const position& where, failure found) {
    constexpr std::size_t entries_max = 1000;
    if (failures_.size() < entries_max || failures_.contains(where))
      failures_.insert_or_assign(where, std::move(found));
  }
  void remove(const position& where) { failures_.erase(where); }

  const std::map<position, failure>& current(const metadata::image& image, time_point now) {
    std::erase_if(failures_, [&](const auto& entry) {
      const auto& where = entry.first;
      const auto* remote = image.find_remote_log(where.topic, where.partition);
      return remote == nullptr || (where.end != no_offset && where.end <= remote->start) ||
             entry.second.at + std::chrono::hours(24) <= now;
    });
    return failures_;
  }

 private:
  std::map<position, failure> failures_;
};

}  // namespace jackdaw::broker
