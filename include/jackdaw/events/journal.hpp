// A node's recent events, in bounded memory.
#pragma once

#include <deque>
#include <map>
#include <memory>

#include "jackdaw/events/query.hpp"

namespace jackdaw::events {

using event_ptr = std::shared_ptr<const event>;

// When full, evicts the oldest event of the type that uses the most memory. A flood of rebalances or ISR changes
// therefore doesn't evict the record of a deleted topic.
class journal {
 public:
  explicit journal(std::size_t bytes_max) noexcept : bytes_max_(bytes_max) {}

  void add(event e);
  // Newest first. Ignores the query's limit, which applies after authorization.
  std::vector<event_ptr> find(const query& q) const;
  std::size_t bytes() const noexcept { return bytes_; }

 private:
  struct entry {
    std::uint64_t number;  // in order of arrival
    event_ptr stored;
  };
  struct queue {
    std::deque<entry> entries;
    std::size_t bytes = 0;
  };

  void evict_one();

  std::size_t bytes_max_;
  std::size_t bytes_ = 0;
  std::uint64_t added_ = 0;
  std::map<event_type, queue> by_type_;
};

}  // namespace jackdaw::events
