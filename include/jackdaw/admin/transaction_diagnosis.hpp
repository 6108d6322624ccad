// Compares the transactions that are open in partitions with the state of their coordinators (KIP-664).
#pragma once

#include <string_view>

#include "jackdaw/admin/transactions.hpp"

namespace jackdaw::admin {

enum class transaction_verdict {
  tracked,  // a coordinator will complete it
  hanging,
  ended,    // it completed during the diagnosis
  unknown,  // a broker did not respond, or ACLs hide the transactional ID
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

// Explains the verdict `unknown` of a diagnosis without `omitted`.
inline constexpr std::string_view hidden_transaction_hint =
    "verifying that a transaction is hanging requires DESCRIBE on its transactional ID";

struct hanging_transactions {
  std::vector<open_transaction> found;
  std::size_t unverified = 0;  // their transactional IDs are hidden, or may be

  std::string warning() const;  // for `unverified`
};
hanging_transactions hanging(net::client& client, const std::vector<open_transaction>& open);

}  // namespace jackdaw::admin
