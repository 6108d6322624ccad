// Checks the records of a batch before the leader appends it.
#pragma once

#include "context/task.hpp"
#include "jackdaw/base/unique_function.hpp"
#include "jackdaw/log/append.hpp"
#include "log_lease.hpp"
#include "partitions/requests/partition_jobs.hpp"

namespace jackdaw::broker {

// Work that must finish before the next attempt to append a batch. It may reject the item, which outlives the task.
using batch_work = unique_function<task<>(append_item*)>;

struct pending_check {
  log_lease lease;  // keeps the partition's later batches behind this one
  batch_work run;
};

class record_validator {
 public:
  // The guard for the next append to `p`; null if its topic accepts any records.
  virtual log::batch_guard* guard_of(const partition& p) = 0;
  // Call it right after that append. Returns the rest of the validation if the guard could not decide, or else null.
  // That work sets `append_item::check` to the batch that may be appended.
  virtual batch_work remaining_work(const partition& p, const append_item& item,
                                    const log::append_options& options) = 0;

 protected:
  ~record_validator() = default;
};

}  // namespace jackdaw::broker
