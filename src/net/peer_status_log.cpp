#include "peer_status_log.hpp"

#include <cerrno>
#include <utility>

#include "jackdaw/base/bytes.hpp"
#include "jackdaw/broker/reply.hpp"
#include "jackdaw/net/log.hpp"

namespace jackdaw::net {
namespace {

// A node that stops during a handshake looks as if it refused this one, but does so only once.
constexpr std::uint32_t refusals_until_logged = 2;

constexpr duration logged_again_after = std::chrono::minutes(10);

}  // namespace

bool logged_refusals::is_new(const std::string& why, time_point now) {
  const std::lock_guard lock(mutex_);
  std::erase_if(reported_, [now](const auto& one) { return one.second + logged_again_after < now; });
  return reported_.emplace(why, now).second;
}

std::string refusal_in(const buffer& frame) {
  constexpr std::size_t chars_max = 1000;
  const auto text = as_text(frame.view().subspan(sizeof(broker::reply::refusal_id)));
  return "the peer rejected this node: " + std::string(text.substr(0, chars_max));
}

void peer_status_log::add_refusal(int error, const std::string& why, bool was_up, time_point now) {
  if (error != 0 && error != EPROTO && error != EACCES) return;
  if (why != refusal_) refusals_ = 0;
  refusal_ = why;
  if (++refusals_ != refusals_until_logged) return;
  is_missed_ = is_missed_ || !was_up;
  if (error == EACCES && !reported_.is_new(why, now)) return;
  log_of(log_component::nodes)
      .warn("Handshake with node failed (node={} address={}:{}): {}", node_.id.value(), node_.host, node_.port, why);
}

void peer_status_log::add_absence(const std::string& why) {
  if (std::exchange(is_missed_, true)) return;
  log_of(log_component::nodes)
      .warn("Node not reachable yet (node={} address={}:{}): {}; retrying", node_.id.value(), node_.host, node_.port,
            why);
}

void peer_status_log::add_loss(const std::string& why, bool was_up) {
  is_missed_ = is_missed_ || was_up;
  if (std::exchange(is_stopping_, false)) {
    return log_of(log_component::nodes)
        .info("Node disconnected after its controlled shutdown (node={} address={}:{})", node_.id.value(), node_.host,
              node_.port);
  }
  log_of(log_component::nodes)
      .write(was_up ? spdlog::level::warn : spdlog::level::debug, "Node unreachable (node={} address={}:{}): {}",
             node_.id.value(), node_.host, node_.port, why);
}

void peer_status_log::add_return() {
  is_stopping_ = false;
  if (std::exchange(is_missed_, false))
    log_of(log_component::nodes)
        .info("Node reachable (node={} address={}:{})", node_.id.value(), node_.host, node_.port);
}

}  // namespace jackdaw::net
