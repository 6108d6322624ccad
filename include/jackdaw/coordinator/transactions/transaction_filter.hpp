// Which transactional ids an administrator wants to see (KIP-664, KIP-994, KIP-1152).
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <string_view>

#include "jackdaw/base/time.hpp"
#include "jackdaw/coordinator/transactions/transaction_table.hpp"

namespace jackdaw::coordinator {

// "Empty", "Ongoing", ...: Kafka's names.
std::string_view name_of(metadata::transaction_state s) noexcept;
bool is_state_name(std::string_view name) noexcept;

class transaction_filter {
 public:
  std::set<std::string, std::less<>> states;  // by their names; empty: all
  std::set<std::int64_t> producer_ids;        // empty: all
  // Only transactions that began longer ago; an id without a transaction counts as very old. Negative: all.
  std::int64_t longer_than_ms = -1;

  // A pattern of RE2, as in Kafka; it must match whole ids. False if it isn't valid.
  bool set_pattern(std::string_view pattern);
  bool lets(const stored_transaction& t, timestamp_ms now) const;

 private:
  struct program;
  std::shared_ptr<const program> pattern_;
};

}  // namespace jackdaw::coordinator
