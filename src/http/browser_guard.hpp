// Keeps web pages from using a server that only this machine, or this network, can reach: a browser there sends
// whatever a page from anywhere makes it send, but it is honest about the host that it means and where the page is
// from.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/http/message.hpp"

namespace jackdaw::http {

// What a listener has to do with browsers.
struct browser_rules {
  bool is_loopback = false;  // it can be reached only from this machine
  bool has_tls = false;
  std::vector<std::string> own_hosts = {};  // see listener_options
  std::vector<std::string> node_names = {};
  bool requires_known_host = false;
};

// `host` is that of the request, with its port if it has one.
std::optional<response> refuse_origin(const browser_rules& rules, const std::string& host, const request& asked);

// "localhost:8081", "127.0.0.1", "[::1]:8081": names and addresses that always mean this machine.
bool is_loopback_host(std::string_view host);

}  // namespace jackdaw::http
