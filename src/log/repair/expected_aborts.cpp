#include "expected_aborts.hpp"

#include <algorithm>

#include "jackdaw/log/range_copy.hpp"
#include "log_upkeep.hpp"
#include "txn_index.hpp"

namespace jackdaw::log {

bool expected_aborts::applies_to(const partition_log& log, std::size_t segment) {
  const auto& s = *log_upkeep::state_of(log);
  if (segment + 1 == s.segments.size() || s.needs_replay(log.recovery_point())) return false;
  const offset base = s.segments[segment].base();
  const bool has_snapshot = base == offset{0} || std::ranges::binary_search(s.snapshots, base);
  return has_snapshot && base >= s.cleaned_to && s.segments[segment + 1].base() <= log.recovery_point();
}

std::shared_ptr<expected_aborts> expected_aborts::prepare(const partition_log& log, std::size_t segment) {
  if (!applies_to(log, segment)) return nullptr;
  const auto& segments = log_upkeep::state_of(log)->segments;
  return std::make_shared<expected_aborts>(log, offset_range{segments[segment].base(), segments[segment + 1].base()});
}

std::shared_ptr<expected_aborts> expected_aborts::prepare_replacement(const partition_log& log, offset_range offsets) {
  auto replacement = std::make_shared<expected_aborts>(log, offsets);
  replacement->earlier_.emplace(log, offsets.first);
  return replacement;
}

expected_aborts::expected_aborts(const partition_log& log, offset_range offsets)
    : directory_(log.directory()),
      offsets_(offsets),
      log_start_(log.log_start_offset()),
      replay_{offsets.first, {}, log.config().foreign} {}

result<void> expected_aborts::load(disk& d) {
  if (replay_.next != offsets_.first) return {};
  if (earlier_) {
    const auto snapshot = earlier_->find(d, offsets_.first);
    if (!snapshot) return snapshot.error();
    is_complete_ = replay_.producers.decode_snapshot(snapshot->bytes, timestamp_ms{0}, INT64_MAX).has_value();
    return {};
  }
  const auto loaded = load_snapshot(d, directory_, offsets_.first, replay_.producers);
  if (!loaded) return loaded.error();
  is_complete_ = *loaded || offsets_.first == offset{0};
  return {};
}

void expected_aborts::add(const protocol::batch_view& batch) {
  if (batch.base_offset() < replay_.next) return;
  // An empty batch can stand for a discarded marker, which the index still reflects.
  is_complete_ = is_complete_ && (earlier_ || (batch.base_offset() == replay_.next && batch.record_count() != 0));
  replay_.next = batch.next_offset();
  if (batch.is_transactional() || batch.is_control() || is_discarded(batch)) replay_.apply(batch, timestamp_ms{0});
}

result<void> expected_aborts::finish(disk& d) {
  if (!earlier_ || replay_.interrupted.empty()) return {};
  const auto stored = txn_index(d, directory_, offsets_.first).read_unchecked();
  if (!stored) return stored.error();
  replay_.recover_outcomes(*stored);
  return {};
}

const std::vector<aborted_transaction>* expected_aborts::entries() const noexcept {
  return is_complete_ && (earlier_ || replay_.next == offsets_.end) ? &replay_.aborted : nullptr;
}

bool expected_aborts::contradict_index(disk& d) const {
  if (entries() == nullptr) return false;
  const auto stored = txn_index(d, directory_, offsets_.first).read();
  if (!stored) return stored.error().code == errc::corrupt;
  // A log that has moved can know more about deleted records than its snapshots. A lower last stable offset only makes
  // lookups longer.
  const auto agrees = [this](const aborted_transaction& entry, const aborted_transaction& right) {
    return entry.id == right.id && entry.last_offset == right.last_offset &&
           std::max(entry.first_offset, log_start_) == std::max(right.first_offset, log_start_) &&
           entry.last_stable_offset <= right.last_stable_offset;
  };
  auto next = entries()->begin();
  for (const auto& entry : *stored) {
    if (next != entries()->end() && agrees(entry, *next)) {
      ++next;
    } else if (entry.first_offset != entry.last_offset && entry.first_offset >= log_start_) {
      return true;  // older Kafka versions also indexed transactions without records
    }
  }
  return next != entries()->end();
}

}  // namespace jackdaw::log
