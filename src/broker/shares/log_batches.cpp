#include "log_batches.hpp"

#include <algorithm>
#include <array>
#include <set>

#include "jackdaw/protocol/record_batch.hpp"

namespace jackdaw::broker {
namespace {

// Headers are read by the bunch where batches are small.
constexpr std::size_t window_bytes = 4096;

class header_window {
 public:
  header_window(const file_slice& slice, bool may_wait) : slice_(slice), may_wait_(may_wait) {}

  // Loads the header at `at`, which the slice has. False: the disk would have to be waited for, or failed (`why`).
  bool load(std::uint32_t at, std::optional<error>& why) {
    if (at >= from_ && at + protocol::batch_header_bytes <= from_ + size_) return true;
    const auto wanted = std::min<std::size_t>(window_bytes, slice_.size - at);
    const mutable_bytes into{bytes_.data(), wanted};
    auto got = may_wait_ ? std::optional(slice_.file->read_at(into, slice_.position + at))
                         : slice_.file->try_read_at(into, slice_.position + at);
    if (!got) return false;
    if (!*got || **got < protocol::batch_header_bytes) {
      why = *got ? fail(errc::corrupt, "truncated batch header") : got->error();
      return false;
    }
    from_ = at;
    size_ = static_cast<std::uint32_t>(**got);
    return true;
  }
  bytes_view at(std::uint32_t position) const noexcept {
    return {bytes_.data() + (position - from_), protocol::batch_header_bytes};
  }

 private:
  const file_slice& slice_;
  bool may_wait_;
  std::array<std::byte, window_bytes> bytes_;
  std::uint32_t from_ = 0;
  std::uint32_t size_ = 0;
};

// Follows the aborted transactions from batch to batch.
class aborted_records {
 public:
  explicit aborted_records(std::vector<log::aborted_transaction> all) : all_(std::move(all)) {
    std::sort(all_.begin(), all_.end(), [](const auto& a, const auto& b) { return a.first_offset < b.first_offset; });
  }

  bool has(const protocol::batch_view& batch) {
    for (; next_ < all_.size() && all_[next_].first_offset <= batch.last_offset(); ++next_)
      open_.insert(all_[next_].id);
    if (!batch.is_transactional()) return false;
    if (!batch.is_control()) return open_.contains(batch.producer_id());
    open_.erase(batch.producer_id());
    return true;
  }

 private:
  std::vector<log::aborted_transaction> all_;
  std::size_t next_ = 0;
  std::set<producer_id> open_;
};

}  // namespace

std::optional<result<std::vector<placed_batch>>> list_batches(const file_slice& slice,
                                                              const std::vector<log::aborted_transaction>& aborted,
                                                              std::int64_t records_max, bool may_wait) {
  std::vector<placed_batch> all;
  header_window window(slice, may_wait);
  aborted_records not_committed(aborted);
  std::optional<error> why;
  for (std::uint32_t at = 0; at + protocol::batch_header_bytes <= slice.size && records_max > 0;) {
    if (!window.load(at, why)) {
      if (!why) return std::nullopt;
      return result<std::vector<placed_batch>>(std::move(*why));
    }
    const auto size = protocol::peek_batch_size(window.at(at));
    if (!size) return result<std::vector<placed_batch>>(size.error());
    const protocol::batch_view header(window.at(at));
    if (header.magic() != protocol::batch_magic)
      return result<std::vector<placed_batch>>(fail(errc::unsupported, "the message format predates Kafka 0.11"));
    if (*size > slice.size - at || header.last_offset_delta() < 0) break;
    const bool is_aborted = not_committed.has(header);
    // Markers are delivered, too: clients acknowledge their offsets as they do those of records.
    const bool is_for_consumers = header.is_control() || !is_aborted;
    all.push_back(
        {{header.base_offset(), header.last_offset(), is_for_consumers}, at, static_cast<std::uint32_t>(*size)});
    if (is_for_consumers) records_max -= header.last_offset_delta() + 1;
    at += static_cast<std::uint32_t>(*size);
  }
  return result<std::vector<placed_batch>>(std::move(all));
}

}  // namespace jackdaw::broker
