// How a call of the schema registry gets its answer through one broker. The broker may not know the newest schemas, and
// another controller may have become the active one: for both the call is made again, and this class says when. The
// registry listener and the console use it.
#pragma once

#include <cstdint>
#include <string_view>

#include "jackdaw/base/bytes.hpp"
#include "jackdaw/protocol/messages/call_schema_registry.hpp"

namespace jackdaw::protocol {

class registry_inquiry {
 public:
  explicit registry_inquiry(std::string_view method) noexcept : is_repeatable_(method != "DELETE") {}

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
    ++times_asked_;
    if (given.error_code == error_code::none) {
      // Another client may have registered the schema at another broker a moment ago.
      const bool may_be_behind = given.status == not_found && !given.is_newest && !is_for_newest_;
      if (may_be_behind) is_for_newest_ = true;
      return may_be_behind ? step::ask_again : step::tell;
    }
    const bool is_worth_it = given.error_code == error_code::not_controller && times_asked_ < asked_at_most;
    return is_worth_it && is_repeatable_ ? step::ask_again : step::give_up;
  }
  // From now on the active controller answers, whatever is asked.
  bool is_for_newest() const noexcept { return is_for_newest_; }

 private:
  // Each time another broker may have become the active controller; a broker waits for it by itself.
  static constexpr int asked_at_most = 3;

  // A client that registers a schema twice gets the same id; one that deletes it twice would hear that there is none.
  bool is_repeatable_;
  bool is_for_newest_ = false;
  int times_asked_ = 0;
};

}  // namespace jackdaw::protocol
