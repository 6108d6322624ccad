#include "fact_relay.hpp"

#include <utility>

namespace jackdaw::sim {

void fact_relay::connect(history& to) {
  to_ = &to;
  for (const auto& add_to : std::exchange(held_, {})) add_to(to);
}

void fact_relay::on(const records_in_transaction& f) {
  not_aborted_.insert(f.transaction);
  pass(f);
}

void fact_relay::on(const transaction_ended& f) {
  if (f.fate == transaction_fate::aborted) not_aborted_.erase(f.transaction);
  pass(f);
}

void fact_relay::finish(const std::vector<offset>& mirrored_ends, bool is_failover) {
  for (const auto& f : acknowledged_) {
    if (!is_failover || (f.base != no_offset && f.base < mirrored_ends[f.log])) pass(f);
  }
  for (const auto& f : reads_) {
    if (f.offset >= mirrored_ends[f.log]) continue;
    f.record == no_record ? pass(marker_read{f.reader, f.log, f.offset}) : pass(f);
  }
  if (!is_failover) return;
  for (const auto transaction : not_aborted_) pass(transaction_ended{transaction, transaction_fate::split});
}

}  // namespace jackdaw::sim
