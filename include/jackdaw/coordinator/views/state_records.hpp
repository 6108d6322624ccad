// What Kafka's brokers write into their internal topics of groups, transactions and share groups, made from the
// replicated state, for tools that read these topics. Keys and values have Kafka's formats. Pure.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/base/bytes.hpp"
#include "jackdaw/coordinator/group_table.hpp"
#include "jackdaw/metadata/image.hpp"

namespace jackdaw::coordinator {

enum class state_topic : std::uint8_t { offsets, transactions, shares };
inline constexpr std::array<state_topic, 3> state_topics{state_topic::offsets, state_topic::transactions,
                                                         state_topic::shares};

// "__consumer_offsets", "__transaction_state", "__share_group_state".
std::string_view name_of(state_topic topic) noexcept;
std::optional<state_topic> find_state_topic(std::string_view name) noexcept;
// Whether the state has anything to write to this topic.
bool has_records(state_topic topic, const group_table& state) noexcept;

// What the records are made from: groups and transactions, and the topics as of the same moment.
struct state_source {
  const group_table& state;
  const metadata::image& image;
};

struct state_record {
  std::vector<std::byte> key;
  std::vector<std::byte> value;
  // Earlier values that Kafka writes for every key of this kind: written first if the log has no record of the key yet.
  std::vector<std::vector<std::byte>> beginning{};
};
using state_records = std::vector<state_record>;

// All records of one group or transactional id in the topic, in the order in which readers need it: a group before its
// members, members before their partitions, offsets last. None if the group or id doesn't exist. Numbers that count or
// date a record itself are left 0: partition_view fills them in.
state_records records_of(state_topic topic, const state_source& from, const std::string& name);
// The two parts of a group's records in __consumer_offsets.
state_records membership_records(const std::string& group, const group_entry& entry, const metadata::image& image);
state_record offset_record(const std::string& group, const offset_key& at, const stored_offset& o);

// The partition that a record belongs to, by its key.
partition_id partition_of(state_topic topic, bytes_view key, std::int32_t partitions);

}  // namespace jackdaw::coordinator
