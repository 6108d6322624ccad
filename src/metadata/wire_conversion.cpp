// `to_wire` and `from_wire` of each message are generated from metadata.proto, and call the overloads here for their
// fields. `to` is always a new, default value. An overload has to stand before the overloads that use it.
#include "wire_conversion.hpp"

#include <type_traits>
#include <utility>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/metadata/group_changes.hpp"
#include "jackdaw/metadata/link_records.hpp"
#include "jackdaw/metadata/registry_changes.hpp"
#include "metadata.pb.h"

namespace jackdaw::metadata {
namespace {

using google::protobuf::RepeatedField;
using google::protobuf::RepeatedPtrField;

// Only for decltype. It also accepts a class derived from a variant, such as `record`.
template <class... Kinds>
std::variant<Kinds...> variant_of(const std::variant<Kinds...>&);

#include "wire_declarations.inc"

// ---- numbers, bytes and optional values

template <class Value>
auto wire_number(Value value) {
  if constexpr (std::is_arithmetic_v<Value>) {
    return value;
  } else if constexpr (std::is_enum_v<Value>) {
    return std::to_underlying(value);
  } else if constexpr (std::is_same_v<Value, timestamp_ms>) {
    return value.value;
  } else {
    return value.value();
  }
}

// A number that is too large for the member is cut. Where that would do harm, wire_checks.cpp has refused it.
template <class Number, class Value>
  requires std::is_arithmetic_v<Number>
void from_wire(Number from, Value& to) {
  to = Value{static_cast<decltype(wire_number(to))>(from)};
}

void to_wire(const std::string& from, std::string& to) { to = from; }
void from_wire(const std::string& from, std::string& to) { to = from; }

void to_wire(const std::vector<std::byte>& from, std::string& to) {
  to.assign(reinterpret_cast<const char*>(from.data()), from.size());
}

void from_wire(const std::string& from, std::vector<std::byte>& to) {
  const auto* first = reinterpret_cast<const std::byte*>(from.data());
  to.assign(first, first + from.size());
}

template <class Value>
Value& emplace_value(std::optional<Value>& to) {
  return to.emplace();
}

template <class Value>
Value& emplace_value(std::shared_ptr<const Value>& to) {
  auto made = std::make_shared<Value>();
  Value& value = *made;
  to = std::move(made);
  return value;
}

// ---- lists and maps

template <class Range, class Number>
void to_wire(const Range& from, RepeatedField<Number>& to) {
  to.Reserve(static_cast<int>(from.size()));
  for (const auto& value : from) to.Add(Number{wire_number(value)});
}

template <class Number, class Value>
void from_wire(const RepeatedField<Number>& from, std::vector<Value>& to) {
  to.reserve(static_cast<std::size_t>(from.size()));
  for (const Number number : from) from_wire(number, to.emplace_back());
}

template <class Range, class Row>
void to_wire(const Range& from, RepeatedPtrField<Row>& to) {
  for (const auto& value : from) to_wire(value, *to.Add());
}

template <class Row, class Value>
void from_wire(const RepeatedPtrField<Row>& from, std::vector<Value>& to) {
  to.reserve(static_cast<std::size_t>(from.size()));
  for (const Row& row : from) from_wire(row, to.emplace_back());
}

// Of rows with the same key the last one counts.
template <class Row, class Key, class Value, class Order>
void from_wire(const RepeatedPtrField<Row>& from, std::map<Key, Value, Order>& to) {
  for (const Row& row : from) {
    std::pair<Key, Value> entry;
    from_wire(row, entry);
    to.insert_or_assign(std::move(entry.first), std::move(entry.second));
  }
}

// ---- types that have another shape on the wire
// Their structs are taken apart by structured bindings, so that a new member doesn't compile until it is converted.

void from_wire(const RepeatedField<std::int32_t>& from, broker_list& to) {
  std::vector<broker_id> ids;
  from_wire(from, ids);
  to = broker_list(ids);
}

void to_wire(const replica_directories& from, RepeatedPtrField<wire::Partition::Directory>& to) {
  to_wire(from.all(), to);
}

void from_wire(const RepeatedPtrField<wire::Partition::Directory>& from, replica_directories& to) {
  for (const auto& row : from) {
    replica_directories::entry entry;
    from_wire(row, entry);
    to.set(entry.broker, entry.directory);
  }
}

void to_wire(const text_pairs& from, RepeatedPtrField<std::string>& to) {
  for (const auto& [key, value] : from) {
    *to.Add() = key;
    *to.Add() = value;
  }
}

// A last key without a value is dropped.
void from_wire(const RepeatedPtrField<std::string>& from, text_pairs& to) {
  for (int i = 0; i + 1 < from.size(); i += 2) to.emplace_back(from[i], from[i + 1]);
}

// Partitions are ascending, so those of a topic follow each other.
void to_wire(const std::vector<transaction_partition>& from, RepeatedPtrField<wire::TransactionStored::Topic>& to) {
  wire::TransactionStored::Topic* row = nullptr;
  for (const auto& [topic, topic_id, partition] : from) {
    if (row == nullptr || row->name() != topic || uuid{row->id().high(), row->id().low()} != topic_id) {
      row = to.Add();
      row->set_name(topic);
      to_wire(topic_id, *row->mutable_id());
    }
    row->add_partitions(partition.value());
  }
}

void from_wire(const RepeatedPtrField<wire::TransactionStored::Topic>& from, std::vector<transaction_partition>& to) {
  for (const auto& row : from) {
    const uuid topic_id{row.id().high(), row.id().low()};
    for (const std::int32_t partition : row.partitions()) to.push_back({row.name(), topic_id, partition_id{partition}});
  }
}

void to_wire(const std::vector<share_batch>& from, RepeatedField<std::int64_t>& to) {
  std::int64_t end = 0;
  for (const auto& [first, last, state, delivery_count] : from) {
    to.Add(first.value() - end);
    end = last.value() + 1;
    to.Add(end - first.value());
    to.Add(wire_number(state));
    to.Add(delivery_count);
  }
}

// wire_checks.cpp has seen to it that there are four numbers for each batch, and that no sum overflows.
void from_wire(const RepeatedField<std::int64_t>& from, std::vector<share_batch>& to) {
  to.reserve(static_cast<std::size_t>(from.size() / 4));
  std::int64_t end = 0;
  for (int i = 0; i + 3 < from.size(); i += 4) {
    const std::int64_t first = end + from[i];
    end = first + from[i + 1];
    to.push_back({offset{first}, offset{end - 1}, static_cast<share_record_state>(from[i + 2]),
                  static_cast<std::int16_t>(from[i + 3])});
  }
}

void to_wire(const group_changed& from, wire::GroupChanged& to) {
  const auto& [change] = from;
  JD_ASSERT(change != nullptr);
  to_wire(*change, to);
}

void from_wire(const wire::GroupChanged& from, group_changed& to) { from_wire(from, emplace_value(to.change)); }

void to_wire(const registry_changed& from, wire::RegistryChange& to) {
  const auto& [change] = from;
  JD_ASSERT(change != nullptr);
  to_wire(*change, to);
}

void from_wire(const wire::RegistryChange& from, registry_changed& to) { from_wire(from, emplace_value(to.change)); }

// ---- fields that metadata.proto marks "by hand"

void rest_to_wire(const acl_changed& from, wire::AclChanged& to) { to.set_is_removed(!from.is_there); }
void rest_from_wire(const wire::AclChanged& from, acl_changed& to) { to.is_there = !from.is_removed(); }

void rest_to_wire(const offsets_pending& from, wire::OffsetsPending& to) {
  to.mutable_offsets()->set_group(from.group);
  to_wire(from.offsets, *to.mutable_offsets()->mutable_partitions());
}

void rest_from_wire(const wire::OffsetsPending& from, offsets_pending& to) {
  to.group = from.offsets().group();
  from_wire(from.offsets().partitions(), to.offsets);
}

void rest_to_wire(const streams_member& from, wire::StreamsGroupChange::Member& to) {
  if (!from.endpoint) return;
  const auto& [host, port] = *from.endpoint;
  to.set_endpoint_host(host);
  to.set_endpoint_port(port);
}

void rest_from_wire(const wire::StreamsGroupChange::Member& from, streams_member& to) {
  if (!from.has_endpoint_host()) return;
  to.endpoint = streams_endpoint{from.endpoint_host(), static_cast<std::uint16_t>(from.endpoint_port())};
}

#include "wire_definitions.inc"

}  // namespace

void record_to_wire(const record& from, wire::Record& to) { to_wire(from, to); }
void record_from_wire(const wire::Record& from, record& to) { from_wire(from, to); }

const char* name_of(const record& r) noexcept {
  return std::visit([](const auto& kind) { return kind_name(kind); }, r);
}

}  // namespace jackdaw::metadata
