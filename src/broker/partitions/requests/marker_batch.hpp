// A transaction marker in a buffer that can be appended.
#pragma once

#include <memory>

#include "context/partition_key.hpp"
#include "jackdaw/base/buffer.hpp"
#include "jackdaw/protocol/transaction_marker.hpp"
#include "partition_jobs.hpp"

namespace jackdaw::broker {

using protocol::marker_fields;

std::shared_ptr<buffer> marker_batch(const marker_fields& marker, timestamp_ms now);
// For a marker that the leader decides itself. The caller sets `done`.
append_job_ptr marker_job(const partition_key& key, const marker_fields& marker, timestamp_ms now);

}  // namespace jackdaw::broker
