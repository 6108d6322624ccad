// What a link does not or cannot copy. Plans, status output and switchovers all show the same list.
#pragma once

#include <compare>
#include <cstdint>
#include <string>

namespace jackdaw::link {

// The numbers are sent in responses.
enum class omission_kind : std::int8_t {
  source = 0,  // the source as a whole, such as an unreachable broker
  topic = 1,
  records = 2,  // of the named topic
  config = 3,   // of the named topic
  group = 4,
  acl = 5,
  quota = 6,
  schema = 7,
  unchecked = 8,    // a comparison that was not made, so it is unknown whether anything is missing
  source_only = 9,  // records that the named topic lacks after its promotion or failover
};

struct omission {
  omission_kind kind = omission_kind::source;
  std::string name;    // of the topic, group, resource or subject; empty if it concerns all of this kind
  std::string reason;  // with the fix, if there is one
  auto operator<=>(const omission&) const = default;
};

}  // namespace jackdaw::link
