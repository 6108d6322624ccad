#include "jackdaw/metadata/compact_records.hpp"

#include <utility>

namespace jackdaw::metadata {

void partitions_writer::add(const uuid& topic_id, partition_id p, const partition_state& state) {
  auto& [states, topics] = record_;
  const auto [index, is_new] = index_by_hash_.try_emplace(hash_state(state));
  if (is_new || states[index->second] != state) {
    index->second = states.size();
    states.push_back(state);
  }
  if (topics.empty() || topics.back().id != topic_id || p.value() < next_partition_) {
    topics.push_back({topic_id, {}});
    next_partition_ = 0;
  }
  auto& slots = topics.back().slots;
  if (p.value() > next_partition_) slots.push_back(next_partition_ - p.value());
  slots.push_back(static_cast<std::int32_t>(index->second));
  next_partition_ = p.value() + 1;
  ++count_;
}

// The state table can hold all 24,360 assignments of three replicas to 30 brokers.
bool partitions_writer::is_full() const noexcept {
  return count_ >= 250'000 || record_.states.size() >= 30'000 || record_.topics.size() >= 25'000;
}

partitions_stored partitions_writer::take() { return std::exchange(*this, {}).record_; }

std::vector<record> compact_records(std::vector<record> records) {
  std::vector<record> out;
  partitions_writer writer;
  for (auto& r : records) {
    if (const auto* changed = std::get_if<partition_changed>(&r)) {
      writer.add(changed->topic, changed->partition, changed->state);
    } else if (const auto* created = std::get_if<partition_created>(&r)) {
      writer.add(created->topic, created->partition, created->state);
    } else {
      const bool commutes = std::holds_alternative<topic_created>(r) || std::holds_alternative<config_changed>(r);
      if (!commutes && !writer.empty()) out.emplace_back(writer.take());
      out.push_back(std::move(r));
    }
  }
  if (!writer.empty()) out.emplace_back(writer.take());
  return out;
}

}  // namespace jackdaw::metadata
