#include "node_commands.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <thread>

#include "control.hpp"
#include "directory.hpp"
#include "kit/failure.hpp"
#include "readiness.hpp"

namespace jackdaw::cli::dev {
namespace {

cluster request_state(const std::string& dir, const std::string& request, std::chrono::milliseconds timeout) {
  if (auto state = send_control_request(dir, request, timeout)) return std::move(*state);
  std::error_code ignored;
  const std::string log = supervisor_log_in(dir);
  const std::string output = std::filesystem::exists(log, ignored) ? log : "its output";
  throw failure(exit_status::not_found, "no cluster is running in " + dir,
                "start one with jackdaw dev, or see " + output + " if it has exited");
}

// Why the action has not taken effect yet, or nothing if it has. `before` is the node at the time of the request.
std::optional<std::string> pending_reason(const std::string& action, const node& before, const cluster& now) {
  const node& n = now.nodes[before.id - 1];
  const std::string name = "node " + std::to_string(n.id);
  std::string unchanged = name + " is still " + std::string(name_of(n.state));
  if (action == "stop" || action == "kill")
    return n.pid != 0 && n.pid == before.pid ? std::optional(unchanged) : std::nullopt;
  if (n.state == node_state::stopped)
    throw failure(exit_status::failed, name + " is stopped", "run: jackdaw dev start " + std::to_string(n.id));
  if (n.state != (action == "pause" ? node_state::paused : node_state::running)) return unchanged;
  // Without a majority no node becomes ready, and the caller must be able to start the next one.
  if (action == "pause" || !has_majority(now)) return std::nullopt;
  const auto unready = find_unready_node(now, {});
  if (!unready) return std::nullopt;
  return "node " + std::to_string(unready->id) + " is not ready: " + unready->reason;
}

}  // namespace

std::string find_cluster_directory(const std::string& given, std::chrono::milliseconds timeout) {
  const char* const variable = std::getenv("JACKDAW_DEV_DIR");
  std::string dir = given.empty() && variable != nullptr ? variable : given;
  if (dir.empty()) {
    auto running = temporary_directories();
    std::erase_if(running, [timeout](const std::string& d) { return !send_control_request(d, "status", timeout); });
    if (running.empty())
      throw failure(exit_status::not_found, "no temporary cluster is running", "start one, or specify --dir");
    std::string list;
    for (const auto& d : running) list += ' ' + d;
    if (running.size() > 1) throw usage("several clusters are running; specify --dir with one of:" + list);
    dir = running.front();
  }
  std::error_code problem;
  const std::string absolute = std::filesystem::canonical(dir, problem);
  return problem ? dir : absolute;
}

cluster cluster_status(const std::string& dir, std::chrono::milliseconds timeout) {
  return request_state(dir, "status", timeout);
}

void stop_cluster(const std::string& dir, bool is_dir_specified, std::chrono::milliseconds timeout) {
  const auto deadline = std::chrono::steady_clock::now() + timeout;
  // Opened first, because a temporary directory is about to be deleted.
  const net::unique_fd directory(::open(dir.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  const net::unique_fd log(::open(supervisor_log_in(dir).c_str(), O_RDONLY | O_CLOEXEC));
  if (log) ::lseek(log.get(), 0, SEEK_END);
  const cluster state = request_state(dir, is_dir_specified ? stop_cluster_request : stop_unowned_request, timeout);
  if (!state.is_stopping) {
    throw usage("the cluster in " + dir + " belongs to a command or a test; specify a node or " +
                "--dir, or send SIGTERM to process " + std::to_string(state.supervisor_pid));
  }
  while (is_locked(directory.get()) || (log && is_locked(log.get()))) {
    if (std::chrono::steady_clock::now() > deadline)
      throw failure(exit_status::failed, "stop timed out: the cluster is still running", "see the logs in " + dir);
    std::this_thread::sleep_for(poll_interval);
  }
  char errors[8192];
  if (const auto size = log ? ::read(log.get(), errors, sizeof errors) : 0; size > 0)
    throw failure(exit_status::failed, "the cluster stopped with an error:\n" + std::string(errors, size - 1));
}

void change_node(const std::string& dir, const std::string& action, int id, std::chrono::milliseconds timeout) {
  const auto deadline = std::chrono::steady_clock::now() + timeout;
  const std::string request = action + ' ' + std::to_string(id);
  cluster state = request_state(dir, request, timeout);
  if (id < 1 || id > std::ssize(state.nodes)) {
    throw failure(exit_status::not_found, "the cluster has no node " + std::to_string(id),
                  "its node IDs are 1 to " + std::to_string(state.nodes.size()));
  }
  const node before = state.nodes[id - 1];
  while (const auto reason = pending_reason(action, before, state)) {
    if (std::chrono::steady_clock::now() > deadline)
      throw failure(exit_status::failed, request + " timed out: " + *reason, "see the logs in " + dir);
    std::this_thread::sleep_for(poll_interval);
    state = cluster_status(dir, timeout);
  }
}

}  // namespace jackdaw::cli::dev
