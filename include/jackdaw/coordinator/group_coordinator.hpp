// The coordinator of all groups and transactions, whole: the runtime, and on top of it the requests for each kind of
// group, for offsets and for transactions.
#pragma once

#include <algorithm>
#include <utility>

#include "jackdaw/coordinator/classic/classic_requests.hpp"
#include "jackdaw/coordinator/consumer/consumer_requests.hpp"
#include "jackdaw/coordinator/offsets/offset_requests.hpp"
#include "jackdaw/coordinator/runtime/group_runtime.hpp"
#include "jackdaw/coordinator/share/share_requests.hpp"
#include "jackdaw/coordinator/streams/streams_requests.hpp"
#include "jackdaw/coordinator/transactions/transaction_requests.hpp"

namespace jackdaw::coordinator {

// Exists while this node is the coordinator. `committed` outlives it and holds all groups and transactions committed
// before.
struct group_coordinator {
  group_coordinator(const coordinator_settings& settings, group_table& committed, now_t now,
                    metadata::image_ptr image = metadata::image::empty())
      : groups(settings, committed, now, std::move(image)),
        classic(groups),
        consumer(groups),
        streams(groups),
        offsets(groups),
        share(groups),
        transactions(groups, now) {}

  // This node isn't the coordinator any more: waiting requests are answered with NOT_COORDINATOR.
  void end(coordinator_effects& out) {
    transactions.end(out);
    groups.end(out);
  }
  void on_time(now_t now, coordinator_effects& out) {
    groups.on_time(now, out);
    transactions.on_time(now, out);
  }
  time_point next_deadline() const noexcept { return std::min(groups.next_deadline(), transactions.next_deadline()); }
  void finished(newest_groups::batch_id id, protocol::error_code outcome, now_t now, coordinator_effects& out) {
    groups.finished(id, outcome, now, out);
    transactions.finished(id, outcome, now, out);
  }

  group_runtime groups;
  classic_requests classic;
  consumer_requests consumer;
  streams_requests streams;
  offset_requests offsets;
  share_requests share;
  transaction_requests transactions;
};

}  // namespace jackdaw::coordinator
