// Functions that decisions about partitions share.
#pragma once

#include "jackdaw/metadata/image.hpp"

namespace jackdaw::controller {

// Whether the broker is registered, and neither fenced nor about to stop: it may lead.
bool is_active(const metadata::image& image, broker_id id);

metadata::broker_list without(const metadata::broker_list& list, broker_id id);
metadata::broker_list with(const metadata::broker_list& list, broker_id id);
metadata::broker_list without(const metadata::broker_list& list, const metadata::broker_list& others);

// Assert the invariants of every state that a decision yields, and those between a state and the next one.
void check_state(const metadata::partition_state& state);
void check_step(const metadata::partition_state& before, const metadata::partition_state& after);

// The state to pass to next_state() to start a reassignment, replacing any in progress, or to cancel one.
metadata::partition_state with_reassignment(const metadata::partition_state& state,
                                            const metadata::broker_list& target);
metadata::partition_state without_reassignment(const metadata::partition_state& state);

// Appends a record if this changes `is_new` of a registered broker.
void set_broker_new(const metadata::image& image, broker_id id, bool is_new, std::vector<metadata::record>& records);

}  // namespace jackdaw::controller
