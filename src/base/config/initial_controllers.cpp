#include "jackdaw/base/initial_controllers.hpp"

#include <algorithm>

#include "text.hpp"

namespace jackdaw {
namespace {

constexpr std::string_view file_head = "version=0\ncontrollers=";

result<initial_controller> parse_one(std::string_view text) {
  const auto wrong = [text](const std::string& what) {
    return fail(errc::invalid_argument,
                "invalid controller '" + std::string(text) + "': " + what + "; expected ID@HOST:PORT:DIRECTORY-ID");
  };
  const auto at = text.find('@');
  const auto id = config_text::to_number<std::int32_t>(text.substr(0, std::min(at, text.size())));
  if (at == std::string_view::npos || !id || *id < 0) return wrong("missing node.id or @");
  const auto last = text.rfind(':');
  const auto before = last == std::string_view::npos ? last : text.rfind(':', last - 1);
  if (before == std::string_view::npos || before <= at + 1) return wrong("missing host, port or directory ID");
  const auto port = config_text::to_number<std::uint16_t>(text.substr(before + 1, last - before - 1));
  if (!port || *port == 0) return wrong("the port must be between 1 and 65535");
  const auto directory = parse_uuid(text.substr(last + 1));
  if (!directory || directory->is_zero()) return wrong("the directory ID must be a nonzero UUID of 22 characters");
  return initial_controller{broker_id{*id}, {std::string(text.substr(at + 1, before - at - 1)), *port}, *directory};
}

bool is_this_machine(std::string_view host) {
  return host == "localhost" || host == "[::1]" || host == "::1" || host.starts_with("127.");
}

}  // namespace

result<std::vector<initial_controller>> parse_initial_controllers(std::string_view text) {
  std::vector<initial_controller> out;
  for (const auto piece : config_text::split(text, ',')) {
    auto one = parse_one(piece);
    if (!one) return one.error();
    const auto same = [&one](const initial_controller& o) { return o.id == one->id; };
    if (std::any_of(out.begin(), out.end(), same))
      return fail(errc::invalid_argument, "node " + std::to_string(one->id.value()) + " is listed more than once");
    out.push_back(std::move(*one));
  }
  return out;
}

std::string to_string(const std::vector<initial_controller>& controllers) {
  std::string out;
  for (const auto& c : controllers) {
    out += (out.empty() ? "" : ",") + std::to_string(c.id.value()) + '@' + c.at.host + ':' + std::to_string(c.at.port) +
           ':' + to_string(c.directory);
  }
  return out;
}

std::string encode_initial_controllers(const std::vector<initial_controller>& controllers) {
  return std::string(file_head) + to_string(controllers) + '\n';
}

result<std::vector<initial_controller>> decode_initial_controllers(std::string_view text) {
  if (!text.starts_with(file_head) || !text.ends_with('\n')) return fail(errc::corrupt, "invalid controller list");
  text.remove_prefix(file_head.size());
  text.remove_suffix(1);
  return text.empty() ? std::vector<initial_controller>{} : parse_initial_controllers(text);
}

bool begins_alone(const broker_config& config) {
  if (!config.is_controller) return false;
  const auto& voters = config.controller_quorum_voters;
  if (!voters.empty()) return voters.size() == 1;
  const auto is_own = [&config](const endpoint_config& server) {
    return std::any_of(config.controller_listeners.begin(), config.controller_listeners.end(),
                       [&server](const auto& l) {
                         // Nodes on one machine may have the same port at different addresses of loopback.
                         const bool is_other_address = l.host.starts_with("127.") && server.host.starts_with("127.");
                         return l.port == server.port &&
                                (l.host == server.host || (is_this_machine(server.host) && !is_other_address));
                       });
  };
  const auto& servers = config.controller_quorum_bootstrap_servers;
  return std::all_of(servers.begin(), servers.end(), is_own);
}

bool joins_by_itself(const broker_config& config) {
  constexpr std::string_view name = "controller.quorum.auto.join.enable";
  const auto set = config.settings.find(name);
  if (!config.is_controller || set == config.settings.end()) return false;
  const auto value = parse(*find_key(config_scope::broker, name), set->second);
  return value && value->boolean();
}

}  // namespace jackdaw
