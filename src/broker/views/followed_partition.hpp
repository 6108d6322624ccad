// What internal_topic_writer keeps for each partition that clients read.
#pragma once

#include <deque>
#include <vector>

#include "internal_topic_writer.hpp"

namespace jackdaw::broker {

inline constexpr std::size_t view_records_max = 1000;  // of a batch

// A partition that is followed. While it is busy (its log is read, a worker compares, a batch is being written) only
// that work touches `content`.
struct internal_topic_writer::view {
  struct waiter {
    std::uint64_t report = 0;  // the first that has all that the reader wants
    time_point until;
    unique_function<void()> then;
  };

  view(const partition_key& k, std::string_view topic, std::int32_t partitions)
      : key(k), content(content_of(topic, k.partition, partitions)) {
    changed.are_all = true;
  }

  partition_key key;
  const std::unique_ptr<view_content> content;
  leader_epoch epoch;       // in which its log was read
  raft_index position{-1};  // its log has at least the state of this position
  coordinator::changed_names changed;
  std::deque<coordinator::state_change> to_write;
  std::size_t records_max = view_records_max;
  std::uint64_t seen = 0;     // the last report whose changes are in `changed`
  std::uint64_t written = 0;  // the last whose changes its log has; 0: none yet
  bool is_busy = true;
  time_point looked_at;
  std::vector<waiter> waiting;
  // Only while needs_fetches().
  state_report fetched;
  std::int32_t fetched_partitions = 0;  // the topic's partition count, by which `fetched` was selected
  time_point fetched_at;
  bool is_fetching = false;
};

}  // namespace jackdaw::broker
