// How this broker comes to serve, goes on serving, and ends. It asks the active controller, looks for the effect in the
// image, and asks again until it is there.
//
// Does nothing on a node that isn't a broker.
//
//   start ---> registering --registered in the image--> unfencing --unfenced in the image--> serving
//                                                           ^------ fenced in the image -------+
//   serving --shut_down--> shutting down --the controller says so, or it takes too long--> may end
//   any --unregistered by an operator--> registering
//   any --another process registered under this id--> failed
#pragma once

#include <optional>

#include "context/calls.hpp"
#include "context/waits.hpp"
#include "jackdaw/base/say_once.hpp"
#include "liveness/fast_failover.hpp"
#include "quorum/broker_requests.hpp"
#include "quorum/quorum.hpp"

namespace jackdaw::broker {

class broker_registrar;

// Shard 0's thread only.
class broker_lifecycle {
 public:
  // `is_quorum_down`: whether so many voters are known to be dead that nothing can be committed.
  broker_lifecycle(shard_context& control_shard, const quorum& q, broker_registrar& registrar,
                   unique_function<bool()> is_quorum_down);

  // `ready` runs once: when every shard has an image in which this broker serves, or with the error that prevents that.
  void start(unique_function<void(result<void>)> ready);
  // Other brokers take over this broker's partitions, if there are any; it goes on serving meanwhile. Ends when the
  // broker may end.
  task<> shut_down();
  // Which node is the active controller; -1: unknown. If it is this node, called only once it can decide.
  void controller_is(broker_id controller);
  // Requests that were sent before may be lost.
  void peer_up(broker_id id) {
    if (id != controller_) return;
    ask();
    completed_at_ = broker_id{};
    complete_registration();
  }
  // Every shard has this image.
  void image_published(const metadata::image& image);
  // Ends this process, since another one has the broker's id now: no replica would have the records that it
  // acknowledges.
  void end_as_replaced();

  // This broker's epoch in the image; nothing before the first registration of this run.
  std::optional<broker_epoch> epoch() const noexcept { return epoch_; }
  fast_failover& failover() noexcept { return failover_; }

 private:
  enum class state : std::uint8_t { idle, joining, serving, shutting_down, ended };

  bool can_ask() const noexcept { return controller_ != broker_id{} && shard_.config().is_broker; }
  bool wants_something() const noexcept {
    return state_ == state::joining || state_ == state::shutting_down || (state_ == state::serving && is_left_out_);
  }
  // Asks at once, and again and again while this broker wants something.
  void ask();
  task<> keep_asking();
  task<> send(broker_request request);
  // Rejected requests are sent again, because the cause may be temporary.
  void answered(const broker_answer& answer);
  broker_request next_request() const;
  registration_request registration() const;
  void complete_registration();
  void update_registration();
  task<> record_registration(broker_epoch epoch);
  void register_again();
  void compare_settings(const metadata::image& image) const;

  shard_context& shard_;
  const quorum& quorum_;
  broker_registrar& registrar_;
  unique_function<bool()> is_quorum_down_;
  fast_failover failover_;
  backoff backoff_ = controller_backoff;  // while the controller does not respond
  unique_function<void(result<void>)> ready_;
  broker_id controller_;
  broker_id completed_at_;  // the controller that was sent the registration again
  std::optional<broker_epoch> epoch_;
  broker_epoch noted_;  // the epoch that the data directories tell
  state state_ = state::idle;
  bool is_left_out_ = false;  // the state says that this broker is about to stop, because it was out of reach
  say_once refusals_;
  wait_list shutdown_news_;  // the controller has moved, or lets this broker end
  task_scope asking_{shard_.quorum_scope};
  task_scope tasks_{shard_.quorum_scope};
};

}  // namespace jackdaw::broker
