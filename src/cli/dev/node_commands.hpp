// The client side of `jackdaw dev status` and the node commands.
#pragma once

#include <chrono>
#include <string>

#include "plan.hpp"

namespace jackdaw::cli::dev {

// `given` if it is not empty, else JACKDAW_DEV_DIR, else the directory of the user's only temporary cluster.
std::string find_cluster_directory(const std::string& given, std::chrono::milliseconds timeout);

cluster cluster_status(const std::string& dir, std::chrono::milliseconds timeout);

// Returns once the nodes have exited, and their ports and directory are free. A cluster that belongs to a command or
// a test fixture stops only if the user has specified its directory.
void stop_cluster(const std::string& dir, bool is_dir_specified, std::chrono::milliseconds timeout);

// `action` is stop, kill, start, pause or resume. Returns once it has taken effect.
void change_node(const std::string& dir, const std::string& action, int id, std::chrono::milliseconds timeout);

}  // namespace jackdaw::cli::dev
