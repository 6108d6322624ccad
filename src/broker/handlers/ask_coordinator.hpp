// Requests for the group coordinator: asked on shard 0, answered at home.
#pragma once

#include <optional>
#include <type_traits>
#include <utility>

#include "entry/api_entry.hpp"
#include "entry/request_checks.hpp"
#include "entry/shard_state.hpp"
#include "handlers.hpp"
#include "member/cluster_member.hpp"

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

template <class Answer>
protocol::error_code error_of(const Answer& a) {
  if constexpr (std::is_same_v<Answer, protocol::error_code>) {
    return a;
  } else {
    return a.error;
  }
}

template <class Answer, class Reply>
void give_reply(request_ptr r, Reply& reply, Answer& answer) {
  if constexpr (std::is_invocable_v<Reply&, request_ptr, Answer&>) {
    reply(std::move(r), answer);
  } else {
    reply(*r, answer);
  }
}

// A heartbeat that finds nothing changed gives the member no instruction. Brokers acknowledge those even without a
// controller (local_heartbeat.hpp).
template <class Answer>
bool is_plain_heartbeat(const Answer& a) {
  constexpr auto none = protocol::error_code::none;
  if constexpr (std::is_same_v<Answer, protocol::error_code>) {
    return a == none;
  } else if constexpr (std::is_same_v<Answer, coordinator::consumer_answer>) {
    return a.error == none && !a.assigned && a.epoch > 0;
  } else if constexpr (std::is_same_v<Answer, coordinator::share_answer>) {
    return a.error == none && !a.assignment && a.member_epoch > 0;
  } else {
    return false;
  }
}

// The broker retries for a client that does not. A resent EndTxn can find its markers still being written.
inline bool may_resend(request& r, protocol::error_code error) {
  const auto& stamp = r.fencing().stamp;
  const bool is_never_retried = stamp && stamp->is_never_retried;
  if (error == protocol::error_code::concurrent_transactions)
    return is_never_retried && r.api().key == protocol::api_key::end_txn;
  return error == protocol::error_code::not_coordinator &&
         (is_never_retried || r.home().find_api(static_cast<std::int16_t>(r.api().key))->is_repeatable);
}

// On shard 0. Calls `done` with the answer once the leadership is confirmed, with no_coordinator() if it is lost first,
// or with nothing if the request was not executed.
template <class Answer, class Ask, class Done>
void ask_confirmed(shard_state& control_shard, request& r, Ask& ask, Done done) {
  auto* groups = control_shard.groups();
  if (groups == nullptr || !groups->takes_requests() || !passes_fence(control_shard, r))
    return done(std::optional<Answer>());
  const auto ticket = control_shard.metadata->checks()->begin();
  ask(*groups, r, [&control_shard, ticket, done = std::move(done)](Answer answer) mutable {
    if (is_plain_heartbeat(answer) || error_of(answer) == protocol::error_code::not_coordinator)
      return done(std::optional(std::move(answer)));
    auto* checks = control_shard.metadata->checks();
    if (checks == nullptr) return done(std::optional(no_coordinator<Answer>()));
    // Most requests have committed an entry, and need no callback.
    if (checks->is_confirmed(ticket)) return done(std::optional(std::move(answer)));
    checks->wait(ticket, [answer = std::move(answer), done = std::move(done)](const result<void>& outcome) mutable {
      done(std::optional(outcome ? std::move(answer) : no_coordinator<Answer>()));
    });
  });
}

// `ask(active_coordinator&, request&, done)` runs on shard 0 and calls `done(Answer)` there once; `reply(request&,
// Answer&)` then runs at home. A `reply` that takes a request_ptr instead may answer later. What `ask` captured may
// hold views into the request's frame. If this node has no coordinator, or won't have it for long, or if the
// request is outdated, it goes back to be forwarded (request::requeue), or `reply` gets no_coordinator().
template <class Answer, class Ask, class Reply>
void ask_coordinator(request_ptr r, Ask ask, Reply reply) {
  static constexpr auto finish = [](request_ptr it, Reply& answer_it, std::optional<Answer>& answer) {
    if ((!answer || may_resend(*it, error_of(*answer))) && it->can_requeue()) return request::requeue(std::move(it));
    if (!answer) answer = no_coordinator<Answer>();
    give_reply(std::move(it), answer_it, *answer);
  };
  auto& shard = r->home();
  auto& asked = *r;
  if (r->is_refused()) {
    std::optional<Answer> none;
    return finish(std::move(r), reply, none);
  }
  if (shard.id() == control_shard_id) {
    return ask_confirmed<Answer>(shard, asked, ask,
                                 [r = std::move(r), reply = std::move(reply)](std::optional<Answer> answer) mutable {
                                   finish(std::move(r), reply, answer);
                                 });
  }
  shard.env.post(control_shard_id, [&asked, r = std::move(r), ask = std::move(ask), reply = std::move(reply),
                                    to = shard.id()](broker::shard& s) mutable {
    auto& control_shard = s.state();
    control_shard.work.begins(asked.api().name, control_shard.env.read_clock());
    ask_confirmed<Answer>(
        control_shard, asked, ask,
        [&control_shard, to, r = std::move(r), reply = std::move(reply)](std::optional<Answer> answer) mutable {
          control_shard.env.post(to, [r = std::move(r), reply = std::move(reply), answer = std::move(answer)](
                                         broker::shard&) mutable { finish(std::move(r), reply, answer); });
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
