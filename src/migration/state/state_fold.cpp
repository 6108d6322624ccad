#include "state_fold.hpp"

#include <algorithm>

#include "share_state.hpp"

namespace jackdaw::migration {

void state_fold::set_key_type(std::int16_t type) { store_be(std::as_writable_bytes(std::span(key_)).data(), type); }

result<void> state_fold::apply(const protocol::batch_view& batch, const protocol::record_view& record) {
  if (batch.is_control()) return apply_marker(batch.producer_id(), record);
  if (!record.key || record.key->size() < state_prefix_bytes ||
      (record.value && record.value->size() < state_prefix_bytes))
    return fail(errc::corrupt, "Corrupt Kafka log: a coordinator record has no type or version");
  key_.assign(as_text(*record.key));
  const auto type = load_be<std::int16_t>(record.key->data());
  // Types 0 and 1 are the same key.
  const bool is_offset = topic_ == coordinator::state_topic::offsets && (type == 0 || type == 1);
  if (is_offset) set_key_type(1);
  if (topic_ == coordinator::state_topic::shares && merge_share_record(type, record)) return {};
  if (!record.value) {
    committed_.erase(key_);
    for (auto& [producer, entries] : pending_) entries.erase(key_);
    return {};
  }
  auto& stored = (is_offset && batch.is_transactional() ? pending_[batch.producer_id()] : committed_)[key_];
  stored.value.assign(record.value->begin(), record.value->end());
  stored.at = record.offset;
  stored.timestamp = record.timestamp;
  stored.epoch = batch.producer_epoch();
  return {};
}

// True if the record is an update that is now part of its snapshot. An unreadable update stays as a record of its own,
// and so blocks the import, unless a later snapshot replaces it.
bool state_fold::merge_share_record(std::int16_t type, const protocol::record_view& record) {
  if (type == share_snapshot_type) {
    set_key_type(share_update_type);
    committed_.erase(key_);
  } else if (type == share_update_type && record.value) {
    set_key_type(share_snapshot_type);
    const auto snapshot = committed_.find(key_);
    auto merged =
        apply_share_update(snapshot == committed_.end() ? bytes_view{} : snapshot->second.value, *record.value);
    if (merged) {
      committed_[key_] = {std::move(*merged), record.offset, record.timestamp, {}};
      return true;
    }
  }
  set_key_type(type);
  return false;
}

// Of two commits, the later record wins, regardless of the position of the marker.
result<void> state_fold::apply_marker(producer_id producer, const protocol::record_view& record) {
  const auto key = protocol::parse_control_key(record);
  if (!key) return key.error();
  const auto type = static_cast<protocol::control_type>(key->type);
  if (type != protocol::control_type::commit && type != protocol::control_type::abort) return {};
  auto completed = pending_.extract(producer);
  if (!completed || type == protocol::control_type::abort) return {};
  for (auto& [offset_key, pending] : completed.mapped()) {
    auto& stored = committed_[offset_key];
    if (stored.value.empty() || stored.at < pending.at) stored = std::move(pending);
  }
  return {};
}

std::vector<folded_record> state_fold::records() const {
  std::vector<std::pair<offset, folded_record>> ordered;
  ordered.reserve(committed_.size());
  for (const auto& [key, e] : committed_)
    ordered.emplace_back(e.at, folded_record{as_bytes(key), e.value, e.timestamp, {}, {}});
  for (const auto& [producer, entries] : pending_) {
    for (const auto& [key, e] : entries) {
      const auto stored = committed_.find(key);
      if (stored != committed_.end() && stored->second.at > e.at) continue;  // it can never take effect
      ordered.emplace_back(e.at, folded_record{as_bytes(key), e.value, e.timestamp, producer, e.epoch});
    }
  }
  std::sort(ordered.begin(), ordered.end(), [](const auto& a, const auto& b) { return a.first < b.first; });
  std::vector<folded_record> out;
  out.reserve(ordered.size());
  for (const auto& [at, record] : ordered) out.push_back(record);
  return out;
}

}  // namespace jackdaw::migration
