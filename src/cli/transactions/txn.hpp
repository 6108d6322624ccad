// The subcommands of `txn`.
#pragma once

#include "kit/verbs.hpp"

namespace jackdaw::cli {

void add_txn_hanging(command noun, context& ctx);
void add_txn_abort(command noun, context& ctx);
void add_txn_commit(command noun, context& ctx);
void add_txn_explain(command noun, context& ctx);

}  // namespace jackdaw::cli
