// Compares the transactions that are open in partitions with the state of their coordinators (KIP-664).
#pragma once

#include "jackdaw/admin/transactions.hpp"

namespace jackdaw::admin {

enum class transaction_verdict {
  tracked,  // a coordinator will complete it
  hanging,
  ended,    // it completed during the diagnosis
  unknown,  // a broker did not respond
};

struct diagnosed_transaction {
  open_transaction open;
  transaction_verdict verdict = transaction_verdict::tracked;
  std::optional<std::string> transactional_id = {};
  // The coordinator's view, unless the transaction is hanging.
  std::optional<std::string> state = {};
  std::optional<std::int64_t> started_ms = {};
  std::optional<std::int64_t> times_out_ms = {};
};

// `open` is sorted by partition. Without `omitted`, a broker that does not respond is a failure.
std::vector<diagnosed_transaction> diagnose_transactions(net::client& client, const std::vector<open_transaction>& open,
                                                         omissions* omitted = nullptr);
// Only the hanging ones.
std::vector<open_transaction> hanging(net::client& client, const std::vector<open_transaction>& open);

// Coordinators hide the transactional IDs that the caller may not describe, so their transactions appear to hang. This
// tests for a wildcard permission. It cannot detect ACLs that hide individual IDs.
bool may_describe_all_transactions(coordinators& directory);
// The stricter test before writing a marker: it also tries every ID and prefix in the ACLs, which it must describe.
// True without a request if every hanging transaction has a known ID.
bool can_verify_hanging(coordinators& directory, const std::vector<diagnosed_transaction>& found);

}  // namespace jackdaw::admin
