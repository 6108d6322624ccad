#pragma once

#include "jackdaw/protocol/record_batch.hpp"

namespace jackdaw::link {

// Stops before a partial or corrupt batch.
template <class Visit>
void for_each_complete_batch(bytes_view records, Visit visit) {
  protocol::batch_iterator batches(records);
  for (auto found = batches.next(); found && *found; found = batches.next()) visit(**found);
}

}  // namespace jackdaw::link
