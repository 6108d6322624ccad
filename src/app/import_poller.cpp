#include "import_poller.hpp"

#include <thread>

#include "jackdaw/base/say_once.hpp"
#include "jackdaw/net/log.hpp"
#include "process.hpp"

namespace jackdaw::app {
namespace {

constexpr duration import_tick = std::chrono::milliseconds(10);
constexpr duration import_poll_interval = std::chrono::milliseconds(60);
// Nodes that are started together pass through several reasons, none of which needs the operator.
constexpr duration import_wait_logged_after = std::chrono::seconds(1);

class controller_polls {
 public:
  controller_polls(migration::import_session& session, import_transport& transport)
      : session_(session), transport_(transport) {}

  result<void> advance(time_point now) {
    polls_.resize(session_.controllers().size());
    for (std::size_t i = 0; i < polls_.size(); ++i) {
      if (auto received = receive(i, now); !received) return received;
      if (polls_[i].response.valid() || now < polls_[i].due) continue;
      const auto payload = session_.make_request(i);
      if (!payload) return payload.error();
      polls_[i].response = transport_.call(session_.controllers()[i], *payload);
    }
    return {};
  }

 private:
  struct poll {
    import_transport::pending_response response;
    time_point due;
  };

  result<void> receive(std::size_t i, time_point now) {
    auto& p = polls_[i];
    if (!p.response.valid() || p.response.wait_for(duration::zero()) != std::future_status::ready) return {};
    p.due = now + import_poll_interval;
    const auto payload = p.response.get();
    if (!payload) {
      session_.on_request_failed(i, payload.error().detail);
      return {};
    }
    const auto is_transferring = session_.on_response(i, *payload);
    if (!is_transferring) return is_transferring.error();
    if (*is_transferring) p.due = now;
    return {};
  }

  migration::import_session& session_;
  import_transport& transport_;
  std::vector<poll> polls_;
};

class import_status_log {
 public:
  explicit import_status_log(import_health& health) : health_(health) {}

  void update(const migration::import_status& status, time_point now) {
    if (status.reason != reason_) {
      reason_ = status.reason;
      since_ = now;
      health_.set_reason(reason_);
    }
    if (now < since_ + import_wait_logged_after || !logged_.should_say(status.reason + status.advice, now)) return;
    if (status.advice.empty()) return net::server_log().info("Kafka import: {}", status.reason);
    net::server_log().warn("Kafka import waiting: {}. {}", status.reason, status.advice);
  }

 private:
  import_health& health_;
  std::string reason_;
  time_point since_;
  say_once logged_{say_once_limits{.keys_max = 16, .again_after = std::chrono::seconds(30)}};
};

}  // namespace

result<void> poll_until_imported(migration::import_session& session, std::mutex& mutex, import_transport& transport,
                                 import_health& health) {
  controller_polls polls(session, transport);
  import_status_log status_log(health);
  for (; !is_stop_signal_pending(); std::this_thread::sleep_for(import_tick)) {
    const std::lock_guard lock(mutex);
    const auto now = net::system_now().steady;
    if (session.advance(now)) return {};
    if (auto polled = polls.advance(now); !polled) return polled;
    status_log.update(session.status(), now);
  }
  return fail(errc::closed, "shutdown was requested during the Kafka import, which continues at the next start");
}

}  // namespace jackdaw::app
