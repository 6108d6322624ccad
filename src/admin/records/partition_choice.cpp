#include "jackdaw/admin/partition_choice.hpp"

#include <boost/crc.hpp>
#include <cmath>

#include "jackdaw/admin/authorized_operations.hpp"
#include "jackdaw/admin/record_encoder.hpp"
#include "jackdaw/protocol/murmur2.hpp"
#include "record_requests.hpp"

namespace jackdaw::admin {
namespace {

constexpr std::array<std::string_view, 3> key_hash_names{"murmur2", "CRC-32", "FNV-1a"};

std::uint32_t crc32_of_key(bytes_view key) noexcept {
  boost::crc_32_type crc;
  crc.process_bytes(key.data(), key.size());
  return crc.checksum();
}

// Sarama and librdkafka take the absolute value of the hash as a signed number.
std::uint32_t fnv1a_of_key(bytes_view key) noexcept {
  std::uint32_t hash = 2166136261U;
  for (const auto byte : key) hash = (hash ^ std::to_integer<std::uint32_t>(byte)) * 16777619U;
  return hash > INT32_MAX ? 0U - hash : hash;
}

// Returns false if the scan had to leave out keys.
bool add_sampled_keys(net::client& client, scan_request request, record_memory& memory, sampled_keys& keys) {
  request.start.is_read_committed = false;
  request.formats = {requested_format::hex, requested_format::hex, 4096};
  omissions omitted;
  const auto page = scan_records(client, request, memory, omitted);
  bool is_complete = omitted.empty() && page.skipped.empty() && (!page.has_more || !page.records.empty());
  for (const auto& record : page.records) {
    // librdkafka puts an empty key in a random partition.
    if (!record.key || record.key->size == 0) continue;
    is_complete &= !record.key->is_truncated;
    if (!record.key->is_truncated)
      keys.emplace(encode_header_value({record.key->text, input_format::hex}).value(), record.partition);
  }
  return is_complete;
}

// A denied Fetch would leave a warning and an audit record for each write of a write-only principal.
void require_read_permission(net::client& client, const std::string& name) {
  for (const auto& [topic, operations] : request_topic_operations(client, {name})) {
    if (std::ranges::count(operations, metadata::acl_operation::read) == 0)
      throw refused("topic '" + topic + "'", protocol::error_code::topic_authorization_failed);
  }
}

key_hash_check sample_key_hash(net::client& client, const std::string& name, record_memory& memory) {
  constexpr std::size_t newest_records = 100;
  constexpr std::size_t oldest_records = 20;
  constexpr std::int64_t earliest_local_offset = -4;    // of ListOffsets
  const auto& topic = load_record_topic(client, name);  // valid until the first scan
  const auto count = static_cast<std::int32_t>(topic.partitions.size());
  if (count == 1) return {};
  require_read_permission(client, name);
  // Old keys reveal that partitions were added. Partition 0 has always existed, and local records are cheap to read.
  const std::vector first{partition_id{0}};
  const auto start = list_record_offsets(client, topic, first, earliest_local_offset, false);
  sampled_keys keys;
  const bool is_complete = add_sampled_keys(client, {.topic = name, .limit = newest_records}, memory, keys);
  if (const auto at = start.front().at; at != no_offset) {
    const scan_start oldest{record_order::oldest_first, at.value()};
    add_sampled_keys(client, {.topic = name, .start = oldest, .partitions = first, .limit = oldest_records}, memory,
                     keys);
  }
  if (keys.empty() && !is_complete) throw failure(failure_kind::failed, "its records are unavailable or too large");
  auto check = infer_key_hash(name, count, keys);
  if (!check.warning && start.front().error != protocol::error_code::none) {
    check.warning = "Cannot check whether older keys of topic '" + name + "' are in other partitions: partition 0 " +
                    "returned " + std::string(name_of(start.front().error)) + '.';
  }
  return check;
}

}  // namespace

bool partitioner::has(std::optional<partition_id> partition) const noexcept {
  return partition && partition->value() < partition_count;
}

partition_id partitioner::choose(std::optional<partition_id> original, std::optional<bytes_view> key,
                                 std::uint64_t position) const noexcept {
  if (has(original)) return *original;
  if (key && hash == key_hash::murmur2) return protocol::partition_of_key(*key, partition_count);
  if (key) position = hash == key_hash::crc32 ? crc32_of_key(*key) : fnv1a_of_key(*key);
  return partition_id{static_cast<std::int32_t>(position % static_cast<std::uint64_t>(partition_count))};
}

key_hash_check infer_key_hash(const std::string& topic, std::int32_t partition_count, const sampled_keys& keys) {
  const auto misses_of = [&](key_hash hash) {
    return std::ranges::count_if(keys, [&](const auto& key) {
      return partitioner{partition_count, hash}.choose(std::nullopt, as_bytes(key.first)) != key.second;
    });
  };
  auto best = key_hash::murmur2;
  for (const auto hash : {key_hash::crc32, key_hash::fnv1a}) {
    // With a custom partitioner or a few manually placed keys, a hash can lead by chance. Later writes would confirm
    // it.
    constexpr double odds_min = 100;
    const auto misses = misses_of(hash);
    const auto odds = std::pow(partition_count, static_cast<double>(std::ssize(keys) - 2 * misses));
    if (misses < misses_of(best) && 4 * misses <= std::ssize(keys) && odds >= odds_min) best = hash;
  }
  if (misses_of(best) == 0) return {best};
  return {best,
          "Keys may be in other partitions: " + std::to_string(misses_of(best)) + " of " + std::to_string(keys.size()) +
              " sampled keys of topic '" + topic + "' do not follow the " +
              std::string(key_hash_names.at(static_cast<std::size_t>(best))) +
              " hash, which this write uses. Partitions were added, or producers use another partitioner. "
              "Search for the key, and specify its partition.",
          true};
}

key_hash_check check_key_hash(net::client& client, const std::string& topic, record_memory& memory) {
  // The caller's own reservations stay in use meanwhile.
  constexpr auto use = record_memory::copies;
  const auto held = memory.held(use);
  record_memory sampling([&](std::size_t bytes) { memory.hold(use, memory.held(use) + bytes); }, memory.capacity() / 2);
  auto check = attempt([&] { return sample_key_hash(client, topic, sampling); });
  memory.shrink(use, held);
  if (check) return std::move(*check);
  const bool is_denied = check.error().code == protocol::error_code::topic_authorization_failed;
  return {.warning = "Cannot check which partitions have the keys of topic '" + topic + "' (" +
                     std::string(is_denied ? "the check requires READ permission" : check.error().reason()) +
                     "). This write uses the Java client's murmur2 hash. If the topic's producers use another "
                     "partitioner, specify the partition."};
}

}  // namespace jackdaw::admin
