#include "jackdaw/coordinator/transactions/transaction_filter.hpp"

#include <re2/re2.h>

#include <algorithm>
#include <array>

namespace jackdaw::coordinator {
namespace {

constexpr std::int64_t pattern_memory_bytes = 1 << 20;

// In the order of transaction_state.
constexpr std::array<std::string_view, 6> state_names{"Empty",        "Ongoing",        "PrepareCommit",
                                                      "PrepareAbort", "CompleteCommit", "CompleteAbort"};

RE2::Options filter_options() {
  RE2::Options o(RE2::Quiet);
  o.set_max_mem(pattern_memory_bytes);
  return o;
}

template <class List, class One>
bool has(const List& list, const One& one) {
  return list.empty() || list.contains(one);
}

}  // namespace

std::string_view name_of(metadata::transaction_state s) noexcept {
  return state_names[static_cast<std::size_t>(s) % state_names.size()];
}

bool is_state_name(std::string_view name) noexcept {
  return std::find(state_names.begin(), state_names.end(), name) != state_names.end();
}

struct transaction_filter::program {
  explicit program(std::string_view pattern) : re(std::string(pattern), filter_options()) {}
  RE2 re;
};

bool transaction_filter::set_pattern(std::string_view pattern) {
  auto made = std::make_shared<const program>(pattern);
  if (!made->re.ok()) return false;
  pattern_ = std::move(made);
  return true;
}

bool transaction_filter::lets(const stored_transaction& t, timestamp_ms now) const {
  if (!has(states, name_of(t.state)) || !has(producer_ids, t.producer_id.value())) return false;
  if (longer_than_ms >= 0 && subtract_ms(now, t.started_at.value).value <= longer_than_ms) return false;
  return !pattern_ || RE2::FullMatch(t.transactional_id, pattern_->re);
}

}  // namespace jackdaw::coordinator
