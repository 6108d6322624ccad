#include "refused_logins.hpp"

#include <fmt/format.h>

#include "clients/caller.hpp"
#include "shard_state.hpp"

namespace jackdaw::broker {
namespace {

constexpr std::chrono::minutes logged_again_after{10};
constexpr std::chrono::seconds counted_every{10};

}  // namespace

void refused_logins::tell(const refused_login& login) {
  if (shard_.id() != control_shard_id) {
    // Shard 0 writes it, so that a client whose next connection is on another shard gets one line.
    return shard_.env.post(control_shard_id,
                           [listener = std::string(login.listener), mechanism = std::string(login.mechanism),
                            peer = std::string(login.peer), whom = std::string(shown_name(login.whom)),
                            reason = std::string(login.reason)](broker::shard& s) {
                             s.state().refused_logins.tell({listener, mechanism, peer, whom, reason});
                           });
  }
  if (logged_.is_empty()) {
    began_ = shard_.now.steady;
    shard_.timers.schedule(began_ + counted_every, [this] { log_counts(); });
  }
  const auto host = host_of(login.peer);
  const auto whom = login.whom.empty() ? "" : fmt::format("user={} ", shown_name(login.whom));
  const auto describe = [&](std::string_view client) {
    return fmt::format("{} ({}client={} listener={} mechanism={})", login.reason, whom, client, login.listener,
                       login.mechanism);
  };
  // Without the port, so that repeated attempts from one host count as duplicates.
  const auto what = describe(host);
  if (logged_.add(host, what)) shard_.log(log_level::warning, "Authentication failed: " + describe(login.peer));
}

void refused_logins::log_counts() {
  for (const auto& [host, count, last] : logged_.take_rest()) {
    shard_.log(log_level::warning,
               fmt::format("Authentication failed {} more times from {} within {} s; last failure: {}", count,
                           host.empty() ? "other hosts" : host, counted_every.count(), last));
  }
  if (shard_.now.steady - began_ >= logged_again_after) return logged_.clear();
  shard_.timers.schedule(shard_.now.steady + counted_every, [this] { log_counts(); });
}

}  // namespace jackdaw::broker
