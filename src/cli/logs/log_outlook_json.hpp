// The fields of `jackdaw log explain -o json`.
#pragma once

#include "jackdaw/protocol/json_printer.hpp"
#include "jackdaw/protocol/messages/log_outlook.hpp"

namespace jackdaw::cli {

void print(protocol::json_printer& out, const protocol::log_outlook& o);

}  // namespace jackdaw::cli
