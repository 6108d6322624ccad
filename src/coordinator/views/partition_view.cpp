#include "jackdaw/coordinator/views/partition_view.hpp"

#include <array>
#include <functional>
#include <iterator>
#include <span>
#include <utility>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/base/endian.hpp"
#include "jackdaw/protocol/coordinator_partition.hpp"
#include "record_parts.hpp"

namespace jackdaw::coordinator {
namespace {

// The order in which Kafka writes tombstones for a group: a reader never has a part without the whole.
constexpr std::array offsets_kinds{
    record_kind::offset_commit,          record_kind::classic_group,   record_kind::consumer_member_current,
    record_kind::consumer_member_target, record_kind::consumer_target, record_kind::consumer_member,
    record_kind::consumer_pattern,       record_kind::consumer_group,  record_kind::share_member_current,
    record_kind::share_member_target,    record_kind::share_target,    record_kind::share_partitions,
    record_kind::share_member,           record_kind::share_group,     record_kind::streams_member_current,
    record_kind::streams_member_target,  record_kind::streams_target,  record_kind::streams_member,
    record_kind::streams_topology,       record_kind::streams_group,
};
// The other topics have one kind of records.
constexpr std::array other_kinds{record_kind{0}};

std::span<const record_kind> kinds_of(state_topic topic) noexcept {
  if (topic == state_topic::offsets) return offsets_kinds;
  return other_kinds;
}

std::int16_t kind_of(std::string_view key) noexcept {
  return key.size() < 2 ? std::int16_t{-1} : load_be<std::int16_t>(as_bytes(key).data());
}

// All keys begin with the kind and the name of the group, or the transactional id.
std::string beginning_of_keys(record_kind kind, const std::string& name) {
  protocol::group_metadata_key key;
  key.group = name;
  return std::string(as_text(key_of(kind, key)));
}

std::string name_in(std::string_view key) {
  protocol::reader in(as_bytes(key));
  in.fixed<std::int16_t>();
  return std::string(in.string(false));
}

// ---- numbers of a value that count or date the record itself, by their places: they make no new value

struct value_part {
  std::size_t at;
  std::size_t size;
};
// In a ShareSnapshotValue, behind its version: the count of records, and the times of the first record and of this one.
constexpr value_part snapshot_epoch{2, 4};
constexpr value_part snapshot_created{22, 8};
constexpr value_part snapshot_written{30, 8};
constexpr std::size_t snapshot_bytes_min = 38;
// A ConsumerGroupRegularExpressionValue ends with the version of the topics, a time and an empty list of tags.
constexpr std::size_t pattern_bytes_min = 2 + 1 + 8 + 8 + 1;
constexpr value_part pattern_version(std::size_t size) noexcept { return {size - 17, 8}; }
constexpr value_part pattern_written(std::size_t size) noexcept { return {size - 9, 8}; }

std::vector<value_part> own_numbers(state_topic topic, std::string_view key, std::size_t size) {
  if (topic == state_topic::shares && size >= snapshot_bytes_min)
    return {snapshot_epoch, snapshot_created, snapshot_written};
  const bool is_pattern =
      topic == state_topic::offsets && kind_of(key) == static_cast<std::int16_t>(record_kind::consumer_pattern);
  if (is_pattern && size >= pattern_bytes_min) return {pattern_version(size), pattern_written(size)};
  return {};
}

std::uint64_t fingerprint_of(bytes_view value, const std::vector<value_part>& left_out) {
  std::uint64_t sum = value.size();
  std::size_t at = 0;
  const auto add = [&](std::size_t end) {
    sum = sum * 0x9e3779b97f4a7c15ULL + std::hash<std::string_view>{}(as_text(value.subspan(at, end - at)));
  };
  for (const auto& p : left_out) {
    add(p.at);
    at = p.at + p.size;
  }
  add(value.size());
  return sum;
}

}  // namespace

partition_view::known partition_view::summarize(std::string_view key, bytes_view value) const {
  known k;
  k.fingerprint = fingerprint_of(value, own_numbers(topic_, key, value.size()));
  if (topic_ == state_topic::shares && value.size() >= snapshot_bytes_min) {
    k.snapshot_epoch = load_be<std::int32_t>(value.data() + snapshot_epoch.at);
    k.created_at = load_be<std::int64_t>(value.data() + snapshot_created.at);
  }
  return k;
}

void partition_view::holds(bytes_view key, const std::optional<bytes_view>& value) {
  const auto text = as_text(key);
  const auto found = known_.find(text);
  if (!value) {
    if (found != known_.end()) known_.erase(found);
  } else if (found != known_.end()) {
    found->second = summarize(text, *value);
  } else {
    known_.emplace(text, summarize(text, *value));
  }
}

void partition_view::complete(std::vector<std::byte>& value, std::string_view key, const state_source& from,
                              timestamp_ms now, std::int32_t number) const {
  if (topic_ == state_topic::shares) {
    JD_ASSERT(value.size() >= snapshot_bytes_min, value.size());
    const auto before = known_.find(key);
    const bool is_first = before == known_.end();
    store_be(value.data() + snapshot_epoch.at, (is_first ? 0 : before->second.snapshot_epoch + 1) + number);
    store_be(value.data() + snapshot_created.at, is_first ? now.value : before->second.created_at);
    store_be(value.data() + snapshot_written.at, now.value);
  } else if (kind_of(key) == static_cast<std::int16_t>(record_kind::consumer_pattern) &&
             topic_ == state_topic::offsets) {
    store_be(value.data() + pattern_version(value.size()).at, from.image.position().index.value());
    store_be(value.data() + pattern_written(value.size()).at, now.value);
  }
}

// A share group's progress is spread over all partitions.
bool partition_view::may_have(const std::string& name) const {
  return topic_ == state_topic::shares || protocol::coordinator_partition(name, partitions_) == partition_;
}

void partition_view::add_missing(const state_source& from, const std::string& name, timestamp_ms now,
                                 std::vector<state_change>& out) const {
  auto wanted = may_have(name) ? records_of(topic_, from, name) : state_records{};
  if (topic_ == state_topic::shares)
    std::erase_if(wanted, [this](const auto& r) { return partition_of(topic_, r.key, partitions_) != partition_; });
  std::set<std::string_view> kept;
  for (const auto& r : wanted) kept.insert(as_text(r.key));
  for (const auto kind : kinds_of(topic_)) {
    const auto beginning = beginning_of_keys(kind, name);
    for (auto at = known_.lower_bound(beginning); at != known_.end() && at->first.starts_with(beginning); ++at) {
      if (kept.contains(at->first)) continue;
      const auto key = as_bytes(at->first);
      out.push_back({{key.begin(), key.end()}, std::nullopt});
    }
  }
  for (auto& r : wanted) {
    const auto key = as_text(r.key);
    const auto before = known_.find(key);
    if (before != known_.end() && before->second.fingerprint == summarize(key, r.value).fingerprint) continue;
    std::int32_t number = 0;
    for (auto& earlier : before == known_.end() ? std::exchange(r.beginning, {}) : decltype(r.beginning){}) {
      complete(earlier, key, from, now, number++);
      out.push_back({r.key, std::move(earlier)});
    }
    complete(r.value, key, from, now, number);
    out.push_back({std::move(r.key), std::move(r.value)});
  }
}

std::vector<state_change> partition_view::missing(const state_source& from, const std::set<std::string>& names,
                                                  timestamp_ms now) const {
  std::vector<state_change> out;
  for (const auto& name : names) add_missing(from, name, now, out);
  return out;
}

std::vector<state_change> partition_view::missing(const state_source& from, timestamp_ms now) const {
  std::set<std::string> names;
  for (const auto& [key, k] : known_) names.insert(name_in(key));
  if (topic_ == state_topic::transactions) {
    for (const auto& [id, t] : from.state.transactions().all()) {
      if (may_have(id)) names.insert(id);
    }
  } else {
    for (const auto& [name, entry] : from.state.groups()) {
      if (may_have(name)) names.insert(name);
    }
  }
  return missing(from, names, now);
}

}  // namespace jackdaw::coordinator
