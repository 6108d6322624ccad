// Chooses the partition of every record that the CLI or the console writes.
//
// Clients disagree on the hash of a key. With the wrong one, a record is out of order with the other records of its
// key, and a tombstone deletes nothing.
#pragma once

#include <set>

#include "jackdaw/admin/record_memory.hpp"
#include "jackdaw/admin/requests.hpp"
#include "jackdaw/base/bytes.hpp"

namespace jackdaw::admin {

// The defaults of the Java client, librdkafka and Sarama. Tokens store these numbers.
enum class key_hash : std::uint8_t { murmur2, crc32, fnv1a, last = fnv1a };

struct partitioner {
  std::int32_t partition_count = 1;
  key_hash hash = key_hash::murmur2;

  bool has(std::optional<partition_id> partition) const noexcept;
  // `original` if the topic has that partition. Otherwise by the key's hash, or by `position` for a null key.
  partition_id choose(std::optional<partition_id> original, std::optional<bytes_view> key,
                      std::uint64_t position = 0) const noexcept;
};

struct key_hash_check {
  key_hash hash = key_hash::murmur2;
  std::optional<std::string> warning{};  // why a record may miss the partition that has its key
  bool has_other_placement = false;      // sampled keys are in other partitions than the hash selects
};

using sampled_keys = std::set<std::pair<std::string, partition_id>>;
// The hash that explains where the keys are, or else murmur2.
key_hash_check infer_key_hash(const std::string& topic, std::int32_t partition_count, const sampled_keys& keys);
// Infers the hash from a sample of the topic. If that cannot be read, the result is murmur2 with a warning, because
// writing does not require READ.
key_hash_check check_key_hash(net::client& client, const std::string& topic, record_memory& memory);

}  // namespace jackdaw::admin
