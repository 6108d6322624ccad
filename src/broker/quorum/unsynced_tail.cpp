#include "unsynced_tail.hpp"

#include <algorithm>
#include <array>
#include <vector>

#include "jackdaw/log/jobs.hpp"
#include "jackdaw/protocol/record_batch.hpp"

namespace jackdaw::broker {

result<void> rewrite_unsynced_tail(log::partition_log& entries, offset from) {
  constexpr std::uint32_t rewritten_at_once = 1 << 20;
  for (auto next = std::max(from, entries.log_start_offset()); next < entries.log_end_offset();) {
    auto found = entries.read(next, rewritten_at_once, entries.log_end_offset(), true);
    if (!found) return found.error();
    const auto slice = found->cold ? found->cold->run() : result<log::read_slice>(found->slice);
    if (!slice) return slice.error();
    if (slice->empty()) break;
    std::vector<std::byte> batches(slice->size_bytes);
    const auto size = slice->file->read_at(batches, slice->position);
    if (!size) return size.error();
    const std::array<bytes_view, 1> parts{bytes_view(batches).first(*size)};
    if (auto written = slice->file->write_at(parts, slice->position); !written) return written;
    // slice->end is only an upper bound.
    const auto first = next;
    protocol::batch_iterator rewritten(parts[0]);
    for (auto batch = rewritten.next(); batch && *batch; batch = rewritten.next()) next = (*batch)->next_offset();
    if (next <= first) return fail(errc::corrupt, "invalid batch in " + entries.directory());
  }
  return {};
}

}  // namespace jackdaw::broker
