#include "service_manager.hpp"
#include "jackdaw/net/log.hpp"

#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <cerrno>
#include <cstddef>
#include <cstdlib>
#include <string_view>
#include <system_error>

namespace jackdaw::app {
namespace {

// `systemctl status` shows the text of STATUS.
std::string_view notification_of(service_state state) {
  switch (state) {
    case service_state::starting: return "STATUS=Starting: loading data or waiting for other nodes";
    case service_state::ready: return "READY=1\nSTATUS=Ready";
    case service_state::stopping: break;
  }
  return "STOPPING=1\nSTATUS=Stopping: transferring leadership and closing logs";
}

// Returns 0 or the errno. A name that begins with @ is in the abstract namespace.
int send_notification(std::string_view socket_name, std::string_view text) {
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  if (socket_name.size() >= sizeof address.sun_path) return ENAMETOOLONG;
  socket_name.copy(address.sun_path, socket_name.size());
  if (socket_name.starts_with('@')) address.sun_path[0] = '\0';
  const auto address_size = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + socket_name.size());

  const int descriptor = ::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  if (descriptor < 0) return errno;
  // A busy systemd is waited for, since a lost READY leaves the unit starting for good; one that hangs must not hold up
  // a stop.
  const timeval longest_wait{.tv_sec = 5, .tv_usec = 0};
  ::setsockopt(descriptor, SOL_SOCKET, SO_SNDTIMEO, &longest_wait, sizeof longest_wait);
  const auto sent = ::sendto(descriptor, text.data(), text.size(), MSG_NOSIGNAL,
                             reinterpret_cast<const sockaddr*>(&address), address_size);
  const int failure = sent < 0 ? errno : 0;
  ::close(descriptor);
  return failure;
}

void notify_systemd(std::string_view text) {
  const char* const socket_name = std::getenv("NOTIFY_SOCKET");
  if (socket_name == nullptr || *socket_name == '\0') return;
  if (const int failure = send_notification(socket_name, text); failure != 0) {
    net::server_log().warn(
        "Failed to notify systemd (NOTIFY_SOCKET={}): {}. Unset this environment variable when running outside a "
        "systemd unit",
        socket_name, std::generic_category().message(failure));
  }
}

}  // namespace

void notify_service_manager(service_state state) { notify_systemd(notification_of(state)); }

void set_service_status(const std::string& line) { notify_systemd("STATUS=" + line); }

}  // namespace jackdaw::app
