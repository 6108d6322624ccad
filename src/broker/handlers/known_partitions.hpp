// Requests to the coordinator that name partitions: it gets the partitions that exist, and the others are refused.
#pragma once

#include <cstddef>
#include <vector>

#include "coordinator/active_coordinator.hpp"
#include "jackdaw/metadata/image.hpp"
#include "jackdaw/protocol/error_codes.hpp"
#include "jackdaw/protocol/partition_rows.hpp"

namespace jackdaw::broker {

class known_partitions {
 public:
  // Calls `add(topic, entry)` for each entry of the request whose partition exists.
  template <class Request, class Add>
  void find(const Request& asked, const metadata::image& image, bool by_id, Add add) {
    using enum protocol::error_code;
    const metadata::topic* topic = nullptr;
    protocol::for_each_partition(asked, [&](const protocol::named_partition& name, const auto& entry) {
      if (name.is_first_of_topic) topic = by_id ? image.find_topic(name.topic_id) : image.find_topic(name.topic);
      if (topic == nullptr || !topic->has(name.partition))
        return refusals_.push_back(by_id && topic == nullptr ? unknown_topic_id : unknown_topic_or_partition);
      refusals_.push_back(none);
      add(*topic, entry);
    });
  }

  // Gives each entry its row: with its refusal, or with `outcome(n)` for the n-th partition that was added. Returns how
  // many outcomes were used.
  template <class Request, class Outcome>
  std::size_t answer(const Request& asked, typename Request::response& response, Outcome outcome) const {
    std::size_t known = 0;
    protocol::answer_partitions(asked, response, [&](auto& row, std::size_t i) {
      const auto refusal = refusals_.at(i);
      row.error_code = refusal != protocol::error_code::none ? refusal : outcome(known++);
    });
    return known;
  }

 private:
  std::vector<protocol::error_code> refusals_;  // in the request's order
};

// An error of the whole request is the error of each row.
inline protocol::error_code error_of_row(const coordinator::rows_answer& a, std::size_t n) {
  JD_ASSERT(a.error != protocol::error_code::none || n < a.rows.size(), n, a.rows.size());
  return a.error != protocol::error_code::none ? a.error : a.rows[n];
}

// `entry` is of OffsetCommit or TxnOffsetCommit.
template <class Entry>
metadata::committed_offset offset_to_commit(const metadata::topic& topic, const Entry& entry) {
  metadata::committed_offset o;
  o.topic = topic.name();
  o.topic_id = topic.id();
  o.partition = entry.partition_index;
  o.offset = entry.committed_offset;
  o.leader_epoch = entry.committed_leader_epoch;
  o.metadata = entry.committed_metadata.value_or("");
  return o;
}

}  // namespace jackdaw::broker
