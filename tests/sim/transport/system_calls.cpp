// Replaces the functions through which src/net/peer_*.cpp reach the operating system. The simulator does not link
// jackdaw_net, so a new dependency of those files is a link error here.
#include <cstring>

#include "jackdaw/net/log.hpp"
#include "net/listening_socket.hpp"
#include "net/peer_socket.hpp"
#include "sim/plants.hpp"
#include "sim/sim_node.hpp"
#include "sim_socket.hpp"
#include "transport.hpp"

namespace jackdaw::net {

// The first cluster has 10.0.0.N, the second 10.0.1.N.
constexpr std::size_t subnet_byte = 14;

std::string byte_stream::trouble(const io_result& outcome) const { return std::strerror(outcome.error); }

std::unique_ptr<byte_stream> open_peer_socket(socket_set&, const peer_place& place, int& socket, int& error) {
  const auto& own = sim::transport::current().node().around();
  const bool is_remote = (place.ip.bytes[subnet_byte] != 0) != own.layout.is_second;
  const auto broker_port = is_remote ? sim::port::clients : sim::port::brokers;
  const auto port = place.port == sim::quorum_port ? sim::port::quorum : broker_port;
  auto stream =
      std::make_unique<sim::sim_socket>(sim::transport::current(), is_remote ? *own.peer : own, place.ip.bytes.back(),
                                        port, place.host != nullptr ? *place.host : std::string());
  socket = stream->descriptor();
  error = 0;
  return stream;
}

int connect_outcome(int fd) { return sim::transport::current().socket_of(fd).connect_outcome(); }

result<std::vector<ip_address>> resolve(const std::string& host) {
  auto& node = sim::transport::current().node();
  const auto& own = node.around();
  const bool is_remote = own.peer != nullptr && own.peer->layout.node_named(host);
  const auto& world = is_remote ? *own.peer : own;
  const auto named = world.layout.node_named(host);
  if (!named) return fail(errc::not_found, "unknown host");
  const auto address =
      world.network.names.resolve(node.id().value() + (is_remote ? sim::remote_hosts : 0), *named, world.time.now());
  const std::uint8_t subnet = world.layout.is_second ? 1 : 0;
  if (address)
    return std::vector{
        ip_address{{0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff, 10, 0, subnet, static_cast<std::uint8_t>(*address)}}};
  const bool forgets = world.planted != nullptr && world.planted->forgets_addresses();
  return fail(forgets ? errc::not_found : errc::unreachable, "the name server does not respond");
}

void component_log::write_formatted(spdlog::level::level_enum level, fmt::string_view format,
                                    fmt::format_args values) const {
  if (level > spdlog::level::debug)
    sim::transport::current().environment().log(broker::log_level::info, component_, fmt::vformat(format, values));
}

}  // namespace jackdaw::net
