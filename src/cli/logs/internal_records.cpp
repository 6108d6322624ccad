#include "internal_records.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "jackdaw/protocol/json_printer.hpp"
#include "jackdaw/protocol/messages/consumer_group_current_member_assignment_value.hpp"
#include "jackdaw/protocol/messages/consumer_group_member_metadata_value.hpp"
#include "jackdaw/protocol/messages/consumer_group_metadata_value.hpp"
#include "jackdaw/protocol/messages/consumer_group_regular_expression_value.hpp"
#include "jackdaw/protocol/messages/consumer_group_target_assignment_member_value.hpp"
#include "jackdaw/protocol/messages/consumer_group_target_assignment_metadata_value.hpp"
#include "jackdaw/protocol/messages/group_metadata_key.hpp"
#include "jackdaw/protocol/messages/group_metadata_value.hpp"
#include "jackdaw/protocol/messages/offset_commit_key.hpp"
#include "jackdaw/protocol/messages/offset_commit_value.hpp"
#include "jackdaw/protocol/messages/share_group_current_member_assignment_value.hpp"
#include "jackdaw/protocol/messages/share_group_member_metadata_value.hpp"
#include "jackdaw/protocol/messages/share_group_metadata_value.hpp"
#include "jackdaw/protocol/messages/share_group_state_partition_metadata_value.hpp"
#include "jackdaw/protocol/messages/share_snapshot_key.hpp"
#include "jackdaw/protocol/messages/share_snapshot_value.hpp"
#include "jackdaw/protocol/messages/streams_group_current_member_assignment_value.hpp"
#include "jackdaw/protocol/messages/streams_group_member_metadata_value.hpp"
#include "jackdaw/protocol/messages/streams_group_metadata_value.hpp"
#include "jackdaw/protocol/messages/streams_group_target_assignment_member_value.hpp"
#include "jackdaw/protocol/messages/streams_group_topology_value.hpp"
#include "jackdaw/protocol/messages/transaction_log_key.hpp"
#include "jackdaw/protocol/messages/transaction_log_value.hpp"

namespace jackdaw::cli {
namespace internal_layouts {
namespace {

// Nothing: the bytes are no such message.
using printed = std::optional<std::string>;

template <class Message>
printed message(protocol::reader& in, std::int16_t version) {
  if (version < Message::version_min || version > Message::version_max) return std::nullopt;
  Message decoded;
  decoded.decode(in, version);
  return in.ok() ? printed(protocol::to_json(decoded, version)) : std::nullopt;
}

// The keys of newer groups are only texts, one after the other.
printed texts(protocol::reader& in, std::initializer_list<std::string_view> names) {
  protocol::json_printer json;
  json.begin_object();
  for (const auto name : names) {
    json.key(name);
    json.value(in.string(false));
  }
  json.end_object();
  return in.ok() ? printed(json.text()) : std::nullopt;
}

printed group_key(protocol::reader& in, std::int16_t) { return texts(in, {"groupId"}); }
printed member_key(protocol::reader& in, std::int16_t) { return texts(in, {"groupId", "memberId"}); }
printed pattern_key(protocol::reader& in, std::int16_t) { return texts(in, {"groupId", "regularExpression"}); }

struct layout {
  internal_log of;
  std::int16_t type;  // Kafka's number
  printed (*key)(protocol::reader&, std::int16_t);
  printed (*value)(protocol::reader&, std::int16_t);
};

// Share and streams groups have some values in common with consumer groups.
constexpr layout all[] = {
    {internal_log::offsets, 0, message<protocol::offset_commit_key>, message<protocol::offset_commit_value>},
    {internal_log::offsets, 1, message<protocol::offset_commit_key>, message<protocol::offset_commit_value>},
    {internal_log::offsets, 2, message<protocol::group_metadata_key>, message<protocol::group_metadata_value>},
    {internal_log::offsets, 3, group_key, message<protocol::consumer_group_metadata_value>},
    {internal_log::offsets, 5, member_key, message<protocol::consumer_group_member_metadata_value>},
    {internal_log::offsets, 6, group_key, message<protocol::consumer_group_target_assignment_metadata_value>},
    {internal_log::offsets, 7, member_key, message<protocol::consumer_group_target_assignment_member_value>},
    {internal_log::offsets, 8, member_key, message<protocol::consumer_group_current_member_assignment_value>},
    {internal_log::offsets, 10, member_key, message<protocol::share_group_member_metadata_value>},
    {internal_log::offsets, 11, group_key, message<protocol::share_group_metadata_value>},
    {internal_log::offsets, 12, group_key, message<protocol::consumer_group_target_assignment_metadata_value>},
    {internal_log::offsets, 13, member_key, message<protocol::consumer_group_target_assignment_member_value>},
    {internal_log::offsets, 14, member_key, message<protocol::share_group_current_member_assignment_value>},
    {internal_log::offsets, 15, group_key, message<protocol::share_group_state_partition_metadata_value>},
    {internal_log::offsets, 16, pattern_key, message<protocol::consumer_group_regular_expression_value>},
    {internal_log::offsets, 17, group_key, message<protocol::streams_group_metadata_value>},
    {internal_log::offsets, 19, member_key, message<protocol::streams_group_member_metadata_value>},
    {internal_log::offsets, 20, group_key, message<protocol::consumer_group_target_assignment_metadata_value>},
    {internal_log::offsets, 21, member_key, message<protocol::streams_group_target_assignment_member_value>},
    {internal_log::offsets, 22, member_key, message<protocol::streams_group_current_member_assignment_value>},
    {internal_log::offsets, 23, group_key, message<protocol::streams_group_topology_value>},
    {internal_log::transactions, 0, message<protocol::transaction_log_key>, message<protocol::transaction_log_value>},
    {internal_log::share_states, 0, message<protocol::share_snapshot_key>, message<protocol::share_snapshot_value>},
};

}  // namespace
}  // namespace internal_layouts

result<internal_record_text> decode_internal_record(internal_log of, bytes_view key, std::optional<bytes_view> value) {
  protocol::reader key_in(key);
  const auto type = key_in.fixed<std::int16_t>();
  const auto* layout =
      std::ranges::find_if(internal_layouts::all, [&](const auto& l) { return l.of == of && l.type == type; });
  if (layout == std::end(internal_layouts::all))
    return fail(errc::unsupported, fmt::format("Unknown record type {}", type));
  const auto key_json = layout->key(key_in, 0);
  if (!key_json) return fail(errc::corrupt, "Unreadable key");
  internal_record_text out{fmt::format(R"({{"type":"{}","data":{}}})", type, *key_json), "<DELETE>"};
  if (!value) return out;
  protocol::reader value_in(*value);
  const auto version = value_in.fixed<std::int16_t>();
  const auto value_json = layout->value(value_in, version);
  if (!value_json) return fail(errc::corrupt, fmt::format("Unreadable value of version {}", version));
  out.value = fmt::format(R"({{"version":"{}","data":{}}})", version, *value_json);
  return out;
}

}  // namespace jackdaw::cli
