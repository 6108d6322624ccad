// The Unix socket through which node commands reach the supervisor. A connection carries one request, such as "kill 2"
// or "status", and one response: the cluster's state as properties. The supervisor never waits for a request to take
// effect. The client polls for that, so a slow command does not delay others.
#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <string>

#include "jackdaw/net/unique_fd.hpp"
#include "plan.hpp"

namespace jackdaw::cli::dev {

inline constexpr const char* stop_cluster_request = "stop";
// Ignored by a cluster that belongs to a command or, with --control-stdin, to a test fixture.
inline constexpr const char* stop_unowned_request = "stop-unowned";

class control_server {
 public:
  // The caller holds the directory's lock. Only this user can connect.
  explicit control_server(const std::string& dir);
  ~control_server();
  control_server(const control_server&) = delete;
  control_server& operator=(const control_server&) = delete;

  int fd() const noexcept { return listener_.get(); }
  // Call it when fd() is readable.
  void serve_one(const std::function<cluster(const std::string& request)>& handle);

 private:
  std::string path_;
  net::unique_fd listener_;
};

// Nothing if no supervisor runs in the directory. A supervisor responds only once its cluster has been ready.
std::optional<cluster> send_control_request(const std::string& dir, const std::string& request,
                                            std::chrono::milliseconds timeout);

}  // namespace jackdaw::cli::dev
