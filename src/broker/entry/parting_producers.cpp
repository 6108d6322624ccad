// How a broker that ends waits until producers in the middle of transactions have heard of it (forwarding.hpp).
#include <algorithm>
#include <chrono>

#include "forwarding.hpp"
#include "group_coordinators.hpp"
#include "jackdaw/base/assert.hpp"

namespace jackdaw::broker {
namespace {

// A producer that asked for its transaction within this time will soon do so again; the broker's stop waits no longer.
constexpr duration transactions_within = std::chrono::seconds(1);

bool is_of_transaction(protocol::api_key key) {
  using protocol::api_key;
  return key == api_key::init_producer_id || key == api_key::add_partitions_to_txn ||
         key == api_key::add_offsets_to_txn || key == api_key::txn_offset_commit || key == api_key::end_txn;
}

bool do_others_serve(const metadata::image& image, broker_id self) {
  const auto& all = image.brokers();
  return std::any_of(all.begin(), all.end(),
                     [self](const auto& b) { return b.key != self && !b.value->fenced && !b.value->shutting_down; });
}

}  // namespace

void forwarding::note_transaction(const request& r, protocol::api_key key, bool is_redirected) {
  if (!r.came_directly() || !is_of_transaction(key)) return;
  if (is_redirected) return forget_producer(r.connection());
  transactional_[r.connection()] = shard_.now.steady;
}

void forwarding::forget_producer(connection_id id) {
  transactional_.erase(id);
  if (transactional_.empty()) producers_notified_.wake_all();
}

task<> forwarding::notify_transactional_clients() {
  JD_ASSERT(!has_handed_over_, transactional_.size());
  std::erase_if(transactional_,
                [this](const auto& asked) { return asked.second + transactions_within < shard_.now.steady; });
  // Without another serving broker there is no coordinator to send the producers to.
  if (!do_others_serve(*shard_.image, shard_.node_id())) co_return;
  has_handed_over_ = true;
  if (!transactional_.empty()) co_await producers_notified_.wait_until(shard_, shard_.now.steady + transactions_within);
}

}  // namespace jackdaw::broker
