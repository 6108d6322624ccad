// An event as a reader receives it. A newer node can send types that this release does not know.
#pragma once

#include "jackdaw/base/bytes.hpp"
#include "jackdaw/base/result.hpp"
#include "jackdaw/events/event.hpp"

namespace jackdaw::events {

struct named_event {
  std::string type;
  timestamp_ms time;
  event_id id;
  std::vector<field> fields;
};

// Null for the types of later releases.
const type_info* find_type(std::string_view name) noexcept;
bool is_warning(const named_event& e) noexcept;
// The phrase of a known type. Otherwise "Disk replaced" for disk_replaced.
std::string phrase_of(const named_event& e);

// A value as to_string() writes it.
std::string format_value(const field& f);
// " (topic=orders principal=User:alice)", or an empty string without fields.
std::string format_fields(const std::vector<field>& fields);
std::string to_string(const named_event& e);

result<std::vector<named_event>> decode_named_events(bytes_view bytes);
// As merge() in query.hpp.
void merge(std::vector<named_event>& list, std::size_t limit);

}  // namespace jackdaw::events
