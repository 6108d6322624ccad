#include "jackdaw/migration/state_import.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "jackdaw/migration/log_scan.hpp"
#include "state_converter.hpp"
#include "state_fold.hpp"

namespace jackdaw::migration {

state_counts& state_counts::operator+=(const state_counts& other) noexcept {
  groups += other.groups;
  offsets += other.offsets;
  transactional_ids += other.transactional_ids;
  open_transactions += other.open_transactions;
  share_partitions += other.share_partitions;
  return *this;
}

result<folded_partition> fold(log::disk& disk, std::string_view topic, const std::string& directory) {
  const auto kind = coordinator::find_state_topic(topic);
  if (!kind) return fail(errc::invalid_argument, fmt::format("{} is not an internal topic", topic));
  state_fold state(*kind);
  // The log start offset is not needed: Kafka advances it only past records that later ones have replaced.
  const auto range = scan_log(disk, directory, offset{0},
                              [&state](const auto& batch, const auto& record) { return state.apply(batch, record); });
  if (!range) return range.error();
  const auto records = state.records();
  const auto no_metadata = metadata::image::empty();
  state_converter check(*no_metadata);
  check.add(*kind, std::nullopt, records);
  auto checked = std::move(check).finish();
  return folded_partition{encode_state_part(records), range->end, checked.counts, std::move(checked.found)};
}

result<converted_state> convert_state(std::span<const state_part> parts, const metadata::image& image) {
  using enum coordinator::state_topic;
  state_converter converter(image);
  for (const auto kind : {transactions, shares, offsets}) {
    const auto* topic = image.find_topic(name_of(kind));
    if (topic == nullptr) continue;
    std::map<partition_id, bytes_view> ordered;
    for (const auto& part : parts) {
      if (part.topic == topic->name()) ordered[part.partition] = part.bytes;
    }
    for (const auto& [partition, bytes] : ordered) {
      if (!topic->has(partition)) continue;
      const auto records = decode_state_part(bytes);
      if (!records) {
        return fail(records.error().code,
                    fmt::format("Cannot import {}-{}: {}. Run jackdaw storage import-kafka again on its brokers",
                                topic->name(), partition.value(), records.error().detail));
      }
      converter.add(kind, partition, *records);
    }
  }
  return std::move(converter).finish();
}

raft_term first_term(const metadata::image& image) {
  raft_term term{1};
  const auto* topic = image.find_topic(name_of(coordinator::state_topic::transactions));
  for (std::int32_t p = 0; topic != nullptr && p < topic->partition_count(); ++p)
    term = std::max(term, raft_term{topic->partition(partition_id{p}).leader_epoch.value()} + 1);
  return term;
}

}  // namespace jackdaw::migration
