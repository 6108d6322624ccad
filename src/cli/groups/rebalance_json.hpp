// The JSON output of `jackdaw group explain`.
#pragma once

#include "jackdaw/protocol/json_printer.hpp"
#include "jackdaw/protocol/messages/group_history.hpp"

namespace jackdaw::cli {

void print_rebalance(protocol::json_printer& out, const protocol::group_history::rebalance& r);

}  // namespace jackdaw::cli
