// For requests that Apache Kafka does not support.
#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "jackdaw/admin/failure.hpp"

namespace jackdaw::admin {

// Like need(), with a clear error if the cluster does not support `action`.
template <class T>
T need_jackdaw(std::string_view action, result<T> response) {
  if (!response && response.error().code == errc::unsupported)
    throw failure(failure_kind::failed, std::string(action).append(" requires a Jackdaw cluster"));
  return need(std::move(response));
}

}  // namespace jackdaw::admin
