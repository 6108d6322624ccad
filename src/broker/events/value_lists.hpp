// Comma-separated lists as the values of event fields.
#pragma once

#include <string>
#include <string_view>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/events/event.hpp"

namespace jackdaw::broker {

// Stops growing at the size where the event truncates the value anyway.
inline void append_to_list(std::string& list, std::string_view item) {
  if (list.size() > events::value_bytes_max) return;
  if (!list.empty()) list += ',';
  list += item;
}

// "0:120,1:98".
inline void append_offset(std::string& list, partition_id partition, offset at) {
  append_to_list(list, std::to_string(partition.value()) + ':' + std::to_string(at.value()));
}

}  // namespace jackdaw::broker
