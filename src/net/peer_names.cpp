#include "peer_names.hpp"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <algorithm>
#include <cstring>
#include <memory>
#include <optional>
#include <utility>

namespace jackdaw::net {

namespace {

constexpr duration good_for = std::chrono::seconds(5);
constexpr duration fall_back_after = std::chrono::milliseconds(500);
constexpr std::size_t v4_at = 12;  // where an IPv4 address lies in the IPv6 address that maps it

bool is_v4(const ip_address& ip) noexcept {
  constexpr std::array<std::uint8_t, v4_at> prefix{0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff};
  return std::equal(prefix.begin(), prefix.end(), ip.bytes.begin());
}

std::optional<ip_address> address_in(std::string host) {
  if (host.size() > 2 && host.front() == '[' && host.back() == ']') host = host.substr(1, host.size() - 2);
  ip_address ip;
  if (::inet_pton(AF_INET6, host.c_str(), ip.bytes.data()) == 1) return ip;
  in_addr v4{};
  if (::inet_pton(AF_INET, host.c_str(), &v4) != 1) return std::nullopt;
  ip.bytes[v4_at - 2] = ip.bytes[v4_at - 1] = 0xff;
  std::memcpy(ip.bytes.data() + v4_at, &v4, sizeof v4);
  return ip;
}

}  // namespace

std::uint32_t socket_address_of(const ip_address& ip, std::uint16_t port, sockaddr_storage& out) noexcept {
  out = {};
  if (is_v4(ip)) {
    sockaddr_in v4{};
    v4.sin_family = AF_INET;
    v4.sin_port = htons(port);
    std::memcpy(&v4.sin_addr, ip.bytes.data() + v4_at, sizeof v4.sin_addr);
    std::memcpy(&out, &v4, sizeof v4);
    return sizeof v4;
  }
  sockaddr_in6 v6{};
  v6.sin6_family = AF_INET6;
  v6.sin6_port = htons(port);
  std::memcpy(&v6.sin6_addr, ip.bytes.data(), sizeof v6.sin6_addr);
  std::memcpy(&out, &v6, sizeof v6);
  return sizeof v6;
}

void peer_names::find(const std::string& host, time_point now, unique_function<void(const found&)> done) {
  if (const auto ip = address_in(host)) return done(std::vector<ip_address>{*ip});
  auto& n = names_[host];
  if (now < n.good_until) return done(n.addresses);
  n.waiting.push_back(std::move(done));
  if (std::exchange(n.is_resolving, true)) return;
  n.addresses = last_->get(host);
  if (!n.addresses.empty()) {
    n.fallback = timers_.schedule(now + fall_back_after, [&n] {
      n.good_until = time_point::max();  // until the lookup returns
      notify(n, n.addresses);
    });
  }
  auto outcome = std::make_shared<found>(std::vector<ip_address>{});
  run_([outcome, host, resolver = resolve_] { *outcome = resolver(host); },
       [this, host, outcome, until = now + good_for]() { looked_up(host, *outcome, until); });
}

void peer_names::looked_up(const std::string& host, const found& outcome, time_point good_until) {
  auto& n = names_[host];
  timers_.cancel(n.fallback);
  n.is_resolving = false;
  if (outcome) last_->set(host, *outcome);
  // The name is gone, so its old address may belong to another host. It may get a new one at any moment.
  if (!outcome && outcome.error().code == errc::not_found) last_->set(host, {});
  n.addresses = last_->get(host);
  n.good_until = outcome ? good_until : time_point{};
  notify(n, n.addresses.empty() ? outcome : found(n.addresses));
}

void peer_names::notify(name& n, const found& outcome) {
  for (auto& done : std::exchange(n.waiting, {})) done(outcome);
}

}  // namespace jackdaw::net
