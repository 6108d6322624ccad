// Reads cluster events.
#pragma once

#include <set>

#include "jackdaw/admin/requests.hpp"
#include "jackdaw/events/named_event.hpp"
#include "jackdaw/events/query.hpp"

namespace jackdaw::admin {

// The events that the caller may see, oldest first. Throws if no broker responds.
std::vector<events::named_event> read_events(net::client& client, events::query wanted, omissions& omitted);
// The same from some of the brokers. The client must know them.
std::vector<events::named_event> read_events_from(net::client& client, const std::set<broker_id>& brokers,
                                                  events::query wanted, omissions& omitted);

}  // namespace jackdaw::admin
