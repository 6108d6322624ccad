#include "log_state.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "recovery.hpp"

namespace jackdaw::log {

template <class Predicate>
std::uint64_t batch_tail::first_beyond(Predicate beyond) const noexcept {
  std::uint64_t low = first();
  std::uint64_t high = count_;
  while (low < high) {
    const std::uint64_t middle = low + (high - low) / 2;
    if (beyond(at(middle))) {
      high = middle;
    } else {
      low = middle + 1;
    }
  }
  return low;
}

std::optional<std::uint64_t> batch_tail::find(std::int64_t target) const noexcept {
  if (target < known_from_) return std::nullopt;
  const std::uint64_t found = first_beyond([=](const entry& e) { return std::int64_t{e.last_offset} >= target; });
  if (found == count_) return std::nullopt;
  return at(found).position;
}

std::optional<std::uint64_t> batch_tail::boundary_at_or_before(std::uint64_t position) const noexcept {
  const std::uint64_t after = first_beyond([=](const entry& e) { return e.position > position; });
  if (after == first()) return std::nullopt;
  return at(after - 1).position;
}

std::uint64_t batch_tail::next_boundary(std::uint64_t position, std::uint64_t end) const noexcept {
  const std::uint64_t after = first_beyond([=](const entry& e) { return e.position > position; });
  return after == count_ ? end : at(after).position;
}

std::int64_t batch_tail::end_offset_at(std::uint64_t position) const noexcept {
  const std::uint64_t found = first_beyond([=](const entry& e) { return e.position >= position; });
  JD_ASSERT(found != first() && found != count_ && at(found).position == position, position, count_);
  return std::int64_t{at(found - 1).last_offset} + 1;
}

std::size_t partition_log::state::segment_of(offset at) const noexcept {
  JD_ASSERT(!segments.empty(), at.value());
  const auto after =
      std::upper_bound(segments.begin(), segments.end(), at, [](offset o, const segment& s) { return o < s.base(); });
  return after == segments.begin() ? 0 : static_cast<std::size_t>(after - segments.begin() - 1);
}

producer_table::verdict partition_log::state::check_data(const protocol::batch_view& batch,
                                                         std::optional<offset> original) const {
  auto verdict = producers.check_data(batch, original);
  if (!gap) return verdict;
  const bool is_current = producers.has_batch_from(batch.producer_id(), gap->skipped.end);
  const bool is_out_of_order = verdict.error == append_error::out_of_order_sequence_number;
  if (!gap->skipped.may_concern(batch) && (is_current || !is_out_of_order)) return verdict;
  if ((is_current && verdict.error == append_error::none) || verdict.duplicate != nullptr) return verdict;
  return {append_error::kafka_storage_error,
          "the sequence of producer " + std::to_string(batch.producer_id().value()) +
              " is unknown until the corrupt batch at offset " + std::to_string(gap->skipped.first.value()) +
              " is repaired or discarded; run jackdaw cluster explain",
          nullptr};
}

bool partition_log::state::needs_replay(offset recovery_point) const noexcept {
  const auto is_trusted = [=](const aborted_transaction& one) { return one.last_offset < recovery_point; };
  return gap != nullptr || std::ranges::any_of(unwritten_aborts, is_trusted) ||
         std::ranges::any_of(unsynced_aborts, [&](const unsynced_abort& a) { return is_trusted(a.entry.aborted); });
}

void partition_log::state::take_times(const std::vector<segment>& copies) noexcept {
  for (const segment& copy : copies) {
    segment& own = segments[segment_of(copy.base())];
    if (copy.knows_times() && own.base() == copy.base()) own.take_times(copy);
  }
}

void partition_log::state::swap_ended(segment_swap ended) {
  JD_ASSERT(!swap && !segments.empty(), ended.directory);
  for (auto& name : std::exchange(ended.deleted, {})) doomed.push_back({name, name, ended.due});
  if (!ended.is_done()) {
    swap = std::move(ended);
    return;
  }
  segment& made = segments[segment_of(ended.replaced.front())];
  if (made.base() == ended.replaced.front()) made.set_placed();
}

result<void> partition_log::state::limit_recovery(disk& d, const std::string& directory, offset recovery_point,
                                                  offset end) {
  if (end >= std::max(recovery_point, deleted_until)) return {};
  if (auto forgotten = forget_handed_over(d, directory); !forgotten) return forgotten;
  deleted_until = offset{0};
  if (end >= recovery_point) return {};
  const auto path = directory + '/' + std::string(recovery_limit_name);
  if (auto written = replace_file(d, path, as_bytes(std::to_string(end.value())), true); !written) return written;
  limited_until = std::max(limited_until, recovery_point);
  return {};
}

}  // namespace jackdaw::log
