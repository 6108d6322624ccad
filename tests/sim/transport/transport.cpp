#include "transport.hpp"

#include <utility>

#include "jackdaw/base/assert.hpp"
#include "sim/plants.hpp"
#include "sim/sim_node.hpp"
#include "sim_socket.hpp"

namespace jackdaw::sim {
namespace {

transport* running_transport = nullptr;

}  // namespace

// All shards of a process share some of the options' state.
std::shared_ptr<const net::peer_options> make_peer_options() {
  auto options = std::make_shared<net::peer_options>();
  options->refusals = std::make_shared<net::logged_refusals>();
  options->addresses = std::make_shared<net::last_addresses>();
  return options;
}

transport::transport(sim_node& node, sim_environment& environment, shard_id shard)
    : node_(node),
      environment_(environment),
      shard_(shard),
      links_(node.peer_options(), socket_set_, timers_, *this,
             [this](auto work, auto done) { look_up(std::move(work), std::move(done)); }) {}

transport& transport::current() {
  JD_ASSERT(running_transport != nullptr, "a system call outside a batch");
  return *running_transport;
}

broker::shard& transport::shard() { return node_.at(shard_.value()); }

std::string_view transport::cluster_id() const { return node_.around().layout.cluster_id(); }

void transport::begin_batch(now_t now) {
  running_transport = this;
  links_.set_now(now);
}

bool transport::end_batch() {
  links_.flush();
  links_.destroy_ended();
  running_transport = nullptr;
  return links_.has_turns();
}

void transport::look_up(unique_function<void()> work, unique_function<void()> done) {
  const auto delay = node_.net().names.fails_after.value_or(std::chrono::microseconds(200));
  node_.at_time(node_.around().time.now() + delay, [this, work = std::move(work), done = std::move(done)]() mutable {
    environment_.put([work = std::move(work), done = std::move(done)](broker::shard&) mutable {
      work();
      done();
    });
  });
}

void transport::before_send(const broker::peer_address& to, broker::peer_lane lane) {
  node_.check_address(to, lane);
  const auto* planted = node_.around().planted;
  if (planted == nullptr || !planted->cancels_bootstrap_handshakes()) return;
  if (to.id != broker_id{} || to.host == last_bootstrap_host_) return;
  for (const auto& [descriptor, socket] : sockets_) socket->cancel_handshake_with(last_bootstrap_host_);
  last_bootstrap_host_ = to.host;
}

}  // namespace jackdaw::sim
