#include "registry_client.hpp"

#include <utility>

#include "jackdaw/protocol/frames.hpp"
#include "jackdaw/protocol/registry_inquiry.hpp"

namespace jackdaw::sim {
namespace {

using protocol::call_schema_registry_response;

// Longer than a broker waits for an active controller.
constexpr auto registry_answer_max = std::chrono::seconds(20);
// The client moves on while the broker still tries to forward the request. The fence assumes at least 500 ms.
constexpr auto short_timeout = std::chrono::milliseconds(700);

}  // namespace

struct registry_client::pending_call {
  broker_id to;
  registry::rest_call asked;
  protocol::registry_inquiry inquiry;
  answer_function done;  // null once it has run
  bool has_arrived = false;

  void end(const answer* told) {
    if (auto f = std::exchange(done, {})) f(told);
  }
};

void registry_client::call(broker_id to, registry::rest_call asked, answer_function done) {
  const auto c = std::make_shared<pending_call>(pending_call{to, std::move(asked), {}, std::move(done)});
  world_.time().after(way(), [this, c, alive = std::weak_ptr(alive_)] {
    if (alive.expired()) return;
    world_.node(c->to).is_serving() ? ask(c) : c->end(nullptr);
  });
  time_out_after(c, registry_answer_max);
}

void registry_client::time_out_after(const call_ptr& c, duration timeout) {
  world_.time().after(timeout, [c, alive = std::weak_ptr(alive_)] {
    if (!alive.expired()) c->end(nullptr);
  });
}

void registry_client::ask(const call_ptr& c) {
  auto& node = world_.node(c->to);
  node.environment_at(shard_id{0}).put([this, c, &node, alive = std::weak_ptr(alive_)](broker::shard& s) {
    if (alive.expired()) return;
    if (!std::exchange(c->has_arrived, true)) {
      // The broker cannot know how long a request has waited on the client's own connection.
      if (!c->done) return;
      if (random_.one_in(2)) time_out_after(c, short_timeout);
    }
    const auto message = c->inquiry.message_of(c->asked);
    s.ask(
        {}, 0, protocol::message_ref::of(message),
        [this, c, alive](const broker::reply& came) {
          if (!alive.expired()) answered(c, came);
        },
        node.now());
  });
}

void registry_client::answered(const call_ptr& c, const broker::reply& came) {
  constexpr int unavailable = 503;
  if (came.what != broker::reply::action::send) return tell(c, {0, unavailable, came.reason});
  const auto frame = came.bytes.view().subspan(sizeof(std::int32_t));
  const auto decoded = protocol::decode_response<call_schema_registry_response>(frame, 0);
  if (!decoded) return world_.violated("the registry's answers can be read", to_string(decoded.error()));
  const auto& given = decoded->body;
  const int node = c->inquiry.is_for_newest() ? 0 : c->to.value();
  using step = protocol::registry_inquiry::step;
  switch (c->inquiry.after(given)) {
    case step::tell: return tell(c, {node, given.status, std::string(as_text(given.body))});
    case step::ask_again: return ask(c);
    case step::give_up: return tell(c, {0, unavailable, std::string(given.error_message.value_or(""))});
  }
}

// Connections of clients break, too.
void registry_client::tell(const call_ptr& c, answer told) {
  const bool is_lost = random_.one_in(200);
  world_.time().after(way(), [c, is_lost, told = std::move(told), alive = std::weak_ptr(alive_)] {
    constexpr int server_error = 500;
    if (!alive.expired()) c->end(is_lost || told.status >= server_error ? nullptr : &told);
  });
}

}  // namespace jackdaw::sim
