// What the records of the internal topics are put together from.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "jackdaw/coordinator/views/record_format.hpp"
#include "jackdaw/coordinator/views/state_records.hpp"
#include "jackdaw/protocol/messages/consumer_group_member_metadata_key.hpp"
#include "jackdaw/protocol/messages/group_metadata_key.hpp"
#include "jackdaw/protocol/wire.hpp"

namespace jackdaw::coordinator {

// Most kinds are about a group, or one of its members, and have the same keys.
template <class Message>
void add_record(state_records& out, record_kind kind, const std::string& group, const Message& value,
                std::int16_t version = 0) {
  protocol::group_metadata_key key;
  key.group = group;
  out.push_back({key_of(kind, key), value_of(value, version)});
}
template <class Message>
void add_record(state_records& out, record_kind kind, const std::string& group, const std::string& member,
                const Message& value) {
  protocol::consumer_group_member_metadata_key key;
  key.group_id = group;
  key.member_id = member;
  out.push_back({key_of(kind, key), value_of(value)});
}

inline std::optional<std::string_view> view_of(const std::optional<std::string>& text) {
  return text ? std::optional<std::string_view>(*text) : std::nullopt;
}

inline std::vector<std::string_view> views_of(const std::vector<std::string>& texts) {
  return {texts.begin(), texts.end()};
}

void add_consumer_group(state_records& out, const std::string& group, const stored_kind& kind,
                        const metadata::image& image);
void add_share_group(state_records& out, const std::string& group, const stored_kind& kind,
                     const metadata::image& image);
void add_streams_group(state_records& out, const std::string& group, const stored_kind& kind);
void add_share_state(state_records& out, const std::string& group, const stored_kind& kind);
void add_transaction(state_records& out, const stored_transaction& t, const metadata::image& image);

}  // namespace jackdaw::coordinator
