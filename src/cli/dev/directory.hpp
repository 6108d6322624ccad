// A cluster's directory:
//
//   dev-cluster.properties   the cluster ID and the preferred ports
//   control.sock             see control.hpp
//   dev.log                  the errors of a detached supervisor
//   N/, node-N.log           the data and the server log of node N
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "jackdaw/net/unique_fd.hpp"
#include "plan.hpp"

namespace jackdaw::cli::dev {

class cluster_directory {
 public:
  // Creates and locks the directory. Without a path it is temporary: it is deleted even if this process is killed.
  explicit cluster_directory(const std::string& path);
  ~cluster_directory();
  cluster_directory(const cluster_directory&) = delete;
  cluster_directory& operator=(const cluster_directory&) = delete;

  const std::string& path() const noexcept { return path_; }
  bool is_temporary() const noexcept { return cleaner_pid_ != 0; }
  // Nodes inherit this descriptor, so the directory stays locked until the last of them has exited.
  int lock_fd() const noexcept { return lock_.get(); }
  std::string data_of(const node& n) const { return path_ + '/' + std::to_string(n.id); }
  std::string log_of(const node& n) const { return path_ + "/node-" + std::to_string(n.id) + ".log"; }
  std::string log_tail(const node& n) const;

  // Nothing if no cluster has been created here.
  std::optional<cluster> load() const;
  // Throws if the nodes of a new cluster would use directories that exist.
  void check_unused(const cluster& c) const;
  void save(const cluster& c) const;

 private:
  std::string path_;  // absolute
  net::unique_fd lock_;
  int cleaner_pid_ = 0;
};

std::string supervisor_log_in(const std::string& dir);

// A cluster's directory is locked until its nodes have exited, and its dev.log until the supervisor has.
bool is_locked(int fd);

// The temporary directories of this user's clusters.
std::vector<std::string> temporary_directories();

}  // namespace jackdaw::cli::dev
