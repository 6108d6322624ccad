// Serves `jackdaw cluster events` (docs/development/formats/events.md).
#pragma once

#include "context/task.hpp"
#include "entry/request.hpp"
#include "jackdaw/events/codec.hpp"

namespace jackdaw::broker {

// This node's newest events that match the query and that the request's caller is authorized to see, oldest first.
task<events::event_list> find_events(const request* r, events::query wanted);

}  // namespace jackdaw::broker
