// How a verb fails: one line that says what to do next, and an exit status that scripts can use.
#pragma once

#include <boost/system/result.hpp>
#include <exception>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>

#include "jackdaw/base/result.hpp"
#include "jackdaw/protocol/error_codes.hpp"

namespace jackdaw::cli {

enum class exit_status : int {
  ok = 0,
  failed = 1,       // the cluster refused, or part of the work failed
  usage = 2,        // the command line makes no sense
  unreachable = 3,  // no broker answers
  not_found = 4,    // the thing named doesn't exist
  already_exists = 5,
};

// Thrown by whatever a verb calls in this module, and caught by run(). Not from a callback of net::client.
struct failure : std::exception {
  exit_status status = exit_status::failed;
  std::string text;
  protocol::error_code code = protocol::error_code::none;  // of a broker's refusal
  std::string message;                                     // the broker's own words for it; may be empty

  failure() = default;
  failure(exit_status s, std::string t) : status(s), text(std::move(t)) {}
  // Connections that fail are `unreachable`, arguments that make no sense `usage`.
  explicit failure(const error& e);

  const char* what() const noexcept override { return text.c_str(); }
};

// The value, or its error thrown as a failure.
template <class T>
T need(result<T> got) {
  if (!got) throw failure(got.error());
  if constexpr (!std::is_void_v<T>) return std::move(*got);
}

template <class T>
using outcome = boost::system::result<T, failure>;

// For a verb that goes on after a failure: what `work` returns, or the failure that it throws.
template <class Work>
outcome<std::invoke_result_t<Work>> attempt(Work&& work) {
  try {
    if constexpr (std::is_void_v<std::invoke_result_t<Work>>) {
      work();
      return boost::system::in_place_value;
    } else {
      return {boost::system::in_place_value, work()};
    }
  } catch (failure& why) {
    return {boost::system::in_place_error, std::move(why)};
  }
}

[[noreturn]] void throw_exception_from_error(const failure& f, const boost::source_location& where);

// Standard output takes no more.
inline failure output_lost() { return {exit_status::failed, "cannot write to standard output"}; }
inline failure usage(std::string text) { return {exit_status::usage, std::move(text)}; }
// What a broker refused: "WHAT: NAME_OF_CODE, its message; what to do".
failure refused(std::string_view what, protocol::error_code code, std::optional<std::string_view> message = {});

}  // namespace jackdaw::cli
