// The subcommands of `txn`.
#pragma once

#include "jackdaw/admin/transaction_diagnosis.hpp"
#include "kit/verbs.hpp"

namespace jackdaw::cli {

std::string partition_name(const admin::open_transaction& t);
// Whether a quorum recovery can have lost the transaction's outcome.
bool began_before_recovery(net::client& client, const admin::open_transaction& t);

void add_txn_hanging(command noun, context& ctx);
void add_txn_abort(command noun, context& ctx);
void add_txn_commit(command noun, context& ctx);
void add_txn_explain(command noun, context& ctx);

}  // namespace jackdaw::cli
