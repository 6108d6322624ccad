// What brokers tell of themselves.
#pragma once

#include "jackdaw/net/client.hpp"
#include "top_view.hpp"

namespace jackdaw::cli {

// Asks all brokers of `sample` at once. Those that don't know the question (docs/development/formats/activity.md), or
// don't answer, stay as they are.
void ask_activity(net::client& client, top_sample& sample);

}  // namespace jackdaw::cli
