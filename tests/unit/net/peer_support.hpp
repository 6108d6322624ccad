// A shard that has links to other nodes, and another node that is a listening socket of the test's.
#pragma once

#include <netinet/in.h>
#include <sys/socket.h>

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "peer_ping.hpp"
#include "support.hpp"

namespace jackdaw::net::testing {

using broker::peer_address;
using broker::peer_lane;

// Another node: accepts when the test says so.
class other_node {
 public:
  explicit other_node(std::uint16_t port = 0, int backlog = 50) { listen(port, backlog); }

  std::uint16_t port() const { return port_; }
  client accept() { return client(unique_fd(::accept4(fd_.get(), nullptr, nullptr, SOCK_CLOEXEC))); }
  void stop_listening() { fd_.reset(); }
  // On the same port again.
  void listen_again() { listen(port_, 50); }

 private:
  void listen(std::uint16_t port, int backlog) {
    fd_ = unique_fd(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
    const int one = 1;
    ::setsockopt(fd_.get(), SOL_SOCKET, SO_REUSEADDR, &one, sizeof one);
    const timeval timeout{20, 0};
    ::setsockopt(fd_.get(), SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout);
    sockaddr_in at{};
    at.sin_family = AF_INET;
    at.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    at.sin_port = htons(port);
    socklen_t size = sizeof at;
    EXPECT_EQ(::bind(fd_.get(), reinterpret_cast<const sockaddr*>(&at), size), 0) << std::strerror(errno);
    EXPECT_EQ(::listen(fd_.get(), backlog), 0);
    EXPECT_EQ(::getsockname(fd_.get(), reinterpret_cast<sockaddr*>(&at), &size), 0);
    port_ = ntohs(at.sin_port);
  }

  unique_fd fd_;
  std::uint16_t port_ = 0;
};

// A request without its size: key, version, correlation id, body.
struct peer_request {
  std::int32_t correlation_id = 0;
  std::string body;
};
// Skips pings.
inline std::optional<peer_request> receive_request(client& from) {
  auto frame = from.receive_frame();
  while (frame && is_ping(as_bytes(*frame))) frame = from.receive_frame();
  if (!frame || frame->size() < 8) return std::nullopt;
  return peer_request{load_be<std::int32_t>(reinterpret_cast<const std::byte*>(frame->data() + 4)), frame->substr(8)};
}
inline std::string answer_to(std::int32_t correlation_id, std::string_view body) {
  std::string out(4, '\0');
  store_be(reinterpret_cast<std::byte*>(out.data()), correlation_id);
  return framed(out.append(body));
}

class linked_shard {
 public:
  explicit linked_shard(server_options options = {}, clock_function clock = system_now)
      : server_(std::make_unique<running_server>(std::vector{&handler_}, std::move(options), clock)) {}

  static peer_address at(std::uint16_t port, std::string host = "127.0.0.1") {
    return {broker_id{2}, std::move(host), port};
  }
  static std::vector<std::byte> frame_of(const std::string& body) {
    const std::string frame = framed(std::string(8, '\0') + body);
    const auto* first = reinterpret_cast<const std::byte*>(frame.data());
    return {first, first + frame.size()};
  }

  void set_cluster_id(const std::string& id) {
    server_->run(0, [&] { handler_.own_cluster_id = id; });
  }
  void send(const peer_address& to, const std::string& body, peer_lane lane = peer_lane::quorum) {
    server_->run(0, [&] { env().send_to_peer(to, lane, frame_of(body)); });
  }
  // What comes of it is in `outcomes`, as "body: answer" or "body: error".
  void call(const peer_address& to, const std::string& body, peer_lane lane = peer_lane::forward) {
    call_all(to, {body}, lane);
  }
  // In one batch.
  void call_all(const peer_address& to, const std::vector<std::string>& bodies, peer_lane lane = peer_lane::forward) {
    server_->run(0, [&] {
      for (const auto& body : bodies) {
        const auto is_inside = std::make_shared<bool>(true);
        env().call_peer(to, lane, frame_of(body), [this, name = body.substr(0, 20), is_inside](const auto& came) {
          EXPECT_FALSE(*is_inside) << name;
          outcomes.change([&](auto& all) { all.push_back(name + ": " + text_of(came)); });
        });
        *is_inside = false;
      }
    });
  }
  [[nodiscard]] bool wait_for_outcomes(const std::vector<std::string>& expected) {
    const bool came = outcomes.wait([&](const auto& all) { return all.size() >= expected.size(); });
    EXPECT_EQ(outcomes.get(), expected);
    return came;
  }
  [[nodiscard]] bool wait_for_peers(const std::vector<std::string>& expected) {
    const bool came = handler_.saw.wait([&](const auto& s) { return s.peers.size() >= expected.size(); });
    EXPECT_EQ(handler_.saw.get().peers, expected);
    return came;
  }
  std::vector<std::string> peers() { return handler_.saw.get().peers; }
  // What the sockets had to say before this was called has been dealt with, and who is to hear of it has.
  void settle() {
    for (int i = 0; i < 3; ++i) server_->run(0, [] {});
  }
  running_server& server() { return *server_; }
  broker::environment& env() { return (*server_)->environment(shard_id{0}); }

  watched<std::vector<std::string>> outcomes;

 private:
  static std::string text_of(const result<std::shared_ptr<buffer>>& came) {
    if (!came) return name_of(came.error().code);
    const auto text = as_text((*came)->view().subspan(4));
    if (text.size() < 100) return std::string(text);
    return std::to_string(text.size()) + " bytes, " + std::to_string(std::hash<std::string_view>{}(text));
  }

  fake_handler handler_;
  std::unique_ptr<running_server> server_;
};

}  // namespace jackdaw::net::testing
