// Requests for the group coordinator: asked on shard 0, answered at home.
#pragma once

#include <type_traits>
#include <utility>

#include "entry/shard_state.hpp"
#include "handlers.hpp"
#include "quorum/active_coordinator.hpp"

namespace jackdaw::broker {

// The answer of a node without a coordinator: clients then look for the coordinator again. An error code, or an answer
// with one for the whole request.
template <class Answer>
Answer no_coordinator() {
  if constexpr (std::is_same_v<Answer, protocol::error_code>) {
    return protocol::error_code::not_coordinator;
  } else {
    Answer a;
    a.error = protocol::error_code::not_coordinator;
    return a;
  }
}

// An answer that only describes state: another coordinator can give it, and the client needn't hear of the change.
template <class Answer>
concept answered_by_any_coordinator = requires { typename Answer::answered_by_any_coordinator; };

template <class Answer, class Reply>
void give_reply(request_ptr r, Reply& reply, Answer& answer) {
  if constexpr (std::is_invocable_v<Reply&, request_ptr, Answer&>) {
    reply(std::move(r), answer);
  } else {
    reply(*r, answer);
  }
}

// `ask(active_coordinator&, request&, done)` runs on shard 0 and calls `done(Answer)` there once; `reply(request&,
// Answer&)` then runs at home. A `reply` that takes a request_ptr instead may answer later. What `ask` captured may
// hold views into the request's frame. If this node has no coordinator, or won't have it for long, the request goes
// back to be forwarded (request::requeue), or `reply` gets no_coordinator().
template <class Answer, class Ask, class Reply>
void ask_coordinator(request_ptr r, Ask ask, Reply reply) {
  auto& shard = r->home();
  static constexpr auto nobody = [](request_ptr it, Reply& answer_it) {
    if (it->can_requeue()) return request::requeue(std::move(it));
    auto none = no_coordinator<Answer>();
    give_reply(std::move(it), answer_it, none);
  };
  static constexpr auto answer_by = [](request_ptr it, Reply& answer_it, Answer& answer) {
    if constexpr (answered_by_any_coordinator<Answer>) {
      if (answer.error == protocol::error_code::not_coordinator) return nobody(std::move(it), answer_it);
    }
    give_reply(std::move(it), answer_it, answer);
  };
  if (r->is_refused()) return nobody(std::move(r), reply);
  if (shard.id() == control_shard_id) {
    auto* groups = shard.groups();
    if (groups == nullptr || !groups->takes_requests()) return nobody(std::move(r), reply);
    auto& asked = *r;
    return ask(*groups, asked, [r = std::move(r), reply = std::move(reply)](Answer answer) mutable {
      answer_by(std::move(r), reply, answer);
    });
  }
  shard.env.post(control_shard_id, [r = std::move(r), ask = std::move(ask), reply = std::move(reply),
                                    to = shard.id()](broker::shard& s) mutable {
    auto& control_shard = s.state();
    auto* groups = control_shard.groups();
    if (groups == nullptr || !groups->takes_requests()) {
      return control_shard.env.post(
          to, [r = std::move(r), reply = std::move(reply)](broker::shard&) mutable { nobody(std::move(r), reply); });
    }
    auto& asked = *r;
    control_shard.work.begins(asked.api().name, control_shard.env.read_clock());
    ask(*groups, asked, [&control_shard, to, r = std::move(r), reply = std::move(reply)](Answer answer) mutable {
      control_shard.env.post(to, [r = std::move(r), reply = std::move(reply), answer = std::move(answer)](
                                     broker::shard&) mutable { answer_by(std::move(r), reply, answer); });
    });
  });
}

// The changes of an admin request are reported as cluster events.
enum class request_role : bool { member, admin };

// The same for one part of the core: `ask(part, waiter, now, effects)` decides, and the waiter gets the answer.
template <auto part, class Answer, class Ask, class Reply>
void ask_of(request_ptr r, Ask ask, Reply reply, request_role role = request_role::member) {
  ask_coordinator<Answer>(
      std::move(r),
      [ask = std::move(ask), role](active_coordinator& host, request& it, auto done) mutable {
        const auto from = origin_of(it);
        host.decide<Answer>(part, std::move(ask), std::move(done), role == request_role::admin ? &from : nullptr);
      },
      std::move(reply));
}

}  // namespace jackdaw::broker
