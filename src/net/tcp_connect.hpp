// Resolves a host name and connects to it, blocking for a bounded time.
#pragma once

#include <string>

#include "jackdaw/base/result.hpp"
#include "jackdaw/net/unique_fd.hpp"
#include "wait_budget.hpp"

namespace jackdaw::net {

// Returns a non-blocking socket, or errc::unreachable.
result<unique_fd> tcp_connect(const std::string& host, const std::string& port, wait_budget& budget);

}  // namespace jackdaw::net
