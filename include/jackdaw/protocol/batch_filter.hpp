// Selects the batches of a Fetch response that a consumer delivers: no control batches, no aborted transactions.
#pragma once

#include <algorithm>
#include <functional>
#include <set>
#include <utility>
#include <vector>

#include "jackdaw/protocol/messages/fetch.hpp"
#include "jackdaw/protocol/record_batch.hpp"

namespace jackdaw::protocol {

class batch_filter {
 public:
  batch_filter() = default;
  explicit batch_filter(const fetch_response::partition_data& data) {
    if (!data.aborted_transactions) return;
    for (const auto& one : *data.aborted_transactions) upcoming_.emplace_back(one.first_offset, one.producer_id);
    std::sort(upcoming_.begin(), upcoming_.end(), std::greater<>());
  }

  // Must see every batch of the partition, in offset order.
  bool accepts(const batch_view& batch) {
    for (; !upcoming_.empty() && upcoming_.back().first <= batch.last_offset(); upcoming_.pop_back())
      aborted_.insert(upcoming_.back().second);
    if (!batch.is_control()) return !batch.is_transactional() || !aborted_.contains(batch.producer_id());
    aborted_.erase(batch.producer_id());
    return false;
  }

 private:
  std::vector<std::pair<offset, producer_id>> upcoming_;  // aborted transactions by first offset, descending
  std::set<producer_id> aborted_;                         // producers whose current transaction is aborted
};

}  // namespace jackdaw::protocol
