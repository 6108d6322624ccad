// Tells systemd how far this process is, for units of Type=notify (the protocol of sd_notify(3)).
#pragma once

#include <cstdint>
#include <string>

namespace jackdaw::app {

enum class service_state : std::uint8_t { starting, ready, stopping };

// Does nothing without the variable NOTIFY_SOCKET. A failure is a warning in the log: the node runs without systemd,
// too.
void notify_service_manager(service_state state);
// Replaces the line that `systemctl status` shows.
void set_service_status(const std::string& line);

}  // namespace jackdaw::app
