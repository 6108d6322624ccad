// Runs a cluster's nodes, and the user's command, as child processes.
#pragma once

#include <chrono>
#include <functional>
#include <string>
#include <vector>

#include "plan.hpp"

namespace jackdaw::cli::dev {

using ready_callback =
    std::function<void(const cluster&, const std::string& dir, const std::vector<std::string>& notices)>;

// Returns when all children have exited: with the command's status, or 0 if there is no command. Throws a failure if
// the cluster is not ready within `timeout`, or if a node exits unexpectedly.
int supervise(const cluster_options& options, std::chrono::milliseconds timeout, const ready_callback& on_ready);

}  // namespace jackdaw::cli::dev
