// For requests that earlier releases do not support.
#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "jackdaw/admin/failure.hpp"

namespace jackdaw::admin {

// Like need(). `release` is the last one that does not support `action`.
template <class T>
T need_release_after(std::string_view release, std::string_view action, result<T> response) {
  if (!response && response.error().code == errc::unsupported)
    throw failure(failure_kind::failed,
                  std::string(action).append(" requires a Jackdaw release after ").append(release));
  return need(std::move(response));
}

}  // namespace jackdaw::admin
