// The way into the replicated log for the parts that decide on this node while it leads.
#pragma once

#include "jackdaw/base/result.hpp"
#include "jackdaw/base/unique_function.hpp"
#include "jackdaw/events/event.hpp"
#include "jackdaw/metadata/records.hpp"

namespace jackdaw::broker {

// Shard 0's thread.
class proposer {
 public:
  // Proposes records, in the order of calls. `done` runs once, at once or later: when the records are replayed into the
  // committed state, or with why they won't be. Successful calls end in their order.
  virtual void append(metadata::record_batch records, events::event_list derived,
                      unique_function<void(result<void>)> done) = 0;
  // Replicates an event that has no records.
  virtual void report(events::event e) = 0;
  // `done` runs once, at once or later: when this node is known to have decided after the call, so that the committed
  // state has every change that a client was told of before the call; or with why that can't be known.
  virtual void confirm(unique_function<void(result<void>)> done) = 0;
  // False: another node is about to lead, and requests that come now had better wait for it.
  virtual bool takes_requests() const noexcept = 0;

 protected:
  ~proposer() = default;
};

}  // namespace jackdaw::broker
