// The resources that a request names, for the check of its sender's rights. Message descriptions mark such fields, and
// the generator makes functions from them that check the names, take refused rows out of a request, and answer these
// (docs/development/formats/messages.md).
#pragma once

#include <cstdint>
#include <string_view>
#include <utility>
#include <vector>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/protocol/error_codes.hpp"

namespace jackdaw::protocol {

enum class named : std::uint8_t {
  topic,
  group,
  transactional_id,
  config_resource,  // its type is in a field beside it
};

struct resource_name {
  named what = named::topic;
  std::string_view name;  // empty where only the id is given
  jackdaw::uuid id{};     // zero where only the name is given
  std::int8_t type = 0;   // of a config_resource
};

class name_check {
 public:
  virtual error_code why_not(const resource_name& resource) = 0;  // none: it may be used

 protected:
  ~name_check() = default;
};

// Rows that were taken out of a request, in requests of the same kind: one for each reason.
template <class Request>
struct struck_rows {
  std::vector<std::pair<error_code, Request>> all;

  Request& of(error_code why) {
    for (auto& [code, rows] : all) {
      if (code == why) return rows;
    }
    return all.emplace_back(why, Request{}).second;
  }
};

}  // namespace jackdaw::protocol
