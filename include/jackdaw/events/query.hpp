// Selecting events, filtering them by a caller's permissions, and merging the results of several brokers.
#pragma once

#include <functional>
#include <optional>

#include "jackdaw/events/event.hpp"

namespace jackdaw::events {

struct query {
  timestamp_ms since{0};
  std::optional<std::string> topic{};
  std::optional<std::string> group{};
  std::int32_t limit = 1000;  // the newest events are returned

  // A summary over many topics matches every topic, because it may include that one.
  bool matches(const event& e) const noexcept;
};

enum class resource_kind : std::uint8_t { cluster, topic, group };
using authorizer = std::function<bool(permission, resource_kind, std::string_view name)>;

// The event as the caller may see it, if at all. Fields that identify clients need DESCRIBE on the cluster.
std::optional<event> visible_part(const event& e, const authorizer& is_authorized);

// Sorts by time, removes copies of replicated events, and keeps the newest `limit` events.
void merge(event_list& list, std::size_t limit);

}  // namespace jackdaw::events
