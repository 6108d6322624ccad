// How a call of the schema registry gets its response through one broker. The broker may not know the newest schemas: a
// lookup is then repeated at the active controller. The registry listener and the console use this class.
//
// Only the broker retries after a controller change. A new call would get a new arrival time, and so pass the fence for
// outdated requests although its client may have timed out and made later changes.
#pragma once

#include <cstdint>

#include "jackdaw/base/bytes.hpp"
#include "jackdaw/protocol/messages/call_schema_registry.hpp"

namespace jackdaw::protocol {

// A client that registers a schema twice gets the same ID; one that deletes it twice would get a 404.
inline bool is_idempotent(const call_schema_registry_request& call) noexcept { return call.method != "DELETE"; }

class registry_inquiry {
 public:
  // What to ask next. `Call` has method, segments, query and body, as registry::rest_call has; its texts stay there.
  template <class Call>
  call_schema_registry_request message_of(const Call& asked) const {
    call_schema_registry_request m;
    m.method = asked.method;
    m.segments.assign(asked.segments.begin(), asked.segments.end());
    for (const auto& [name, value] : asked.query) {
      auto& p = m.query.emplace_back();
      p.name = name;
      p.value = value;
    }
    m.body = as_bytes(asked.body);
    m.is_for_newest = is_for_newest_;
    return m;
  }

  enum class step : std::uint8_t {
    tell,       // the caller gets this answer
    ask_again,  // the same broker
    give_up,    // no controller answered; the call may have been executed, or may still be
  };
  step after(const call_schema_registry_response& given) noexcept {
    constexpr int not_found = 404;
    if (given.error_code != error_code::none) return step::give_up;
    // Another client may have registered the schema at another broker a moment ago.
    const bool may_be_behind = given.status == not_found && !given.is_newest && !is_for_newest_;
    if (may_be_behind) is_for_newest_ = true;
    return may_be_behind ? step::ask_again : step::tell;
  }
  // From now on the active controller answers, whatever is asked.
  bool is_for_newest() const noexcept { return is_for_newest_; }

 private:
  bool is_for_newest_ = false;
};

}  // namespace jackdaw::protocol
