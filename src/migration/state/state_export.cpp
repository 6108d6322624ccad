#include "state_export.hpp"

#include <algorithm>
#include <map>

#include "finding_tally.hpp"
#include "jackdaw/coordinator/runtime/stored_kinds.hpp"
#include "jackdaw/coordinator/views/record_format.hpp"
#include "jackdaw/protocol/record_builder.hpp"
#include "share_state.hpp"
#include "transaction_state.hpp"

namespace jackdaw::migration {
namespace {

// Kafka applies the later of two commits in the log, and Jackdaw the one with the later timestamp.
std::vector<exported_record> export_pending_offsets(const coordinator::group_table& state) {
  std::multimap<timestamp_ms, exported_record> by_time;
  for (const auto& [id, t] : state.transactions().all()) {
    for (const auto& group : t->groups) {
      const auto* entry = state.find(group);
      if (entry == nullptr) continue;
      auto at = entry->pending().lower_bound(coordinator::pending_key{t->producer_id, {}});
      for (; at != entry->pending().end() && at.key().producer_id == t->producer_id; ++at) {
        const auto* committed = entry->offsets().find(at.key().offset_of);
        if (committed != nullptr && committed->committed_at > at.value().committed_at) continue;
        auto record = coordinator::offset_record(group, at.key().offset_of, at.value());
        by_time.emplace(at.value().committed_at, exported_record{std::move(record.key), std::move(record.value),
                                                                 t->producer_id, t->producer_epoch});
      }
    }
  }
  std::vector<exported_record> ordered;
  ordered.reserve(by_time.size());
  for (auto& [time, record] : by_time) ordered.push_back(std::move(record));
  return ordered;
}

}  // namespace

exported_state export_state(coordinator::state_topic topic, const coordinator::state_source& from) {
  exported_state out;
  const auto* internal = from.image.find_topic(name_of(topic));
  if (internal == nullptr) return out;
  out.partitions.resize(static_cast<std::size_t>(internal->partition_count()));
  const auto place = [&](exported_record record) {
    const auto partition = coordinator::partition_of(topic, record.key, internal->partition_count());
    out.partitions[static_cast<std::size_t>(partition.value())].push_back(std::move(record));
  };
  const auto place_all = [&place](coordinator::state_records records) {
    for (auto& record : records) place({std::move(record.key), std::move(record.value)});
  };
  if (topic == coordinator::state_topic::transactions) {
    for (const auto& [id, t] : from.state.transactions().all()) place_all(export_transaction(*t, from.image));
  } else if (topic == coordinator::state_topic::shares) {
    for (const auto& [group, entry] : from.state.groups()) place_all(export_share_state(group, from));
  } else {
    finding_tally tally;
    for (const auto& [group, entry] : from.state.groups()) {
      findings found;
      const bool is_share_group = coordinator::stored_as<coordinator::stored_share_group>(entry.get()) != nullptr;
      place_all(is_share_group ? coordinator::records_of(topic, from, group) : export_group(group, from, found));
      tally.add(group, found);
    }
    for (auto& record : export_pending_offsets(from.state)) place(std::move(record));
    out.found = tally.summary();
  }
  return out;
}

result<offset> write_state_batches(std::span<const exported_record> records, leader_epoch epoch, timestamp_ms now,
                                   const std::function<result<void>(bytes_view)>& write) {
  constexpr std::size_t batch_target_bytes = 64 << 10;
  protocol::batch_builder builder;
  protocol::batch_options options;
  options.leader_epoch = epoch;
  for (auto at = records.begin(); at != records.end();) {
    options.producer_id = at->producer;
    options.producer_epoch = at->epoch;
    options.is_transactional = at->producer != producer_id{};
    options.base_sequence = options.is_transactional ? 0 : -1;
    builder.reset(options);
    for (; at != records.end() && at->producer == options.producer_id; ++at) {
      if (!builder.empty() && builder.uncompressed_size_bytes() + at->value.size() > batch_target_bytes) break;
      builder.add({now, at->key, at->value, {}});
    }
    const auto batch = builder.finish().value();
    if (auto written = write(batch.bytes()); !written) return written.error();
    options.base_offset = batch.next_offset();
  }
  return options.base_offset;
}

}  // namespace jackdaw::migration
