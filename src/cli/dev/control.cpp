#include "control.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <cstdio>

#include "process.hpp"

namespace jackdaw::cli::dev {
namespace {

constexpr const char* control_file = "/control.sock";

// Creates a socket and calls bind or connect for it. On failure, errno is set.
net::unique_fd open_control_socket(const std::string& dir, int (*attach)(int, const sockaddr*, socklen_t)) {
  // A socket's path is limited to 107 bytes. The path through a descriptor is short for any directory.
  const net::unique_fd directory(::open(dir.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC));
  if (!directory) return {};
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  std::snprintf(address.sun_path, sizeof address.sun_path, "/proc/self/fd/%d%s", directory.get(), control_file);
  net::unique_fd fd(::socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0));
  if (fd && attach(fd.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0) return {};
  return fd;
}

// Nothing after a timeout, and empty if the peer has closed the connection.
std::optional<std::string> receive_message(int fd, std::chrono::milliseconds timeout) {
  pollfd readable{fd, POLLIN, 0};
  if (::poll(&readable, 1, static_cast<int>(std::min<std::int64_t>(timeout.count(), INT_MAX))) <= 0)
    return std::nullopt;
  std::string message(std::max<ssize_t>(::recv(fd, nullptr, 0, MSG_PEEK | MSG_TRUNC), 0), '\0');
  message.resize(std::max<ssize_t>(::recv(fd, message.data(), message.size(), 0), 0));
  return message;
}

}  // namespace

control_server::control_server(const std::string& dir) : path_(dir + control_file) {
  // A killed supervisor leaves its socket behind.
  if (struct stat old{}; ::lstat(path_.c_str(), &old) == 0 && S_ISSOCK(old.st_mode)) ::unlink(path_.c_str());
  listener_ = open_control_socket(dir, ::bind);
  if (!listener_ || ::chmod(path_.c_str(), S_IRUSR | S_IWUSR) != 0 || ::listen(listener_.get(), SOMAXCONN) != 0)
    throw system_failure("cannot create the control socket " + path_);
}

control_server::~control_server() { ::unlink(path_.c_str()); }

void control_server::serve_one(const std::function<cluster(const std::string&)>& handle) {
  const net::unique_fd connection(::accept4(listener_.get(), nullptr, nullptr, SOCK_CLOEXEC));
  if (!connection) return;
  const auto request = receive_message(connection.get(), std::chrono::seconds(5));
  if (!request) return;
  const std::string response = to_properties(handle(*request));
  ::send(connection.get(), response.data(), response.size(), MSG_NOSIGNAL);
}

std::optional<cluster> send_control_request(const std::string& dir, const std::string& request,
                                            std::chrono::milliseconds timeout) {
  const std::string path = dir + control_file;
  const net::unique_fd connection = open_control_socket(dir, ::connect);
  if (!connection && (errno == ENOENT || errno == ECONNREFUSED)) return std::nullopt;
  if (!connection) throw system_failure("cannot connect to " + path);
  ::send(connection.get(), request.data(), request.size(), MSG_NOSIGNAL);
  const auto response = receive_message(connection.get(), timeout);
  if (!response) throw failure(exit_status::failed, "the request to " + path + " timed out", "raise --timeout");
  if (response->empty()) return std::nullopt;
  return from_properties(*response, path);
}

}  // namespace jackdaw::cli::dev
