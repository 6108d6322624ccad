// Settings of listeners that files for Kafka's images leave out, since those images have them built in.
#include <algorithm>

#include "image.hpp"
#include "text.hpp"

namespace jackdaw::config_loader {
namespace {

// Docker calls a container by 12 digits of its id, and only the name server of a user's network knows that name.
bool has_unknown_host_name(read_file_function read_file) {
  if (read_file == nullptr) return false;
  const auto name = read_file("/etc/hostname");
  const auto name_servers = read_file("/etc/resolv.conf");
  if (!name || !name_servers || name_servers->find("127.0.0.11") != std::string::npos) return false;
  const auto id = config_text::trim(*name);
  return id.size() == 12 && id.find_first_not_of("0123456789abcdef") == std::string_view::npos;
}

}  // namespace

void default_image_listeners(settings& to, const variable_list& environment, read_file_function read_file) {
  const bool is_alone = !to.has("controller.quorum.voters") && !to.has("controller.quorum.bootstrap.servers");
  if (is_alone && !to.has("listeners") && !to.has("advertised.listeners") && has_unknown_host_name(read_file))
    to.fill_in("advertised.listeners", "PLAINTEXT://localhost:9092");

  if (is_alone && !variable_value(environment, "SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS").empty()) {
    to.warn(
        "SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS has no effect: this node stores schemas in its own data "
        "directory. Mount a volume for it, or use the schema registry on port 8081 of any Jackdaw broker");
  }
  constexpr std::string_view protocols = "listener.security.protocol.map";
  if (to.has(protocols)) return;
  const auto has_listener = [all = to.list("listeners")](std::string_view prefix) {
    return std::ranges::any_of(all, [prefix](const std::string& l) { return l.starts_with(prefix); });
  };
  if (!to.has("controller.listener.names") && has_listener("CONTROLLER://"))
    to.fill_in("controller.listener.names", "CONTROLLER");
  if (!has_listener("PLAINTEXT_HOST://")) return;
  std::string map = to.text(protocols) + ",PLAINTEXT_HOST:PLAINTEXT";
  if (std::ranges::count(to.list("controller.listener.names"), "CONTROLLER") > 0) map += ",CONTROLLER:PLAINTEXT";
  to.fill_in(protocols, std::move(map));
}

}  // namespace jackdaw::config_loader
