#include "jackdaw/log/aborted_order.hpp"

#include <map>
#include <utility>

#include "batch_scan.hpp"

namespace jackdaw::log {

void order_by_first_batch(std::vector<aborted_transaction>& aborted, file& batches, std::uint64_t position,
                          std::uint32_t size_bytes) {
  if (aborted.size() < 2) return;
  std::map<std::pair<producer_id, offset>, aborted_transaction> unseen;  // by their markers
  for (const auto& one : aborted) unseen.try_emplace({one.id, one.last_offset}, one);
  std::vector<aborted_transaction> ordered;
  for (header_scanner headers(batches, position, position + size_bytes, wait_mode::may_wait); !unseen.empty();) {
    const auto step = headers.next();
    if (step && *step == scan_step::end) break;
    if (!step || *step != scan_step::found) return;
    const auto& batch = headers.header();
    if (!batch.is_transactional() || batch.is_control()) continue;
    const auto next = unseen.lower_bound({batch.producer_id(), batch.base_offset()});
    if (next == unseen.end() || next->second.id != batch.producer_id()) continue;
    if (next->second.first_offset <= batch.last_offset()) ordered.push_back(unseen.extract(next).mapped());
  }
  aborted = std::move(ordered);
}

}  // namespace jackdaw::log
